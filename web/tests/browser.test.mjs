// Tests the built page in Chromium. Run it through web/test-browser.sh.
//
// #grid holds character cells: the whole screen, or on a phone only the cluster. #text holds what a
// phone shows below it. A lesson's *result* is the summary of answers that a student hands in.
import assert from "node:assert/strict"
import { readFileSync, readdirSync } from "node:fs"
import { join } from "node:path"
import { test } from "node:test"
import { fileURLToPath, pathToFileURL } from "node:url"
import {
  DESKTOP, LAPTOP, PHONE, PHONE_LANDSCAPE, SMALL_PHONE_LANDSCAPE, TABLET, TABLET_LANDSCAPE, TALL_PHONE, ZOOMED_LAPTOP,
  browser, click, dropLesson, gridText, open, paste, positionOf, press, share, site, tap, touchScreen,
  waitForAnimationEnd, waitForText,
} from "./chromium.mjs"
import { LESSON, LESSON_FILE, PAGE_FILE, assertResultMatchesTerminal } from "./common.mjs"

// No lesson takes more clicks than this.
const MAX_CLICKS = 300

// Opens the result of the fixture lesson.
async function openResult() {
  const page = await open("")
  await dropLesson(page, LESSON)
  await press(page, "End")
  return page
}

// Calls `takeStep` until the result is on screen.
async function playToResult(page, takeStep) {
  for (let clicks = 0; !await page.isVisible("#copy"); clicks++) {
    assert(clicks < MAX_CLICKS, `stuck on\n${await page.locator("main").innerText()}`)
    await takeStep()
  }
}

async function assertResultWasCopied(page) {
  await waitForText(page, "Copied your result.", "#description")
  assertResultMatchesTerminal(await paste(page), await page.evaluate(() => ({ ...localStorage })))
}

const screenshot = (page, name) => page.screenshot({ path: join(process.env.PAGE_DIR, "screenshots", `${name}.png`) })

test("the page says what it is and where to start, even from a file", async () => {
  const page = await open(pathToFileURL(PAGE_FILE))
  await waitForText(page, "teaches Paxos", "#about")
  await screenshot(page, "desktop-start")
  await click(page, "Start here")
  await page.waitForURL(/#introduction$/)
})

// Opens the page as if its server had sent the Content-Security-Policy `policy`. The page's global
// variable `violations` lists the directives that have blocked something.
async function openWithPolicy(policy) {
  const page = await (await browser.newContext(DESKTOP)).newPage()
  await page.addInitScript(() => {
    window.violations = []
    addEventListener("securitypolicyviolation", event => violations.push(event.effectiveDirective))
  })
  await page.route(site.url, route => route.fulfill({ path: PAGE_FILE, headers: { "content-security-policy": policy } }))
  await page.goto(site.url)
  return page
}

for (const policy of ["default-src 'self'", "script-src 'self' 'unsafe-inline'", "style-src 'self'", "sandbox"]) {
  test(`with the policy ${policy}, the page says that the site may block it`, async () => {
    const page = await openWithPolicy(policy)
    await waitForText(page, "This site may be blocking it", "#status")
    assert(!await page.isVisible("#description"))
  })
}

test("the policy that the guide recommends blocks nothing", async () => {
  const guide = readFileSync(new URL("../../docs/browser.md", import.meta.url), "utf8")
  const page = await openWithPolicy(guide.match(/^Content-Security-Policy: (.*)/m)[1])
  await page.click("#licenses")
  await page.click("#dialog button")
  await dropLesson(page, LESSON)
  await press(page, "End")
  await page.click("#copy")
  await waitForText(page, "Copied your result.", "#description")
  assert.deepEqual(await page.evaluate(() => violations), [])
})

test("a student clicks from the home screen to a copied result", async () => {
  const page = await open("")
  await click(page, "Start here")
  await playToResult(page, async () => {
    const screen = await gridText(page)
    // In a task, asking for hints ([H]) eventually plays the solution. A question offers neither
    // [H] nor [Space], so the test picks its first choice.
    await click(page, ["[H", "[Space", "[1]"].find(key => screen.includes(key)))
  })
  await page.reload()
  await page.click("#copy")
  await screenshot(page, "desktop-result")
  await assertResultWasCopied(page)
})

test("a student taps from the home screen to a copied result", async () => {
  const page = await open("", PHONE)
  await tap(page, "Start here")
  await playToResult(page, async () => {
    const primary = await page.innerText("#toolbar .primary")
    if (/pick an answer/i.test(primary)) return page.tap("#text button")
    if (!/pick a message/i.test(primary)) return page.tap("#toolbar .primary")
    await tap(page, /hint|show a step/i)
  })
  await page.tap("#copy")
  await screenshot(page, "phone-result")
  await assertResultWasCopied(page)
})

test("a lecturer shares a lesson file, and a student follows the link to a copied result", async () => {
  const lecturer = await open("")
  const [chooser] = await Promise.all([lecturer.waitForEvent("filechooser"), lecturer.click("#open")])
  await chooser.setFiles(LESSON_FILE)
  await waitForText(lecturer, "Which one is active?")
  const link = await share(lecturer)
  assert.equal(lecturer.url(), link)

  const student = await open(link)
  await click(student, "Only L1.")
  await playToResult(student, () => press(student, "PageDown"))
  await student.click("#copy")
  await assertResultWasCopied(student)
  assert.match(await paste(student), /^fixture\/1, wrong .*\(answered: Only L1\.\) \[v7348cb\]$/m)
})

test("the app has the focus after the file dialog is closed without a file", async () => {
  const page = await open("")
  await Promise.all([page.waitForEvent("filechooser"), page.click("#open")])
  assert.equal(await page.evaluate(() => document.activeElement.id), "canvas")
})

test("dragging over a result selects it, and copying gives the whole result", async () => {
  const page = await openResult()
  await page.mouse.move(...await positionOf(page, "Test lesson: not done"))
  await page.mouse.down()
  await page.mouse.move(...await positionOf(page, "Second task"), { steps: 5 })
  await page.mouse.up()
  await press(page, "ControlOrMeta+c")
  await assertResultWasCopied(page)
})

test("a result is copied without the clipboard API, or else shown for copying", async () => {
  const page = await openResult()
  await page.evaluate(() => { delete Navigator.prototype.clipboard })
  await page.click("#copy")
  await assertResultWasCopied(page)
  await page.evaluate(() => { document.execCommand = () => false })
  await page.click("#copy")
  await page.locator("#dialog").waitFor()
  assert.equal(await page.inputValue("#contents"), await paste(page))
})

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
  test(`${name}: Back returns to the home screen and then leaves, and Forward resumes`, async () => {
    const page = await open("", device)
    await press(page, "Enter", ">", ">")
    await page.goBack()
    await waitForText(page, "Continue", "#description")
    await page.goForward()
    await waitForText(page, "3 of", "#description")
    await page.goBack()
    await page.goBack()
    assert.equal(page.url(), "about:blank")
  })
}

test("phone: a lesson's link stays in the address, and Back leaves it at once", async () => {
  const page = await open("#introduction", PHONE)
  await page.tap("#toolbar .primary")
  await page.tap("#toolbar .primary")
  assert.equal(page.url(), `${site.url}#introduction`)
  await page.goBack()
  assert.equal(page.url(), "about:blank")
})

test("a link that is typed into an open tab is followed", async () => {
  const page = await open("#sandbox")
  await page.goto(`${site.url}#slides/13`)
  await waitForText(page, "13 of 39")
})

test("the licenses of the libraries can be read", async () => {
  const page = await open("", PHONE)
  await tap(page, "Licenses")
  await page.locator("#dialog").waitFor()
  await screenshot(page, "phone-licenses")
  assert.match(await page.inputValue("#contents"), /^- ratatui \d[^]*Permission is hereby granted/m)
  await press(page, "Escape")
  await page.locator("#dialog").waitFor({ state: "hidden" })
})

test("Tab after Esc goes to the app, so that Space doesn't press a button that is out of sight", async () => {
  const page = await open("#roles/6")
  await press(page, "?", "Escape", "Tab", " ", "End")
  await waitForText(page, "Page 6, skipped")
  await press(page, "Escape", "Shift+Tab")
  assert.equal(await page.evaluate(() => document.activeElement.id), "home")
})

test("phone: a tap that closes the menu does nothing else", async () => {
  const page = await open("#roles/6", PHONE)
  await page.tap("#more")
  await page.locator("#text button").first().dispatchEvent("click")
  await press(page, "End")
  await waitForText(page, "Page 6, skipped", "#text")
})

test("a link to a slide opens it, and sharing gives the same link", async () => {
  const page = await open("#slides/13", { ...DESKTOP, colorScheme: "dark" })
  await screenshot(page, "desktop-slide")
  await press(page, "PageDown", "PageUp")
  assert.equal(await share(page), `${site.url}#slides/13`)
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
  await waitForAnimationEnd(page)
  const before = await gridText(page)
  await page.reload()
  await waitForText(page, "step 3")
  assert.equal(await gridText(page), before)
  assert.equal(await gridText(await open(await share(page))), before)
})

test("a tab continues a lesson from where another tab has taken it", async () => {
  const context = await browser.newContext(DESKTOP)
  const [idle, busy] = [await context.newPage(), await context.newPage()]
  await idle.goto(`${site.url}#sandbox`)
  await waitForText(idle, "Sandbox")
  await busy.goto(`${site.url}#roles`)
  await waitForText(busy, "1 of")
  await press(busy, ">", ">")
  await waitForText(busy, "3 of")
  await press(idle, "q")
  await waitForText(idle, "page 3 of")
  await press(idle, "1")
  await waitForText(idle, "3 of")
})

test("timed mode chooses commands without input, and a leader can be crashed meanwhile", async () => {
  const page = await open("#timed")
  await press(page, "g")
  await waitForText(page, /slot \d\d+: \w+ is chosen/)
  await press(page, "c", "L", "0")
  await waitForText(page, "CRASHED")
  await screenshot(page, "desktop-timed")
})

test("the mouse presses keys, delivers messages and picks nodes", async () => {
  const page = await open("#sandbox")
  await click(page, "[Space]")
  await waitForText(page, "step 1")
  await waitForAnimationEnd(page)
  await click(page, "p1a(0.0)")
  await waitForText(page, "step 2")
  await click(page, "[c]")
  await click(page, "[A1]")
  await waitForText(page, "CRASHED")
})

test("the mouse picks a row of a popup", async () => {
  const page = await open("#sandbox")
  await click(page, "[f]")
  await screenshot(page, "desktop-faults")
  await click(page, "crash a node")
  await click(page, "[A1]")
  await waitForText(page, "CRASHED")
})

test("a reload resumes a half-played task", async () => {
  const page = await open("#preemption/4")
  await press(page, "1")
  await waitForText(page, "2 deliveries left")
  await page.reload()
  await waitForText(page, "2 deliveries left")
  await press(page, "3", "PageDown")
  await waitForText(page, "SOLVED")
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

test("phone: pasted actions arrive once, and line by line", async () => {
  const page = await open("#sandbox", PHONE)
  await page.context().grantPermissions(["clipboard-write"])
  for (const [keys, text, line] of [
    [[], "crash A0", "crash A0"],
    [["Escape", ":"], "elect L0\ndeliver all", "elect L0; deliver all"],
    [["Home"], "crash A0; ", "crash A0; elect L0; deliver all"],
  ]) {
    await page.evaluate(text => navigator.clipboard.writeText(text), text)
    await press(page, ...keys, "ControlOrMeta+v")
    assert.equal(await page.inputValue("#input"), line)
  }
})

for (const [name, device] of Object.entries({ phone: PHONE, "phone-landscape": PHONE_LANDSCAPE })) {
  test(`${name}: a lesson file is opened and solved by tapping, with the toolbar on screen`, async () => {
    const page = await open("", device)
    await screenshot(page, `${name}-start`)
    await page.tap("#more")
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), tap(page, "Open a file")])
    await chooser.setFiles(LESSON_FILE)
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

// Returns the `source` and the URL `fragment` of every built-in page, and whether it `isInMainCourse`.
function builtInPages() {
  const folder = fileURLToPath(new URL("../../lessons", import.meta.url))
  return readdirSync(folder).filter(name => name.endsWith(".ron")).flatMap(name => {
    const [header, ...pages] = readFileSync(join(folder, name), "utf8").split(/^\s*Page\(/m)
    const isInMainCourse = /track: (intro|course)/.test(header)
    return pages.map((source, index) => ({ source, fragment: `#${name.replace(".ron", "")}/${index + 1}`, isInMainCourse }))
  })
}

const mainCoursePages = kind => builtInPages().filter(page => page.isInMainCourse && page.source.includes(`kind: ${kind}(`))

// Returns, for every built-in task, its URL `fragment` and the `ending` of its instruction.
function builtInTasks() {
  return builtInPages().filter(({ source }) => source.includes("kind: Task(")).map(({ source, fragment }) => {
    const [, rawString, plainString] = source.match(/say: (?:r#"(.*?)"#|"((?:[^"\\]|\\.)*)")/s)
    const instruction = (rawString ?? plainString).replace(/[*`\\]/g, "").replace(/\s+/g, " ")
    return { fragment, ending: instruction.slice(-20) }
  })
}

// Asserts that all of `paragraph` can be read without scrolling.
async function assertReadable(paragraph) {
  const isReadable = await paragraph.evaluate(element => {
    const text = element.closest("#text")
    const scrollHint = document.getElementById("moreText").offsetHeight
    const [inner, outer] = [element.getBoundingClientRect(), text.getBoundingClientRect()]
    return inner.top >= outer.top && inner.bottom <= outer.bottom - scrollHint
  })
  assert(isReadable, `"${await paragraph.innerText()}" is cut off`)
}

test("phone: a task scrolls to the latest step, hint or mistake", async () => {
  const page = await open("#safety/7", PHONE)
  for (const [label, expectedText] of [
    ["L0 → A0", "A0 adopts"], ["hint", "Hint:"], ["L0 → A1", "A1 adopts"], ["A0 → L0", "one promise"],
    ["A1 → L0", "MISTAKE"],
  ]) {
    await tap(page, label)
    await waitForAnimationEnd(page)
    await assertReadable(page.locator("#text p", { hasText: expectedText }))
  }
})

test("phone: every task's instruction is visible when the task opens", async () => {
  const page = await open("", PHONE)
  const tasks = builtInTasks()
  assert(tasks.length >= 40)
  for (const { fragment, ending } of tasks) {
    await page.goto(site.url + fragment)
    await assertReadable(page.locator("#text p", { hasText: ending }).last())
  }
})

// Returns the actions of the only solution in the page's storage, or undefined if there is none.
async function storedSolution(page) {
  const stored = await page.evaluate(() => Object.values(localStorage).join())
  const actions = stored.match(/solutions: \{\s*".*": (\[[^}]*),\s*\],\s*\}/)?.[1]
  return actions && JSON.parse(`${actions}]`)
}

// Returns the actions with which the lesson itself solves the task at `fragment`.
async function shownSolution(fragment) {
  const page = await open(fragment)
  for (let clicks = 0; !await storedSolution(page); clicks++) {
    assert(clicks < MAX_CLICKS, `no solution of ${fragment} is stored`)
    await press(page, "PageDown")
  }
  return storedSolution(page)
}

// Taps `locator`, and fails if its center is off screen or covered. Playwright's own tap would
// scroll to the element first.
async function tapInSight(locator) {
  const position = await locator.evaluate(element => {
    const { x, y, width, height } = element.getBoundingClientRect()
    const center = [x + width / 2, y + height / 2]
    return element.contains(document.elementFromPoint(...center)) && center
  })
  assert(position, `"${await locator.innerText()}" is out of sight`)
  await locator.page().touchscreen.tap(...position)
}

// Taps the buttons for an action such as `crash A1` or `deliver L0>A1 p1a(0.0)`.
async function tapAction(page, action) {
  const [, verb, target] = action.match(/(\w+) (.*)/)
  if (verb !== "deliver") await tapInSight(page.locator("#toolbar button", { hasText: verb }))
  // A button says `p2b(none, 1) rejects 0.0` for `p2b(0, 1, to 0.0)`.
  const words = text => text.replace("none", "0").replace("rejects", "to").match(/[\w.]+/g).join(" ")
  // A button says `p1b(0.1, 3 pvalues)` for a p1b whose list is too long for it.
  const abridged = target.replace(/\[.+\]/, list => `${list.split("), (").length} pvalues`)
  // The button for a late rejection says `late` instead of naming the rejected ballot.
  const late = target.replace(/to [\d.]+/, "late")
  const buttons = page.locator("#messages button")
  const labels = await buttons.allInnerTexts()
  const index = labels.findIndex(label => [target, abridged, late].some(text => words(label).includes(words(text))))
  assert(index >= 0, `no button for "${action}" among ${labels.join(" | ")}`)
  await tapInSight(buttons.nth(index))
}

for (const { fragment, ending } of builtInTasks()) {
  test(`phone: ${fragment} is solved by tapping only what is in sight`, async () => {
    const solution = await shownSolution(fragment)
    const page = await open(fragment, { ...TALL_PHONE, reducedMotion: "reduce" })
    const instruction = page.locator("#text p", { hasText: ending }).last()
    for (const action of solution) {
      await assertReadable(instruction)
      const hasMessage = await page.locator("#messages button").count() > 0
      assert(hasMessage || await page.isEnabled("#toolbar .primary"), "there is no message to tap")
      await tapAction(page, action)
    }
    assert.deepEqual(await storedSolution(page), solution)
  })
}

// Returns the x coordinate, in pixels, at which `text` begins in the phone layout's #text.
function leftEdgeOf(page, text) {
  return page.locator("#text span", { hasText: text }).evaluate(({ firstChild }, text) => {
    const range = new Range()
    range.setStart(firstChild, firstChild.data.indexOf(text))
    range.collapse(true)
    return Math.round(range.getBoundingClientRect().x)
  }, text)
}

test("phone: code keeps its indentation", async () => {
  const page = await open("", PHONE)
  await dropLesson(page, LESSON.replace("kind: Question", 'say: "```\nouter:\n    inner\n```", kind: Question'))
  assert(await leftEdgeOf(page, "inner") > await leftEdgeOf(page, "outer"))
})

test("phone: a seventh and an eighth message are in sight too", async () => {
  const page = await open("#review/2", { ...PHONE, reducedMotion: "reduce" })
  await press(page, ..."445566")
  await tapInSight(page.locator("#messages button", { hasText: /^8/ }))
  await waitForText(page, "accepts", "#text")
})

test("phone: messages that don't fit leave room for a mistake, and say that there are more", async () => {
  // Add three p1a messages to the six messages of the task on page 3.
  const crowdedLesson = readFileSync(new URL("../../lessons/raft.ron", import.meta.url), "utf8")
    .replace('id: "raft"', 'id: "crowded"')
    .replace("deliver R0>L0 propose(2, B)", "$&; resend L1")
  const page = await open("", { ...PHONE, reducedMotion: "reduce" })
  await dropLesson(page, crowdedLesson, "you know Raft")
  await press(page, ">", ">")
  await page.locator("#moreMessages").waitFor()
  await tap(page, "p1a")
  await assertReadable(page.locator("#text p", { hasText: "B needs two votes" }))
})

test("phone: a prompt in a task keeps the instruction, and a tenth message has a button", async () => {
  const page = await open("", { ...PHONE, reducedMotion: "reduce" })
  await dropLesson(page, LESSON.replace("hints:", "allow: [deliver, elect], hints:"))
  await press(page, "1", ">")
  await tap(page, "elect")
  await waitForText(page, "Make A1 promise ballot 0.0.", "#text")
  await press(page, "1", "e", "0")
  assert.equal(await page.locator("#messages button").count(), 12)
})

test("phone: the panel of events follows the run", async () => {
  const page = await open("#sandbox", { ...PHONE, reducedMotion: "reduce" })
  await press(page, ">", ">", ">", ">", "Tab")
  for (const step of [35, 36]) {
    await assertReadable(page.locator("#text .columns", { hasText: new RegExp(`^${step} `) }))
    await tap(page, "step")
  }
})

test("phone: every option stays in sight while it is changed", async () => {
  const page = await open("#sandbox", PHONE)
  await press(page, "o")
  for (let row = 0; row < await page.locator("#text button").count(); row++) {
    await page.locator("#text button").nth(row).tap()
    await tap(page, "▸")
    await tapInSight(page.locator("#text .selected"))
  }
})

test("phone: the page opts out of zooming by a double tap, and of autocorrection", async () => {
  const page = await open("#sandbox", PHONE)
  for (const part of ["#canvas", "#text", "#messages", "#moreText", "#more"]) {
    assert.equal(await page.locator(part).evaluate(element => getComputedStyle(element).touchAction), "manipulation", part)
  }
  assert.equal(await page.getAttribute("#input", "autocorrect"), "off")
})

const ENTER_KEY_CODE = 13
// The code that a browser reports for any key that an input method has taken.
const INPUT_METHOD_KEY_CODE = 229

// Types `text` into the FAQ's search on a phone. If `isComposing` is true, the text is left as an
// unfinished composition. Returns the `page`, its `devTools` session, and `pressWithCode`, which
// presses a key and makes the browser report the given key code for it.
async function searchFaq(text, { isComposing }) {
  const page = await open("#sandbox", PHONE)
  await press(page, "/")
  const devTools = await page.context().newCDPSession(page)
  if (isComposing) {
    await devTools.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length })
  } else {
    await devTools.send("Input.insertText", { text })
  }
  await waitForText(page, "Closest matches", "#text")
  const pressWithCode = (key, keyCode) =>
    devTools.send("Input.dispatchKeyEvent", { type: "rawKeyDown", key, windowsVirtualKeyCode: keyCode })
  return { page, devTools, pressWithCode }
}

for (const { situation, keyCode, isComposing } of [
  { situation: "without an input method", keyCode: ENTER_KEY_CODE, isComposing: false },
  { situation: "while an Android keyboard composes a word", keyCode: ENTER_KEY_CODE, isComposing: true },
  { situation: "on a system that gives every key the code 229", keyCode: INPUT_METHOD_KEY_CODE, isComposing: false },
]) {
  test(`phone: Enter reaches the app ${situation}`, async () => {
    const { page, pressWithCode } = await searchFaq("lease", { isComposing })
    await pressWithCode("Enter", keyCode)
    assert(await page.isHidden("#input"), "the search is still open")
    await waitForText(page, "A majority", "#text")
  })
}

test("phone: keys that an input method takes during a composition don't reach the app", async () => {
  // Search for a word with several matches. With only one match, ↓ would change nothing even if it
  // reached the app.
  const { page, devTools, pressWithCode } = await searchFaq("leader", { isComposing: true })
  const textBefore = await page.innerText("#text")
  for (const key of ["ArrowDown", "Enter", "Escape"]) {
    await pressWithCode(key, INPUT_METHOD_KEY_CODE)
    assert.equal(await page.innerText("#text"), textBefore, key)
  }
  await devTools.send("Input.insertText", { text: "leader" })
  await press(page, "Enter")
  await page.locator("#input").waitFor({ state: "hidden" })
})

test("phone: the prompt for a command shows its suggestion", async () => {
  const page = await open("#sandbox", PHONE)
  await press(page, "s")
  assert.match(await page.getAttribute("#input", "placeholder"), /^put /i)
})

test("phone: a message's button stays in its place while others come and go", async () => {
  const page = await open("#preemption/2", PHONE)
  const third = page.locator("#messages button", { hasText: /^3/ })
  const place = await third.boundingBox()
  for (const label of ["p1b", "L1 → A2: p2a"]) {
    await tapInSight(third)
    await waitForText(page, label, "#messages")
    assert.deepEqual(await third.boundingBox(), place)
  }
})

test("phone: the fault menu crashes the node that is tapped", async () => {
  const page = await open("#sandbox", PHONE)
  await tap(page, "faults")
  await screenshot(page, "phone-faults")
  await tap(page, "crash")
  await page.touchscreen.tap(...await positionOf(page, "A1"))
  await waitForText(page, "✗")
  await page.tap("#more")
  await screenshot(page, "phone-menu")
  assert(!await page.isVisible("#home"), "two buttons lead to the home screen")
  await tap(page, "home")
  await waitForText(page, "Saved runs", "#text")
  await screenshot(page, "phone-home")
})

test("phone: text that is cut off says so until it is scrolled to its end", async () => {
  const page = await open("#sandbox", PHONE)
  await press(page, "?")
  await page.locator("#moreText").waitFor()
  await page.locator("#text").evaluate(text => text.scrollTo(0, text.scrollHeight))
  await page.locator("#moreText").waitFor({ state: "hidden" })
})

test("an upright tablet gets boxes, and answers that a finger can hit, even in a low window", async () => {
  const lowWindow = { ...touchScreen(820, 640), screen: TABLET.viewport }
  for (const [name, device] of Object.entries({ tablet: TABLET, "tablet-low": lowWindow })) {
    const page = await open("#preemption/6", device)
    await screenshot(page, name)
    const answer = page.locator("#text button").first()
    assert((await answer.boundingBox()).height >= 44)
    await tapInSight(answer)
    await waitForText(page, "WRONG", "#text")
    await page.goto(`${site.url}#sandbox`)
    await waitForText(page, "Replica R0")
  }
})

test("a tablet in landscape gets the full screen and a toolbar", async () => {
  const page = await open("#sandbox", TABLET_LANDSCAPE)
  await tap(page, "step")
  await waitForText(page, "[Space] step")
  await waitForText(page, "step 1")
  await screenshot(page, "tablet-landscape")
})

// Runs in the browser. Returns the name of a part of the page that is cut off and that the user
// can't scroll into view, or undefined if there is none.
function findPartOutOfReach() {
  const [canvas, grid, bar] = ["canvas", "grid", "bar"].map(id => document.getElementById(id))
  const contains = (outer, inner) => inner.top > outer.top - 1 && inner.bottom < outer.bottom + 1
    && inner.left > outer.left - 1 && inner.right < outer.right + 1
  const screen = new DOMRect(0, 0, visualViewport.width, visualViewport.height)
  const frame = canvas.getBoundingClientRect()
  const canScroll = getComputedStyle(canvas).overflowY === "auto" && frame.height > screen.height / 2
  if (!contains(screen, frame) || !contains(frame, grid.getBoundingClientRect()) && !canScroll) return "the cluster"
  if (!contains(screen, bar.getBoundingClientRect())) return "the toolbar"
}

for (const [width, height] of [[390, 664], [360, 600], [750, 342], [820, 1100]]) {
  const device = { ...touchScreen(width, height), reducedMotion: "reduce" }

  test(`${width}x${height}: the whole cluster is within reach on every question and task`, async () => {
    const page = await open("", device)
    const exercises = ["Question", "Task"].flatMap(mainCoursePages)
    assert(exercises.length >= 80)
    for (const { fragment } of exercises) {
      await page.goto(site.url + fragment)
      assert.equal(await page.evaluate(findPartOutOfReach), undefined, fragment)
    }
  })

  test(`${width}x${height}: the whole cluster is within reach while many messages are in flight`, async () => {
    for (const keys of ["> p L 0", "v", "! Enter B", "> n L 0 A 0 Enter", "t >"]) {
      const page = await open("#sandbox", device)
      await press(page, ...keys.split(" "))
      for (let step = 0; step < 40; step++) {
        assert.equal(await page.evaluate(findPartOutOfReach), undefined, `${keys}, step ${step}`)
        await press(page, "Space")
      }
    }
  })
}

// Returns the number of buttons in #text that are cut off or covered by more than their padding.
const countHiddenButtons = page => page.locator("#text button").evaluateAll(buttons => buttons.filter(button => {
  const { x, width, bottom } = button.getBoundingClientRect()
  return !button.contains(document.elementFromPoint(x + width / 2, bottom - 9))
}).length)

test("phone: a question shows all its choices, or says that there are more", async context => {
  const page = await open("", PHONE)
  const questions = mainCoursePages("Question")
  const cutOff = []
  for (const { fragment } of questions) {
    await page.goto(site.url + fragment)
    if (await countHiddenButtons(page) === 0) continue
    await waitForText(page, "more choices", "#moreText")
    cutOff.push(fragment)
  }
  context.diagnostic(`Of ${questions.length} questions, these need scrolling: ${cutOff}`)
  // The exact number depends on the system's font.
  assert(cutOff.length <= questions.length / 10)
})

test("phone: an answer that is shown is in sight, without the wrong choices", async () => {
  const page = await open("#preemption/6", PHONE)
  await tap(page, "A is already chosen")
  assert.equal(await page.locator("#text button").count(), 4)
  await tap(page, "show the answer")
  assert.equal(await page.locator("#text button").count(), 1)
  await assertReadable(page.locator("#text button", { hasText: "✓" }))
})

test("phone: taps on the hint scroll, and not even one too many picks a choice", async () => {
  const page = await open("#preemption/6", touchScreen(750, 300))
  await waitForText(page, "more choices", "#moreText")
  const { x, y, width, height } = await page.locator("#moreText").boundingBox()
  for (let taps = 0; taps < 5; taps++) await page.touchscreen.tap(x + width / 2, y + height / 2)
  assert(await page.locator("#text").evaluate(text => text.scrollTop) > 0)
  await press(page, "End")
  await waitForText(page, "Page 6, skipped", "#text")
})

for (const [name, device] of Object.entries({ phone: touchScreen(360, 600), "phone-landscape": SMALL_PHONE_LANDSCAPE })) {
  test(`${name}: taps on the hint lead to the last message`, async () => {
    const page = await open("#sandbox", { ...device, reducedMotion: "reduce" })
    await press(page, ">", "p", "L", "0", "End")
    await page.locator("#moreMessages").waitFor()
    for (let taps = 0; taps < 5 && await page.isVisible("#moreMessages"); taps++) {
      await tapInSight(page.locator("#moreMessages"))
      await page.evaluate(() => new Promise(requestAnimationFrame))
    }
    await waitForText(page, "L0 is preempted", "#text")
    await tapInSight(page.locator("#messages button").last())
  })
}

test("phone: a takeover with many messages leaves room for the next step", async () => {
  const page = await open("#sandbox", { ...PHONE, reducedMotion: "reduce" })
  await press(page, ...Array(19).fill("Space"), "p", "L", "0", ...Array(4).fill("Space"))
  await waitForText(page, /Sandbox.*safe.*can.decide/, "#text p")
  await assertReadable(page.locator("#text p", { hasText: "Next:" }))
  const [left, right] = [await page.locator("#moreText").boundingBox(), await page.locator("#moreMessages").boundingBox()]
  assert.equal(left.y, right.y)
  await tapInSight(page.locator("#moreText"))
  assert(await page.locator("#text").evaluate(text => text.scrollTop) > 0)
})

test("phone: the fault menu shows all its entries", async () => {
  const page = await open("#sandbox", PHONE)
  await tap(page, "faults")
  await waitForText(page, "crash a node", "#text")
  assert.equal(await countHiddenButtons(page), 0)
})

test("phone: the button that continues a waiting experiment is the primary one", async () => {
  const page = await open("#slides/19", { ...PHONE, reducedMotion: "reduce" })
  await press(page, "c", "L", "1")
  await assertReadable(page.locator("#text p", { hasText: "Press “submit”" }))
  await tapInSight(page.locator("#toolbar .primary", { hasText: "submit" }))
  await tapInSight(page.locator("#toolbar .primary"))
  await waitForText(page, "C0 submits", "#text")
})

// Each kind of screen, with the URL fragment and the keys that lead to it.
const KINDS_OF_SCREEN = {
  "the home screen": [""],
  "the list of lessons": ["", "4"],
  "a slide with only text": ["#slides/1"],
  "a slide with a cluster": ["#slides/32"],
  "a question with a cluster": ["#preemption/6"],
  "a wrong answer": ["#preemption/6", "1"],
  "a question without a cluster": ["#costs/8"],
  "a question about a plot": ["#dueling-leaders/13"],
  "a task": ["#roles/4"],
  "a result": ["#roles", "End"],
  "the list of pages": ["#preemption/6", "j"],
  "a prompt with a cluster": ["#sandbox", "c"],
  "a prompt without a cluster": ["#leader-election/11", "c"],
  "an experiment": ["#slides/32", "c", "L", "0"],
  "a waiting experiment": ["#slides/19", "c", "L", "1"],
  "a sandbox with many messages": ["#sandbox", ">", "p", "L", "0", "End"],
  "the fault menu": ["#sandbox", "f"],
  "the options": ["#sandbox", "o"],
  "the command line": ["#sandbox", ":"],
  "a panel": ["#sandbox", "Tab"],
  "the FAQ": ["#sandbox", "/"],
  "the help": ["#sandbox", "?"],
}

// Runs in the browser. Scrolls to each of `buttons`, and returns the labels of those that a tap
// would miss at their left end, in their middle or at their right end.
async function findCoveredButtons(buttons) {
  const INSET_PIXELS = 4
  const labels = []
  for (const button of buttons) {
    button.scrollIntoView({ block: "center" })
    // Wait for the scroll event, which updates the scroll hints.
    await new Promise(requestAnimationFrame)
    const { left, right, top, bottom } = button.getBoundingClientRect()
    const isHitAt = x => button.contains(document.elementFromPoint(x, (top + bottom) / 2))
    if (![left + INSET_PIXELS, (left + right) / 2, right - INSET_PIXELS].every(isHitAt)) labels.push(button.innerText)
  }
  return labels
}

const COMPACT_DEVICES = { phone: PHONE, "phone-landscape": SMALL_PHONE_LANDSCAPE, "zoomed laptop": ZOOMED_LAPTOP }

for (const [name, device] of Object.entries(COMPACT_DEVICES)) {
  for (const [kind, [fragment, ...keys]] of Object.entries(KINDS_OF_SCREEN)) {
    test(`${name}: every button of ${kind} can be hit at both ends and in the middle`, async () => {
      const page = await open(fragment, { ...device, reducedMotion: "reduce" })
      await press(page, ...keys)
      assert.deepEqual(await page.locator("button:visible").evaluateAll(findCoveredButtons), [])
      await page.click("#more")
      assert.deepEqual(await page.locator("#overflow button:visible").evaluateAll(findCoveredButtons), [])
    })
  }

  test(`${name}: the list of pages opens with the current page in sight`, async () => {
    const page = await open("#preemption/6", device)
    await press(page, "j")
    await assertReadable(page.locator("#text .selected"))
  })
}

test("phone-landscape: a prompt's buttons are beside its text, even without a cluster", async () => {
  const page = await open("#leader-election/11", SMALL_PHONE_LANDSCAPE)
  await press(page, "c")
  const buttons = await page.locator("#messages").boundingBox()
  const text = await page.locator("#text").boundingBox()
  assert(buttons.x + buttons.width <= text.x)
})

test("phone-landscape: a menu that is cut off says so, and a tap on the hint scrolls it", async () => {
  const page = await open("#sandbox", SMALL_PHONE_LANDSCAPE)
  await page.tap("#more")
  assert(await page.isVisible("#moreInMenu"))
  await tapInSight(page.locator("#moreInMenu"))
  await page.locator("#moreInMenu").waitFor({ state: "hidden" })
  await tapInSight(page.locator("#share"))
})

test("laptop: the primary button stays under the pointer, and the toolbar takes one row", async () => {
  const page = await open("#introduction", LAPTOP)
  const { x, y, width, height } = await page.locator("#toolbar .primary").boundingBox()
  const center = [x + width / 2, y + height / 2]
  await playToResult(page, async () => {
    assert(await page.evaluate(at => document.elementFromPoint(...at).matches(".primary"), center))
    assert((await page.locator("#bar").boundingBox()).height < 42)
    if (await page.isEnabled("#toolbar .primary")) await page.mouse.click(...center)
    else await press(page, "PageDown")
  })
})

test("laptop: a second click on Autoplay pauses", async () => {
  const page = await open("#roles/3", LAPTOP)
  await press(page, "t")
  const { x, y } = await page.locator("#toolbar button", { hasText: "autoplay" }).boundingBox()
  for (const label of ["pause", "step"]) {
    await page.mouse.click(x + 10, y + 10)
    await waitForText(page, label, "#toolbar .primary")
  }
})

test("laptop: Space takes a step after a click on a button", async () => {
  const page = await open("#sandbox", LAPTOP)
  await page.click("#more")
  await press(page, "Space")
  await waitForText(page, "step 1")
  await page.click("#more")
  await screenshot(page, "desktop-menu")
  await page.locator("#menu button", { hasText: "forward" }).click()
  await page.click("[aria-label=back]")
  await press(page, "Space")
  await waitForText(page, "step 2")
})

test("laptop: the choice under the pointer is outlined, and the space beside it is no target", async () => {
  const page = await open("#introduction/4", LAPTOP)
  const [x, y] = await positionOf(page, "All three.")
  await page.mouse.move(x, y)
  const outline = await page.locator("#outline").boundingBox()
  assert(outline.x < x && x < outline.x + outline.width && outline.y < y && y < outline.y + outline.height)
  await page.mouse.click(x + 400, y)
  assert(!await page.isVisible("#outline"))
  assert.doesNotMatch(await gridText(page), /WRONG/)
})

test("laptop: a box of a lesson is outlined only once a node is asked for", async () => {
  const page = await open("#introduction/8", LAPTOP)
  await page.mouse.move(...await positionOf(page, "Acceptor A2"))
  assert(!await page.isVisible("#outline"))
  await press(page, "i")
  assert(await page.isVisible("#outline"))
})

test("in an iframe, the page takes the focus only when it is clicked", async () => {
  const page = await open("")
  const body = `<p style="height: 2000px">Week 5</p><iframe src="/#introduction" width="900" height="620"></iframe>`
  await page.route("**/course", route => route.fulfill({ contentType: "text/html", body }))
  await page.goto(`${site.url}course`)
  const frame = page.frameLocator("iframe")
  await waitForText(frame, "1 of 14")
  assert.deepEqual(await page.evaluate(() => [scrollY, document.activeElement.tagName]), [0, "BODY"])
  await frame.locator("#toolbar .primary").click()
  await press(page, "Space")
  await waitForText(frame, "2 of 14")
})

test("the licenses can be closed in an iframe that forbids forms", async () => {
  const page = await open("")
  const body = `<iframe src="/" sandbox="allow-scripts" width="900" height="620"></iframe>`
  await page.route("**/course", route => route.fulfill({ contentType: "text/html", body }))
  await page.goto(`${site.url}course`)
  const frame = page.frameLocator("iframe")
  await frame.locator("#licenses").click()
  await frame.locator("#dialog button").click()
  await frame.locator("#dialog").waitFor({ state: "hidden" })
})

test("the best search result is in sight once the on-screen keyboard has closed", async () => {
  const page = await open("#sandbox", SMALL_PHONE_LANDSCAPE)
  const resize = async height => {
    await page.setViewportSize({ ...SMALL_PHONE_LANDSCAPE.viewport, height })
    await page.evaluate(() => new Promise(requestAnimationFrame))
  }
  await press(page, "/")
  await resize(150)
  await page.keyboard.type("leader crashes")
  await resize(SMALL_PHONE_LANDSCAPE.viewport.height)
  const text = await page.locator("#text").boundingBox()
  const row = await page.locator("#text .selected").boundingBox()
  assert(row.y >= text.y && row.y + row.height <= text.y + text.height)
})

test("a prompt on a tablet in landscape says that a node can be tapped", async () => {
  const page = await open("#roles/10", TABLET_LANDSCAPE)
  await tap(page, "crash")
  await waitForText(page, "Tap or type its name")
})

test("a student who reopens a lesson on a phone gets a button for their result", async () => {
  const page = await open("#roles/6", PHONE)
  await press(page, "1", "End", "Home")
  await page.reload()
  await waitForText(page, "Press “your result” to see it", "#text")
  await tap(page, "your result")
  await page.locator("#copy").waitFor()
})

test("whoever tabs into an iframe sees the way out, until they use the app", async () => {
  const page = await open("")
  const body = `<iframe src="/#introduction" width="900" height="620"></iframe><a href="/">Week 6</a>`
  await page.route("**/course", route => route.fulfill({ contentType: "text/html", body }))
  await page.goto(`${site.url}course`)
  const frame = page.frameLocator("iframe")
  await waitForText(frame, "1 of 14")
  const showsWayOut = () => frame.locator("body").evaluate(() => document.elementFromPoint(450, 10).id === "wayOut")
  assert(!await showsWayOut())
  for (const [key, isShown] of [["Tab", true], ["Tab", true], ["Escape", true], ["Space", false], ["Tab", false]]) {
    await press(page, key)
    assert.equal(await showsWayOut(), isShown, key)
  }
  await press(page, "Escape", "Shift+Tab")
  await press(page, ...Array(await frame.locator("#bar button:visible").count()).fill("Tab"))
  await page.locator("a:focus").waitFor()
})

test("on a phone, the columns of fenced code line up", async () => {
  const page = await open("", PHONE)
  const table = "```\niii   upper\nWWW 0 lower\n```\n"
  await dropLesson(page, LESSON.replace("Both leaders", `${table}Both leaders`))
  await screenshot(page, "phone-code")
  assert.equal(await leftEdgeOf(page, "upper"), await leftEdgeOf(page, "lower"))
  assert(await page.locator("#text").evaluate(text => text.scrollWidth <= text.clientWidth))
})

test("a link in a lesson opens in a new tab, and the lesson stays on its page", async () => {
  const address = `${site.url}paper`
  for (const [device, part] of [[DESKTOP, "#grid"], [PHONE, "#text"]]) {
    const page = await open("", device)
    await dropLesson(page, LESSON.replace("That was the last page.", `Read [the paper](${address}).`))
    await press(page, ">", ">", ">")
    const link = page.locator(`${part} a`)
    await link.waitFor()
    await screenshot(page, `link-in-${part.slice(1)}`)
    const [newTab] = await Promise.all([page.context().waitForEvent("page"), link.click()])
    await newTab.waitForURL(address)
    assert(await link.isVisible())
    assert(!await page.isVisible("#copy"))
  }
})
