// Plays the browser edition in headless Chromium: `node smoke-test.mjs paxoscope.html [DIR for screenshots]`.
// Needs the npm package playwright-core (NODE_PATH says where it is), and Chromium on the path or in $CHROMIUM.
import assert from "node:assert/strict"
import { execSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { createServer } from "node:http"
import { createRequire } from "node:module"
import { resolve } from "node:path"
import { gzipSync } from "node:zlib"

const { chromium } = createRequire(import.meta.url)("playwright-core")
const [file, pictures] = process.argv.slice(2).map(path => resolve(path))
const executablePath = process.env.CHROMIUM ?? execSync("command -v chromium", { encoding: "utf8" }).trim()
const browser = await chromium.launch({ executablePath })
const html = readFileSync(file)
const server = createServer((_, answer) => answer.setHeader("content-type", "text/html").end(html))
await new Promise(done => server.listen(0, "127.0.0.1", done))
const host = `http://127.0.0.1:${server.address().port}/paxoscope.html`

const projector = { viewport: { width: 1920, height: 1080 } }
const phone = (width, height) => ({ viewport: { width, height }, hasTouch: true, isMobile: true, deviceScaleFactor: 3 })

async function open(address, options = projector) {
  const page = await (await browser.newContext(options)).newPage()
  page.on("pageerror", error => { throw error })
  await page.goto(address)
  await page.waitForSelector("#bar:not([hidden])")
  return page
}

// Waits until the page says so.
const says = (page, words) =>
  page.waitForFunction(words => document.querySelector("main").innerText.includes(words), words, { timeout: 30_000 })

// Taps a button as somebody who reads.
async function tap(page, words) {
  await page.waitForTimeout(700)
  await page.locator("button:visible", { hasText: words }).first().tap()
}

async function picture(page, name) {
  await page.waitForTimeout(700)
  if (pictures) await page.screenshot({ path: `${pictures}/${name}.png` })
}

for (const address of [`file://${file}`, host]) {
  const page = await open(address)
  await says(page, "One seat, two buyers")
  await picture(page, "projector, story")
  await page.keyboard.press("Space")
  await page.waitForTimeout(700)
  const before = await page.locator("#screen").innerText()
  await page.reload()
  await says(page, "One seat, two buyers")
  assert.equal(await page.locator("#screen").innerText(), before)
}
console.log("it opens from a file and from a host, and a reload loses nothing")

const slide = await open(`${host}#slides/13`)
await picture(slide, "projector, slide")
await slide.click("text=Share this step")
assert.match(slide.url(), /#slides\/13$/)
await slide.keyboard.press("w")
await slide.locator("#areas [data-line]").first().click()
await picture(slide, "projector, what if")
await slide.click("text=Share this step")
const tried = await slide.locator("#screen").innerText()
const other = await open(slide.url())
await picture(other, "projector, shared")
console.log(`a link of ${slide.url().length} letters opens a run`, tried.length > 0)

for (const [name, [width, height]] of Object.entries({ upright: [390, 844], turned: [844, 390] })) {
  const page = await open(`${host}#past/5`, phone(width, height))
  await picture(page, `phone ${name}, task`)
  await tap(page, "L1 → A0")
  await picture(page, `phone ${name}, one tap later`)
  const buttons = await page.locator("#bar button:visible").evaluateAll(all => all.map(one => one.getBoundingClientRect().toJSON()))
  assert(buttons.every(button => button.height >= 44 && button.bottom <= height), JSON.stringify(buttons))
}

console.log(`${html.length} bytes, ${gzipSync(html, { level: 9 }).length} compressed`)
await browser.close()
server.close()
