// Tests the built page in Chromium. Run it through web/test-browser.sh.
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { createServer } from "node:http"
import { join } from "node:path"
import { after, afterEach, before, test } from "node:test"
import { pathToFileURL } from "node:url"
import { chromium } from "playwright-core"

const PAGE_FILE = join(process.env.PAGE_DIR, "paxoscope.html")
const LESSON = readFileSync(new URL("lesson.ron", import.meta.url), "utf8")

const DESKTOP = { viewport: { width: 1440, height: 800 } }
const touchScreen = (width, height) => ({ viewport: { width, height }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 })
const PHONE = touchScreen(390, 664)
const PHONE_LANDSCAPE = touchScreen(844, 390)
const TABLET = touchScreen(820, 1100)

let browser, server, siteUrl
const pageErrors = []

before(async () => {
  const html = readFileSync(PAGE_FILE)
  server = createServer((_, response) => response.setHeader("content-type", "text/html").end(html))
  await new Promise(resolve => server.listen(0, "127.0.0.1", resolve))
  siteUrl = `http://127.0.0.1:${server.address().port}/`
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
})

afterEach(async () => {
  await Promise.all(browser.contexts().map(context => context.close()))
  assert.deepEqual(pageErrors.splice(0), [])
})

after(async () => {
  server.close()
  await browser?.close()
})

// Opens `url`, which may be just a fragment, in a new browser profile.
async function open(url, device = DESKTOP) {
  const page = await browser.newPage(device)
  page.on("pageerror", error => pageErrors.push(error))
  await page.goto(new URL(url, siteUrl).href)
  await page.locator("#bar").waitFor()
  return page
}

const waitForText = (page, text, part = "#grid") => page.locator(part, { hasText: text }).waitFor()
const gridText = page => page.locator("#grid").innerText()
const tap = (page, label) => page.locator("button:visible", { hasText: label }).first().tap()
const waitUntilStill = page => page.locator("body:not(.animating)").waitFor()

async function press(page, ...keys) {
  for (const key of keys) await page.keyboard.press(key)
}

// Returns the center of the first occurrence of `text` in the grid, in pixels.
async function positionOf(page, text) {
  const rows = page.locator("#grid > div")
  const lines = await rows.allTextContents()
  const row = lines.findIndex(line => line.includes(text))
  assert(row >= 0, `no "${text}" in\n${lines.join("\n")}`)
  const { x, y, width, height } = await rows.nth(row).boundingBox()
  const column = lines[row].indexOf(text) + text.length / 2
  return [x + column * width / lines[row].length, y + height / 2]
}

async function dropLesson(page, text) {
  const dataTransfer = await page.evaluateHandle(text => {
    const transfer = new DataTransfer()
    transfer.items.add(new File([text], "lesson.ron"))
    return transfer
  }, text)
  await page.dispatchEvent("main", "drop", { dataTransfer })
  await waitForText(page, "Which one is active?", "#text")
}

const screenshot = (page, name) => page.screenshot({ path: join(process.env.PAGE_DIR, "screenshots", `${name}.png`) })

test("the page opens on a moving cluster, even from a file", async () => {
  const page = await open(pathToFileURL(PAGE_FILE))
  await waitForText(page, /step ([6-9]|\d\d)/)
  await screenshot(page, "desktop-start")
})

test("a link to a slide opens it, and sharing gives the same link", async () => {
  const page = await open("#slides/13", { ...DESKTOP, colorScheme: "dark" })
  await screenshot(page, "desktop-slide")
  await press(page, "PageDown", "PageUp")
  await page.click("#share")
  await page.waitForURL(/#slides\/13$/)
})

test("an acceptor's title bar is filled across its whole box", async () => {
  const page = await open("#slides/13")
  const backgroundOf = span => span.evaluate(element => getComputedStyle(element).backgroundColor)
  const title = page.locator("#grid span", { hasText: "Acceptor A0" })
  assert.equal(await backgroundOf(title.locator("+ span")), await backgroundOf(title))
})

test("a reload resumes the run, and its link opens it elsewhere", async () => {
  const page = await open("#sandbox")
  await press(page, "Space", "Space", "Space")
  await waitUntilStill(page)
  // The digits belong to a window, not to the run, so a new window hands them out afresh.
  const withoutDigits = async page => (await gridText(page)).replace(/\d(?=[▾▴])/g, " ")
  const before = await withoutDigits(page)
  await page.reload()
  await waitForText(page, "step 3")
  assert.equal(await withoutDigits(page), before)
  await page.click("#share")
  await page.waitForURL(/#1,/)
  assert.equal(await withoutDigits(await open(page.url())), before)
})

test("a tab continues a lesson from where another tab has taken it", async () => {
  const context = await browser.newContext(DESKTOP)
  const [idle, busy] = [await context.newPage(), await context.newPage()]
  await idle.goto(`${siteUrl}#sandbox`)
  await waitForText(idle, "Sandbox")
  await busy.goto(`${siteUrl}#roles`)
  await waitForText(busy, "1 of")
  await press(busy, ">", ">")
  await waitForText(busy, "3 of")
  await press(idle, "q")
  await waitForText(idle, "Continue")
  await press(idle, "1")
  await waitForText(idle, "3 of")
})

test("timed mode chooses commands without input, and a leader can be crashed meanwhile", async () => {
  const page = await open("#timed")
  await waitForText(page, /slot \d\d+: \w+ is chosen/, "#text")
  await press(page, "c", "L", "0")
  await waitForText(page, "CRASHED")
  await screenshot(page, "desktop-timed")
})

test("the mouse presses keys, delivers messages and picks nodes", async () => {
  const page = await open("#sandbox")
  const click = async text => page.mouse.click(...await positionOf(page, text))
  await click("[Space]")
  await waitForText(page, "step 1")
  await click("request(A)")
  await waitForText(page, "step 2")
  await click("[c]")
  await click("[A1]")
  await waitForText(page, "CRASHED")
})

test("AltGr types a character, while Ctrl is left to the browser", async () => {
  const page = await open("#sandbox")
  await press(page, ":", "Control+Alt+@", "Control+b")
  await page.dispatchEvent("main", "keydown", { key: "€", altKey: true, modifierAltGraph: true })
  assert.equal(await page.inputValue("#input"), "@€")
})

test("markup in a dropped lesson is shown as text", async () => {
  const page = await open("#sandbox")
  await dropLesson(page, LESSON.replace("Who is active?", "<img src=x onerror=alert(1)>"))
  await waitForText(page, "<img src=x")
  assert.equal(await page.locator("img").count(), 0)
})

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

for (const [name, device] of Object.entries({ phone: PHONE, "phone-landscape": PHONE_LANDSCAPE })) {
  test(`${name}: a task is solved by tapping, with the toolbar on screen`, async () => {
    const page = await open("", device)
    await screenshot(page, `${name}-start`)
    await dropLesson(page, LESSON)
    await tap(page, "Neither.")
    await tap(page, "next")
    await screenshot(page, `${name}-task`)
    await tap(page, "L0 → A1")
    await waitForText(page, "A1 has promised 0.0.", "#text")
    for (const button of await page.locator("#bar button:visible").all()) {
      const { x, y, width, height } = await button.boundingBox()
      assert(height >= 44 && y + height <= device.viewport.height && x + width <= device.viewport.width)
    }
  })
}

test("phone: the fault menu crashes the node that is tapped", async () => {
  const page = await open("#sandbox", PHONE)
  await tap(page, "faults")
  await screenshot(page, "phone-faults")
  await tap(page, "crash")
  await page.touchscreen.tap(...await positionOf(page, "A1"))
  await waitForText(page, "✗")
  await page.tap("#more")
  await screenshot(page, "phone-menu")
  await page.tap("#home")
  await waitForText(page, "Saved runs", "#text")
  await screenshot(page, "phone-home")
})

test("phone: text that is cut off says so until it is scrolled to its end", async () => {
  const page = await open("#sandbox", PHONE)
  await press(page, "?")
  await page.locator("#text.has-more").waitFor()
  await page.locator("#text").evaluate(text => text.scrollTo(0, text.scrollHeight))
  await page.locator("#text:not(.has-more)").waitFor()
})

test("a tablet gets the full screen and a toolbar", async () => {
  const page = await open("#sandbox", TABLET)
  await tap(page, "step")
  await waitForText(page, "[Space] step")
  await waitForText(page, "step 1")
  await screenshot(page, "tablet")
})
