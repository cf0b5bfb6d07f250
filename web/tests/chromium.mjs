// Starts Chromium for the test file that imports this module, and provides helpers to drive it.
import assert from "node:assert/strict"
import { after, afterEach, before } from "node:test"
import { chromium } from "playwright-core"
import { locateInGrid, servePage } from "./common.mjs"

export const DESKTOP = { viewport: { width: 1440, height: 800 } }
export const LAPTOP = { viewport: { width: 1366, height: 650 } }
export const touchScreen = (width, height) => ({ viewport: { width, height }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 })
export const PHONE = touchScreen(390, 664)
export const TALL_PHONE = touchScreen(390, 844)
export const PHONE_LANDSCAPE = touchScreen(844, 390)
export const SMALL_PHONE_LANDSCAPE = touchScreen(750, 342)
// The same window as LAPTOP, at a zoom of 150%.
export const ZOOMED_LAPTOP = { viewport: { width: 911, height: 433 }, deviceScaleFactor: 1.5 }
export const TABLET = touchScreen(820, 1100)
export const TABLET_LANDSCAPE = touchScreen(1180, 740)

export let browser, site
const pageErrors = []

before(async () => {
  site = await servePage()
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
})

afterEach(async () => {
  await Promise.all(browser.contexts().map(context => context.close()))
  assert.deepEqual(pageErrors.splice(0), [])
})

after(async () => {
  site.close()
  await browser?.close()
})

// Runs in the browser. Makes each click seem to come a second after the previous one. A test clicks
// much faster than a person does, so the page would otherwise see double taps.
function spaceOutClicks() {
  let time = 0
  addEventListener("click", event => Object.defineProperty(event, "timeStamp", { value: time += 1000 }), { capture: true })
}

// Opens `url`, which may be just a fragment, in a new browser profile. The page sees the real times
// of clicks only if `hasRealClickTimes` is set.
export async function open(url, { hasRealClickTimes, ...device } = DESKTOP) {
  const context = await browser.newContext(device)
  if (!hasRealClickTimes) await context.addInitScript(spaceOutClicks)
  const page = await context.newPage()
  page.on("pageerror", error => pageErrors.push(error))
  await page.goto(new URL(url, site.url).href)
  await page.locator("#bar").waitFor()
  return page
}

export const waitForText = (page, text, part = "#grid") => page.locator(part, { hasText: text }).waitFor()
export const gridText = page => page.locator("#grid").innerText()
export const tap = (page, label) => page.locator("button:visible", { hasText: label }).first().tap()
export const waitForAnimationEnd = page => page.locator("body:not(.animating)").waitFor()

export async function press(page, ...keys) {
  for (const key of keys) await page.keyboard.press(key)
}

// Returns the center of the first occurrence of `text` in the grid, in pixels.
export async function positionOf(page, text) {
  const position = await page.evaluate(locateInGrid, text)
  assert(position, `no "${text}" in\n${await gridText(page)}`)
  return position
}

export const click = async (page, text) => page.mouse.click(...await positionOf(page, text))

// Returns what the user gets by pasting into another tab.
export async function paste(page) {
  const other = await page.context().newPage()
  await other.setContent("<textarea></textarea>")
  await other.press("textarea", "ControlOrMeta+v")
  const text = await other.inputValue("textarea")
  await other.close()
  return text
}

export async function share(page) {
  await page.click("#share")
  await waitForText(page, "Copied a link")
  return paste(page)
}

export async function dropLesson(page, text, firstPageText = "Which one is active?") {
  const dataTransfer = await page.evaluateHandle(text => {
    const transfer = new DataTransfer()
    transfer.items.add(new File([text], "lesson.ron"))
    return transfer
  }, text)
  await page.dispatchEvent("main", "drop", { dataTransfer })
  await waitForText(page, firstPageText, "#description")
}

// Opens `url` in another tab of the browser profile that `page` belongs to. `prepare` runs in that
// tab before the page's own script does.
export async function openBeside(page, url, prepare = () => {}) {
  const other = await page.context().newPage()
  other.on("pageerror", error => pageErrors.push(error))
  await other.addInitScript(prepare)
  await other.goto(new URL(url, site.url).href)
  return other
}
