// Tests the page's support for screen readers and for users with low vision. Run it through
// web/test-browser.sh.
//
// #announcement is the live region, which says what is new. #description describes the whole
// screen.
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { test } from "node:test"
import axe from "axe-core"
import { LAPTOP, PHONE, open, press, waitForAnimationEnd, waitForText } from "./chromium.mjs"

// How long to wait for further announcements. It exceeds ANNOUNCEMENT_DELAY_MS in speech.js.
const SILENCE_MS = 400
const ZOOMED_LAPTOP = { viewport: { width: 683, height: 325 }, deviceScaleFactor: 2 }

// Opens `url`, and records every announcement after the first.
async function listenTo(url, device = LAPTOP) {
  const page = await open(url, device)
  await waitForText(page, "Keys:", "#announcement")
  await page.locator("[aria-live]").evaluate(region => {
    window.heard = []
    const record = () => region.textContent && heard.push(region.textContent)
    new MutationObserver(record).observe(region, { childList: true })
  })
  return page
}

// Returns the announcements since the previous call. There must be at least one.
async function takeAnnouncements(page) {
  await page.waitForFunction(() => heard.length > 0)
  await page.waitForTimeout(SILENCE_MS)
  return page.evaluate(() => heard.splice(0))
}

// Presses `key`, asserts that exactly one announcement follows, and returns that announcement.
async function answerTo(page, key) {
  await press(page, key)
  await waitForAnimationEnd(page)
  const announcements = await takeAnnouncements(page)
  assert.equal(announcements.length, 1, announcements.join("\n"))
  return announcements[0]
}

test("each of ten animated steps gets one announcement", async () => {
  const page = await listenTo("#sandbox")
  for (let step = 1; step <= 10; step++) {
    assert.match(await answerTo(page, "Space"), new RegExp(`^Sandbox, step ${step}\\. .+ Next: `))
  }
})

for (const fragment of ["#sandbox", "#timed"]) {
  test(`${fragment}: autoplay is silent, and pausing speaks`, async () => {
    const page = await listenTo(fragment)
    await press(page, "g")
    await waitForText(page, /step ([3-9]|\d\d)/)
    const [start, ...others] = await takeAnnouncements(page)
    assert.match(start, /g pause/)
    assert.deepEqual(others, [])
    assert.match(await answerTo(page, "g"), /step \d+.*Acceptor A0/)
  })
}

test("a question is announced with its choices, and an answer with its verdict first", async () => {
  const page = await listenTo("#preemption/2")
  assert.match(await answerTo(page, ">"), /^What L0 can know.*two reports.*Choice 4: Neither.*A2 to L0: p1b/)
  assert.match(await answerTo(page, "ArrowDown"), /^Selected: Choice 1/)
  const verdict = await answerTo(page, "1")
  assert.match(verdict, /^Wrong\./)
  assert.doesNotMatch(verdict, /two reports/)
  await waitForText(page, /Wrong.*two reports.*A2 to L0: p1b/, "main + #description")
})

test("a result says how to copy it", async () => {
  assert.match(await answerTo(await listenTo("#introduction"), "End"), /^Your result.*Page 13.*(Control|Command)-C/)
})

test("on a Mac, a result says to copy it with Command-C", async () => {
  const page = await open("#introduction")
  await page.addInitScript(() => Object.defineProperty(navigator, "platform", { value: "MacIntel" }))
  await page.reload()
  await waitForText(page, "1 of")
  await press(page, "End")
  await waitForText(page, "Command-C", "#announcement")
})

test("a key that is refused twice gets two texts that differ", async () => {
  const page = await listenTo("#sandbox")
  const [first, second] = [await answerTo(page, "h"), await answerTo(page, "h")]
  assert.notEqual(first, second)
  assert.equal(first, second.trim())
})

test("the model checker's verdict is announced when it is found", async () => {
  const page = await listenTo("#sandbox")
  await page.keyboard.type(":reach A0 0.0 A\n")
  await waitForText(page, "Yes, in", "#announcement")
})

test("phone: the primary button keeps the focus", async () => {
  const page = await open("#introduction/1", PHONE)
  await page.focus("#toolbar .primary")
  await press(page, "Enter", "Enter")
  await waitForText(page, "pick a message", ".primary:focus")
})

test("at 200%, a laptop's text is larger, and the application still has the keys", async () => {
  const fontSize = async (page, part) =>
    page.locator(part).evaluate(element => parseFloat(getComputedStyle(element).fontSize) * devicePixelRatio)
  const [normal, zoomed] = [await open("#introduction", LAPTOP), await open("#introduction", ZOOMED_LAPTOP)]
  assert(await fontSize(zoomed, "#text") > 1.4 * await fontSize(normal, "#grid"))
  await zoomed.locator("[role=application]:focus").waitFor()
})

test("at 200%, the arrow keys scroll the text, and keep a selection in sight", async () => {
  for (const [url, ...keys] of [["#introduction", "?"], ["#sandbox", "o"]]) {
    const page = await open(url, ZOOMED_LAPTOP)
    await press(page, ...keys, ...Array(8).fill("ArrowDown"))
    assert(await page.locator("#text").evaluate(text => text.scrollTop) > 100, url)
  }
})

async function findViolations(page) {
  await page.evaluate(axe.source)
  const runOnly = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"]
  const { violations } = await page.evaluate(options => axe.run(options), { runOnly })
  return violations.flatMap(({ id, nodes }) => nodes.map(node => `${id}: ${node.html} ${node.failureSummary}`))
}

// Returns the CSS for each text color of the theme, as html.rs writes it.
function textColors() {
  const theme = readFileSync(new URL("../../src/tui/widgets/theme.rs", import.meta.url), "utf8")
  return [...theme.matchAll(/(?:\{ text: |(?:RED|GREEN): Color = Color::Indexed\()(\d+)/g)].map(([, index]) => {
    const levels = [36, 6, 1].map(unit => [0, 95, 135, 175, 215, 255][Math.floor((index - 16) / unit) % 6])
    return `var(--color-${index}, rgb(${levels}))`
  })
}

const SCREENS = {
  "the home screen": [""],
  "a question": ["#preemption/3", "1"],
  "a task": ["#preemption/4"],
  "a menu": ["#sandbox", "f"],
  "a list with a filter": ["#sandbox", "!"],
  "a result": ["#introduction", "End"],
  "the sandbox": ["#sandbox", ">", ">", "p", "L", "0", "End", "c", "A", "2"],
}

for (const colorScheme of ["light", "dark"]) {
  for (const [layout, device] of Object.entries({ laptop: LAPTOP, phone: PHONE })) {
    for (const [screen, [url, ...keys]] of Object.entries(SCREENS)) {
      test(`${layout}, ${colorScheme}: axe-core finds no violation on ${screen}`, async () => {
        const page = await open(url, { ...device, colorScheme, reducedMotion: "reduce" })
        await press(page, ...keys)
        assert.deepEqual(await findViolations(page), [])
      })
    }
  }

  test(`${colorScheme}: every text color has enough contrast, even in small print`, async () => {
    const page = await open("", { ...PHONE, colorScheme })
    const samples = textColors().map(color => `<p style="color: ${color}">Sample</p>`)
    assert(samples.length >= 11)
    await page.locator("#text").evaluate((text, html) => { text.innerHTML = html }, samples.join(""))
    assert.deepEqual(await findViolations(page), [])
  })
}
