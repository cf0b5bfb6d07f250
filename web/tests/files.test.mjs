// Tests files and links as an author uses them, in Chromium. Run it through web/test-browser.sh.
import assert from "node:assert/strict"
import { test } from "node:test"
import { DESKTOP, PHONE, dropLesson, gridText, open, paste, press, tap, waitForText } from "./chromium.mjs"
import { LESSON } from "./common.mjs"

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
  test(`${name}: an author can share a lesson that opens on their own result`, async () => {
    const page = await open("", device)
    await dropLesson(page, LESSON)
    await press(page, "End")
    await dropLesson(page, LESSON, "Your result")
    if (device === PHONE) await page.tap("#more")
    assert(await page.isVisible("#share"))
    await page.click("#share")
    await waitForText(page, "Copied a link", "#description")
    await waitForText(await open(await paste(page)), "Which one is active?")
  })
}

test("the result of a built-in lesson offers no link, which a student might hand in", async () => {
  const page = await open("#roles")
  assert(await page.isVisible("#share"))
  await press(page, "End")
  assert(!await page.isVisible("#share"))
})
