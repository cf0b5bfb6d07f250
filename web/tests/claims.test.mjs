// Tests that students who share a browser don't hand in each other's work, in Chromium. Run it
// through web/test-browser.sh.
import assert from "node:assert/strict"
import { test } from "node:test"
import { DESKTOP, PHONE, PHONE_LANDSCAPE, TABLET, gridText, open, openBeside, paste, positionOf, press, site, tap, waitForText } from "./chromium.mjs"

const QUESTION = "Is this your work? 1 of 5 exercises finished"
const PROMPT = "type the word erase"

const logOut = page => openBeside(page, "logout")
const waitForQuestion = page => waitForText(page, QUESTION, "#description")

async function visit(page, fragment) {
  const other = await openBeside(page, fragment)
  await other.locator("#bar").waitFor()
  return other
}

const isPrompting = async page => (await page.textContent("#text")).includes(PROMPT)
const storedWork = page => page.evaluate(() => localStorage.getItem("paxoscope/1/progress/roles"))

// Returns a tab that shows the result after one answer.
async function resultAfterAnswer(device) {
  const page = await open("#roles/6", device)
  await press(page, "1", "End")
  return page
}

async function copiedCode(page) {
  await page.click("#copy")
  await waitForText(page, "Copied your result", "#description")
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

test("holding Enter on Continue doesn't claim the work", async () => {
  const page = await resultAfterAnswer()
  await logOut(page)
  const next = await visit(page, "")
  await waitForText(next, "Continue")
  for (let count = 0; count < 5; count++) await next.keyboard.down("Enter")
  assert.match(await gridText(next), /Is this your work[^]*Roles and messages[^]*Press y/)
})

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: PHONE, "sideways phone": PHONE_LANDSCAPE, tablet: TABLET })) {
  const tapAt = (page, spot) => device.hasTouch ? page.touchscreen.tap(...spot) : page.mouse.click(...spot)

  // Returns a point on the answer `label`. On a button, it lies at `share` of the button's height.
  async function spotOf(page, label, share = 0.5) {
    if (device === DESKTOP) return positionOf(page, label)
    const { x, y, height } = await page.locator("#text button", { hasText: label }).boundingBox()
    return [x + 40, y + share * height]
  }

  // Returns a tab that asks the question, and the code of the work that it asks about.
  async function questionAfterLogout() {
    const page = await resultAfterAnswer(device)
    const code = await copiedCode(page)
    await logOut(page)
    await page.bringToFront()
    await waitForQuestion(page)
    return [page, code]
  }

  test(`${name}: after "No", a tap on the spot of either answer keeps the work`, async () => {
    const [page, code] = await questionAfterLogout()
    for (const hasNotice of [false, true]) {
      for (const label of ["Yes, keep it", "No, someone"]) {
        for (const share of [0.05, 0.5, 0.95]) {
          // A refused key shows a notice, which moves the rows.
          if (hasNotice) await press(page, "x")
          const spots = [await spotOf(page, "No, someone", share), await spotOf(page, label, share)]
          await tapAt(page, spots[0])
          assert(await isPrompting(page))
          if (hasNotice) await press(page, "Enter")
          await tapAt(page, spots[1])
          assert.match(await storedWork(page), /Picked/)
          if (await isPrompting(page)) await press(page, "Escape")
        }
      }
    }
    await press(page, "y")
    assert.equal(await copiedCode(page), code)
  })

  test(`${name}: after "No", the keys that confirm keep the work, and the result can't be copied`, async () => {
    const [page, code] = await questionAfterLogout()
    for (const key of ["y", "n", "Enter", "Space"]) {
      await press(page, "n", key, key, "Enter")
      assert(await isPrompting(page))
      assert(!await page.isVisible("#copy"))
      assert.match(await storedWork(page), /Picked/)
      await press(page, "Escape")
    }
    await press(page, "y")
    assert.equal(await copiedCode(page), code)
  })

  for (const means of ["keys", device.hasTouch ? "touch" : "mouse"]) {
    test(`${name}: the next student erases the work by ${means}, and gets another code`, async () => {
      const [page, code] = await questionAfterLogout()
      if (means === "keys") {
        await press(page, "n", ..."erase", "Enter")
      } else {
        await tapAt(page, await spotOf(page, "No, someone"))
        // A keyboard on the screen sends text instead of keys, and may capitalize it.
        await (device.hasTouch ? page.keyboard.insertText("Erase ") : page.keyboard.type("erase"))
        await page.locator("#bar button:visible", { hasText: "erase" }).click()
      }
      await page.goto(`${site.url}#roles/8`)
      await waitForText(page, "8 of", "#description")
      await press(page, "1", "End")
      await waitForText(page, "Page 6, skipped", "#description")
      assert.notEqual(await copiedCode(page), code)
    })
  }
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
