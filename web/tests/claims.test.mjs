// Tests that students who share a browser don't hand in each other's work, in Chromium. Run it
// through web/test-browser.sh.
import assert from "node:assert/strict"
import { test } from "node:test"
import { DESKTOP, PHONE, PHONE_LANDSCAPE, TABLET, gridText, open, openBeside, paste, positionOf, press, site, tap, waitForText } from "./chromium.mjs"

const QUESTION = "Is this your work? 1 of 5 exercises finished"

const logOut = page => openBeside(page, "logout")
const waitForQuestion = page => waitForText(page, QUESTION, "#description")

async function visit(page, fragment) {
  const other = await openBeside(page, fragment)
  await other.locator("#bar").waitFor()
  return other
}

// Returns a tab that shows the result after one answer.
async function resultAfterAnswer(device) {
  const page = await open("#roles/6", device)
  await press(page, "1", "End")
  return page
}

async function copiedCode(page) {
  await page.click("#copy")
  await waitForText(page, "Copied your result")
  return (await paste(page)).match(/\]\nResult ([0-9a-f]{10}), made \d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ\.\n$/)[1]
}

test("two fresh browsers get different codes, and a reload keeps the code", async () => {
  const [first, second] = [await resultAfterAnswer(), await resultAfterAnswer()]
  const code = await copiedCode(first)
  assert.notEqual(await copiedCode(second), code)
  await first.reload()
  await waitForText(first, "Your result")
  assert.equal(await copiedCode(first), code)
})

test("after a logout, the lesson asks whose the work is until it gets an answer", async () => {
  const first = await resultAfterAnswer()
  const code = await copiedCode(first)
  await first.close()
  await logOut(first)
  await visit(first, "")
  const undecided = await visit(first, "#roles")
  await waitForQuestion(undecided)
  assert(!await undecided.isVisible("#copy"))
  await press(undecided, "Escape")
  await waitForText(undecided, "Saved runs")

  const page = await visit(first, "#roles")
  await waitForQuestion(page)
  await press(page, "y")
  assert.equal(await copiedCode(page), code)
  assert.doesNotMatch(await gridText(await visit(first, "#roles")), /Is this your work/)
})

test("the next student erases the work, and gets another code", async () => {
  const first = await resultAfterAnswer()
  const code = await copiedCode(first)
  await first.close()
  await logOut(first)
  const page = await visit(first, "#roles")
  await waitForQuestion(page)
  await press(page, "n", "y")
  await page.goto(`${site.url}#roles/8`)
  await waitForText(page, "8 of")
  await press(page, "1", "End")
  assert.match(await gridText(page), /Page 6, skipped/)
  assert.notEqual(await copiedCode(page), code)
})

test("holding Enter on Continue doesn't claim the work", async () => {
  const page = await resultAfterAnswer()
  await logOut(page)
  const next = await visit(page, "")
  await waitForText(next, "Continue")
  for (let count = 0; count < 5; count++) await next.keyboard.down("Enter")
  assert.match(await gridText(next), /Is this your work[^]*Roles and messages[^]*Press y/)
})

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: PHONE, "sideways phone": PHONE_LANDSCAPE, tablet: TABLET })) {
  test(`${name}: a second tap on the spot of "No" doesn't erase the work`, async () => {
    const page = await resultAfterAnswer(device)
    await logOut(page)
    await waitForQuestion(page)
    const isConfirming = async () => (await page.textContent("#text")).includes("Erase the answers")
    async function spotOfNo(share) {
      if (device === DESKTOP) return positionOf(page, "No, someone")
      const { x, y, height } = await page.locator("#text button", { hasText: "No, someone" }).boundingBox()
      return [x + 40, y + share * height]
    }
    // A refused key shows a notice, which moves the rows.
    for (const [keys, share] of [[[], 0.05], [[], 0.95], [["x"], 0.05], [["x"], 0.95]]) {
      await press(page, ...keys)
      const spot = await spotOfNo(share)
      await page.mouse.click(...spot)
      assert(await isConfirming())
      await page.mouse.click(...spot)
      assert.match(await page.evaluate(() => localStorage.getItem("paxoscope/1/progress/roles")), /Picked/)
      if (await isConfirming()) await press(page, "Escape")
    }
  })
}

test("a tab that stays open during a logout asks too, and stops when another tab has the answer", async () => {
  const page = await resultAfterAnswer(PHONE)
  await logOut(page)
  await waitForQuestion(page)
  assert(!await page.isVisible("#copy"))
  const other = await visit(page, "#roles")
  await tap(other, "Yes, keep it")
  await page.locator("#copy").waitFor()
})

test("a lesson without work, and the slides, ask nothing after a logout", async () => {
  const page = await open("#roles/6")
  const slides = await visit(page, "#slides/13")
  await logOut(page)
  await press(page, "1")
  for (const tab of [page, slides, await visit(page, "#roles")]) assert.doesNotMatch(await gridText(tab), /Is this your work/)
})
