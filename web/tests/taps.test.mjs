// Tests double taps and quick taps in Chromium. Run it through web/test-browser.sh.
import assert from "node:assert/strict"
import { test } from "node:test"
import { LAPTOP, dropLesson, gridText, open, positionOf, press, touchScreen, waitForText } from "./chromium.mjs"
import { LESSON } from "./common.mjs"

const PHONE = { ...touchScreen(390, 750), reducedMotion: "reduce", hasRealClickTimes: true }
const WITH_MOUSE = { ...LAPTOP, reducedMotion: "reduce", hasRealClickTimes: true }

// Taps or clicks `count` times at `[x, y]`, each time `stepX` pixels further right. The events are
// stamped `gapMs` apart, so that the test doesn't depend on the speed of the machine. The default is
// a relaxed double tap.
async function tapRepeatedly(page, [x, y], { count = 2, gapMs = 340, stepX = 0 } = {}) {
  const devTools = await page.context().newCDPSession(page)
  const isTouch = await page.evaluate(() => navigator.maxTouchPoints > 0)
  const start = Date.now()
  for (let index = 0; index < count; index++, x += stepX) {
    const timestamp = (start + index * gapMs) / 1000
    if (isTouch) {
      await devTools.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }], timestamp })
      await devTools.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp })
    } else {
      for (const type of ["mousePressed", "mouseReleased"]) {
        await devTools.send("Input.dispatchMouseEvent", { type, x, y, button: "left", clickCount: index + 1, timestamp })
      }
    }
    await page.evaluate(() => new Promise(requestAnimationFrame))
  }
}

// Scrolls to the first button in `part` that has `label`, and returns the point at `fraction` of
// the button's width.
async function pointOn(page, part, label, fraction = 0.5) {
  const button = page.locator(`${part} button`, { hasText: label }).first()
  await button.scrollIntoViewIfNeeded()
  const { x, y, width, height } = await button.boundingBox()
  return [x + fraction * width, y + height / 2]
}

// Returns the stored progress, without its random codes.
const storedProgress = page => page.evaluate(() =>
  Object.entries(localStorage).filter(([key]) => key.includes("/progress/"))
    .map(([key, text]) => [key, text.replace(/code: "\w+"/, "")]).sort())

// Asserts that a double or triple tap leaves the same screen and the same saved progress as a single tap.
// `prepare` gets a new page, and returns the point to tap.
async function assertDoubleTapCountsOnce(fragment, device, prepare) {
  const outcomes = []
  for (const taps of [{ count: 1 }, { count: 2 }, { count: 3, gapMs: 200 }]) {
    const page = await open(fragment, device)
    await tapRepeatedly(page, await prepare(page), taps)
    outcomes.push([await page.innerText("main"), await storedProgress(page)])
  }
  assert.deepEqual(outcomes, Array(3).fill(outcomes[0]))
}

test("a double tap on a message doesn't deliver the reply too", async () => {
  await assertDoubleTapCountsOnce("#leader-election/4", PHONE, page => pointOn(page, "#messages", "3 L1 → A2"))
})

test("a double tap on a message in a prompt doesn't deliver it too", async () => {
  await assertDoubleTapCountsOnce("#common-bugs/2", PHONE, async page => {
    for (const [part, label] of [["#messages", "L0 → A0"], ["#toolbar", "duplicate"]]) {
      await page.locator(`${part} button`, { hasText: label }).first().dispatchEvent("click")
    }
    return pointOn(page, "#messages", "L0 → A1")
  })
})

// Each button that gives help, with a URL fragment, and the keys after which the button is offered.
const HELP_BUTTONS = [
  ["hint", "#roles/4", []],
  ["show a step", "#roles/4", ["H", "H", "H"]],
  ["show the answer", "#roles/6", ["1"]],
]

for (const [label, fragment, keys] of HELP_BUTTONS) {
  test(`a double tap on "${label}" counts once`, async () => {
    await assertDoubleTapCountsOnce(fragment, PHONE, async page => {
      await press(page, ...keys)
      return pointOn(page, "#toolbar", label)
    })
  })
}

test("a second tap after a short pause delivers the reply", async () => {
  const page = await open("#leader-election/4", PHONE)
  await tapRepeatedly(page, await pointOn(page, "#messages", "3 L1 → A2"), { gapMs: 600 })
  assert.match(String(await storedProgress(page)), /deliver A2>L1/)
})

test("a double tap on Next doesn't ask for a hint on the next page", async () => {
  await assertDoubleTapCountsOnce("#leader-election/3", PHONE, async page => {
    await press(page, "PageDown")
    return pointOn(page, "#toolbar", "next", 0.05)
  })
})

test("a double tap that closes the menu doesn't pick the answer behind it", async () => {
  await assertDoubleTapCountsOnce("#leader-election/3", PHONE, async page => {
    await page.locator("#more").dispatchEvent("click")
    const isUncovered = ([x, y]) => document.elementFromPoint(x, y).closest("#text button") !== null
    const point = await pointOn(page, "#text", await page.locator("#text button").nth(1).textContent(), 0.05)
    assert(await page.evaluate(isUncovered, point))
    return point
  })
})

test("a quick tap on a neighboring button that was already there counts", async () => {
  const page = await open("#sandbox", PHONE)
  await press(page, "c", "A", "0", "z", "c", "A", "1", "z", "c", "A", "2", "q", "5")
  const selectedRow = () => page.innerText("#text .selected")
  const first = await selectedRow()
  const [x, y] = await pointOn(page, "#toolbar", "↓", 0.1)
  const [neighborX] = await pointOn(page, "#toolbar", "↑", 0.9)
  assert(x - neighborX < 30)
  await tapRepeatedly(page, [x, y], { gapMs: 100, stepX: neighborX - x })
  assert.equal(await selectedRow(), first)
})

test("a double tap on Delete or Remove leaves its question on the screen", async () => {
  for (const [label, keys] of [[/^delete/, ["q", "2", "c", "A", "0", "q", "5"]], [/^remove/, ["q", "4"]]]) {
    await assertDoubleTapCountsOnce("", PHONE, async page => {
      await dropLesson(page, LESSON)
      await press(page, ...keys)
      return pointOn(page, "#toolbar", label, 0.9)
    })
  }
})

// Each list, with a URL fragment and the keys that open it, and the rows that lead to a question.
const LISTS = {
  "a result": ["#review", ["End"], [/Page 1,/, /Page 3,/, /Page 5,/, /Page 6,/]],
  "the list of lessons": ["", ["4"], [/Review/]],
  "the list of pages": ["#review", ["j"], [/^.?1 /, /^.?3 /, /^.?5 /, /^.?6 /]],
}

for (const [name, [fragment, keys, rows]] of Object.entries(LISTS)) {
  test(`a double tap on a row of ${name} doesn't answer the question that it opens`, async () => {
    for (const row of rows) {
      await assertDoubleTapCountsOnce(fragment, PHONE, async page => {
        await press(page, ...keys)
        await page.locator("#text button", { hasText: row }).first().evaluate(button => button.scrollIntoView({ block: "center" }))
        return pointOn(page, "#text", row)
      })
    }
  })
}

for (const [name, device] of Object.entries({ phone: PHONE, laptop: WITH_MOUSE })) {
  test(`${name}: a double tap on "Your result" only shows the result`, async () => {
    for (const fraction of [0.05, 0.5, 0.95]) {
      await assertDoubleTapCountsOnce("#introduction", device, async page => {
        await press(page, "End", "ArrowLeft")
        return pointOn(page, "#toolbar", "your result", fraction)
      })
    }
  })

  for (const fragment of ["#sandbox", "#slides"]) {
    test(`${name}: twenty quick taps on the primary button of ${fragment} all count`, async () => {
      const [tapped, typed] = [await open(fragment, device), await open(fragment, device)]
      await tapRepeatedly(tapped, await pointOn(tapped, "#toolbar", /step|next/, 0.8), { count: 20 })
      await press(typed, ...Array(20).fill("Space"))
      assert.equal(await tapped.innerText("main"), await typed.innerText("main"))
    })
  }
}

test("twenty quick clicks on Space in the key bar of the slides all count", async () => {
  const [clicked, typed] = [await open("#slides", WITH_MOUSE), await open("#slides", WITH_MOUSE)]
  await tapRepeatedly(clicked, await positionOf(clicked, "[Space"), { count: 20 })
  await press(typed, ...Array(20).fill("Space"))
  assert.equal(await gridText(clicked), await gridText(typed))
})

test("quick taps on a button that keeps its label all count", async () => {
  const page = await open("#sandbox", PHONE)
  await press(page, ...Array(6).fill("Space"))
  await tapRepeatedly(page, await pointOn(page, "#toolbar", "←"), { count: 5 })
  await waitForText(page, /step 1\b/, "#description")
})

test("a double click on a message in the picture delivers only that message", async () => {
  await assertDoubleTapCountsOnce("#leader-election/4", WITH_MOUSE, page => positionOf(page, "L1→A2"))
})

test("a button that an ignored click has hit doesn't keep the focus", async () => {
  const page = await open("#introduction", WITH_MOUSE)
  await press(page, "End", "ArrowLeft")
  await tapRepeatedly(page, await pointOn(page, "#toolbar", "your result"))
  assert.equal(await page.evaluate(() => document.activeElement.id), "canvas")
})

test("a key can press a new button right after a tap", async () => {
  const page = await open("#leader-election/4", PHONE)
  const [clientX, clientY] = await pointOn(page, "#messages", "3 L1 → A2")
  await page.evaluate(([clientX, clientY]) => {
    for (const detail of [1, 0]) {
      document.elementFromPoint(clientX, clientY).dispatchEvent(new MouseEvent("click", { bubbles: true, clientX, clientY, detail }))
    }
  }, [clientX, clientY])
  assert.match(String(await storedProgress(page)), /deliver A2>L1/)
})
