// Tests how the page uses local storage, in Chromium. Run it through web/test-browser.sh.
import assert from "node:assert/strict"
import { test } from "node:test"
import { DESKTOP, gridText, open, press, site, waitForText } from "./chromium.mjs"

test("a failed save is reported until saving works again", async () => {
  const page = await open("#sandbox")
  await page.evaluate(() => {
    window.setItem = Storage.prototype.setItem
    Storage.prototype.setItem = () => { throw new DOMException("full", "QuotaExceededError") }
  })
  await press(page, "Space")
  await waitForText(page, "not saved")
  await page.evaluate(() => { Storage.prototype.setItem = window.setItem })
  await press(page, "Space")
  assert.doesNotMatch(await gridText(page), /not saved/)
})

const storedRunKeys = page => page.evaluate(() => Object.keys(localStorage).filter(key => key.includes("/run/")))

// Runs in the browser. Fills local storage completely, as another page of the same site might.
function fillStorage() {
  let filler = ""
  for (let length = 1 << 23; length > 0; length >>= 1) {
    try {
      localStorage.setItem("filler", filler + "x".repeat(length))
      filler += "x".repeat(length)
    } catch {}
  }
}

test("with full storage, a deleted run stays deleted and makes room for an answer", async () => {
  const page = await open("#sandbox", { ...DESKTOP, reducedMotion: "reduce" })
  await press(page, ">", ">", "c", "A", "2", "q")
  assert.equal((await storedRunKeys(page)).length, 1)
  await page.evaluate(fillStorage)
  // This run is too long to fit even after the other one is deleted.
  await press(page, "z", ..."> > > > > > > >".split(" "))
  await waitForText(page, "not saved")
  await press(page, "q", "5", "A", "2", " ", "c", "r", "a", "s", "h", "Delete", "y", "Escape")
  await page.goto(`${site.url}#roles/6`)
  await waitForText(page, "6 of")
  await press(page, "2")
  await page.reload()
  await waitForText(page, "6 of")
  await press(page, "End")
  await waitForText(page, "on the first try")
  assert.deepEqual(await storedRunKeys(page), [])
})

test("a tab keeps its steps when another tab continues the same run", async () => {
  const first = await open("#sandbox")
  await press(first, "Space")
  const second = await first.context().newPage()
  await second.goto(site.url)
  await waitForText(second, "Saved runs")
  await press(second, "2", "c", "A", "1")
  await first.waitForFunction(() => Object.values(localStorage).join().includes("crash A1"))
  await press(first, "c", "A", "2")
  for (const [page, text] of [[first, "A2 crashes"], [second, "A1 crashes"]]) {
    await page.reload()
    await waitForText(page, text)
  }
  assert.equal((await storedRunKeys(first)).length, 2)
})
