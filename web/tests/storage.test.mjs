// Tests how the page uses local storage, in Chromium. Run it through web/test-browser.sh.
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { test } from "node:test"
import { DESKTOP, PHONE, TABLET_LANDSCAPE, dropLesson, gridText, open, openBeside, press, site, tap, waitForText } from "./chromium.mjs"
import { dropFile, fullTimedRun, runsIn, testReloads } from "./reloads.mjs"

testReloads("Chromium", async () => {
  const page = await open("")
  const waitForStart = () => page.locator("#bar").waitFor()
  return {
    goTo: fragment => page.goto(site.url + fragment).then(waitForStart),
    reload: () => page.reload().then(waitForStart),
    type: text => page.keyboard.type(text),
    pressEnd: () => press(page, "End"),
    evaluate: (script, argument) => page.evaluate(script, argument),
    waitForText: text => waitForText(page, text, "#description"),
  }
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

const storedRuns = async page => runsIn(await page.evaluate(() => ({ ...localStorage })))

// Runs in the browser. Fills local storage, as another page of the same site might. It leaves room
// for `freeCharacters`.
function fillStorage(freeCharacters = 0) {
  let filler = ""
  for (let length = 1 << 23; length > 0; length >>= 1) {
    try {
      localStorage.setItem("filler", filler + "x".repeat(length))
      filler += "x".repeat(length)
    } catch {}
  }
  localStorage.setItem("filler", filler.slice(freeCharacters))
}

test("with full storage, a deleted run stays deleted and makes room for an answer", async () => {
  // Open the lesson first, so that its progress only has to grow by an answer.
  const page = await open("#roles/6", { ...DESKTOP, reducedMotion: "reduce" })
  await page.goto(`${site.url}#sandbox`)
  await waitForText(page, "Sandbox")
  await press(page, ">", ">", "c", "A", "2", "q")
  assert.equal((await storedRuns(page)).length, 1)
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
  assert.deepEqual(await storedRuns(page), [])
})

test("a tab keeps its steps when another tab continues the same run", async () => {
  const first = await open("#sandbox")
  await press(first, "Space")
  const second = await first.context().newPage()
  await second.goto(site.url)
  await waitForText(second, "Saved runs")
  await press(second, "2", "c", "A", "1")
  while (!String(await storedRuns(first)).includes("crash A1")) await first.waitForTimeout(10)
  await press(first, "c", "A", "2")
  for (const [page, text] of [[first, "A2 crashes"], [second, "A1 crashes"]]) {
    await page.reload()
    await waitForText(page, text)
  }
  assert.equal((await storedRuns(first)).length, 2)
})

test("a change to a long run is saved, or marked as not saved, without another key press", { timeout: 60_000 }, async () => {
  const page = await open("", { ...DESKTOP, reducedMotion: "reduce" })
  await page.evaluate(dropFile, fullTimedRun())
  await waitForText(page, "step 2")
  const addCaption = text => page.keyboard.type(`C${text}\n`)
  await addCaption("kept")
  while (!String(await storedRuns(page)).includes('"kept"')) await page.waitForTimeout(50)
  await page.evaluate(fillStorage)
  await addCaption(" and then made too long to fit")
  await waitForText(page, "not saved")
})

// Returns the rows of the open list of saved runs.
const listedRuns = page => page.locator("#text button").allTextContents()

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
  test(`${name}: with full storage, only a run that is stored is called saved`, async () => {
    const page = await open("#sandbox", { ...device, reducedMotion: "reduce" })
    await press(page, "c", "A", "0", "z", "c", "A", "1")
    await page.evaluate(fillStorage)
    // The first of these new runs is the first write that fails.
    for (const keys of [["z"], [">", ">", "z"]]) {
      await press(page, ...keys)
      const screen = await page.innerText("main")
      assert.match(screen, /not saved/i)
      assert.doesNotMatch(screen, /in Saved runs/)
    }
    await press(page, "q", "5")
    const rows = await listedRuns(page)
    assert.deepEqual([0, 1, 3].map(index => rows[index].includes("not saved")), [true, true, false])
    await page.reload()
    await waitForText(page, "Saved runs", "#description")
    await press(page, "5")
    assert.deepEqual((await listedRuns(page)).map(row => row.match(/A\d crashes/)[0]), ["A1 crashes", "A0 crashes"])
  })
}

test("the runs of all tabs share one limit, which leaves room for answers", async () => {
  const page = await open("#sandbox", { ...DESKTOP, reducedMotion: "reduce" })
  const other = await page.context().newPage()
  await other.goto(site.url)
  // Mark the entry as compressed, or the page would make room by compressing it.
  await other.evaluate(() => localStorage.setItem("paxoscope/1/run/large", "deflate,".padEnd(3_000_000, "x")))
  await other.reload()
  await waitForText(other, "Saved runs")
  await page.waitForFunction(() => localStorage.getItem("paxoscope/1/run/large"))
  await press(page, "c", "A", "1")
  await waitForText(page, "no room for runs")
  await page.goto(`${site.url}#roles/6`)
  await waitForText(page, "6 of")
  await press(page, "2", "q", "5")
  await page.waitForFunction(() => localStorage.getItem("paxoscope/1/progress/roles").includes("Picked"))
  assert.match(await gridText(page), /A1 crashes.*not saved/)
  assert.equal(await page.evaluate(() => Object.keys(localStorage).filter(key => key.includes("/run/")).length), 1)

  await press(other, "5", "Delete", "y")
  await waitForText(page, "Everything is saved now.")
  assert.doesNotMatch(await gridText(page), /not saved/)
  assert.match(String(await storedRuns(page)), /crash A1/)
})

for (const [name, device] of Object.entries({ phone: PHONE, tablet: TABLET_LANDSCAPE })) {
  test(`${name}: the second of two saved runs can be deleted by tapping`, async () => {
    const page = await open("#sandbox", device)
    await press(page, "c", "A", "0", "z", "c", "A", "1", "q", "5")
    assert(await page.isVisible("#toolbar button:text('↓')"))
    await tap(page, "↓")
    await tap(page, /^delete/)
    await waitForText(page, /Delete "A0 crashes/, "#description")
    await page.tap("#more")
    await tap(page, /^yes/)
    const runs = await storedRuns(page)
    assert.deepEqual(runs.map(([, run]) => run.match(/crash A\d/)[0]), ["crash A1"])
  })
}

for (const [change, keys] of Object.entries({ replaces: ["2", "z"], deletes: ["5", "Delete", "y"] })) {
  test(`steps that are not saved are kept if another tab ${change} their run`, async () => {
    const page = await open("#sandbox", { ...DESKTOP, reducedMotion: "reduce" })
    await press(page, "c", "A", "0")
    const other = await openBeside(page, "other")
    await other.evaluate(() => {
      const [, run] = Object.entries(localStorage).find(([key]) => key.includes("/run/"))
      localStorage.setItem("paxoscope/1/run/large", "deflate,".padEnd(3_000_000 - run.length - 20, "x"))
    })
    await press(page, ">", ">", ">", "c", "A", "1")
    await waitForText(page, "not saved")
    await other.goto(site.url)
    await waitForText(other, "Saved runs")
    await press(other, ...keys)
    await page.waitForTimeout(300)
    assert.match(await gridText(page), /not saved/)
    await other.evaluate(() => localStorage.removeItem("paxoscope/1/run/large"))
    await waitForText(page, "Everything is saved now.")
    await page.reload()
    await waitForText(page, "A1 crashes")
  })
}

// Returns a tab whose stored run has a crash of A0. Its later crash of A1 isn't saved, because it
// lacks less room than `run/small` takes. Also returns another tab of the same site.
async function tabThatLacksLittleRoom() {
  const page = await open("#sandbox", { ...DESKTOP, reducedMotion: "reduce" })
  await press(page, ">", ">", ">", "c", "A", "0")
  const other = await openBeside(page, "other")
  await other.evaluate(() => {
    const [, run] = Object.entries(localStorage).find(([key]) => key.includes("/run/"))
    localStorage.setItem("paxoscope/1/run/small", "deflate,".padEnd(run.length - 10, "x"))
    localStorage.setItem("paxoscope/1/run/large", "deflate,".padEnd(3_000_000 - 2 * run.length + 10, "x"))
  })
  await page.waitForFunction(() => localStorage.getItem("paxoscope/1/run/large"))
  await page.keyboard.type("cA1Cthis caption makes the run longer\n")
  await waitForText(page, "not saved")
  return [page, other]
}

test("a run is stored when another tab deletes a smaller run that frees enough room", async () => {
  const [page, other] = await tabThatLacksLittleRoom()
  await other.evaluate(() => localStorage.removeItem("paxoscope/1/run/small"))
  await waitForText(page, "Everything is saved now.")
  await page.reload()
  await waitForText(page, "this caption makes")
})

test("a run that isn't saved reopens in its last stored version after another tab has stored something", async () => {
  const [page, other] = await tabThatLacksLittleRoom()
  await other.goto(`${site.url}#roles/2`)
  await waitForText(other, "2 of")
  await page.waitForFunction(() => localStorage.getItem("paxoscope/1/progress/roles"))
  await page.waitForTimeout(300)
  await page.reload()
  await waitForText(page, /A[01] crashes/)
})

test("two tabs that continue one run without room both store it when a third tab makes room", async () => {
  const first = await open("#sandbox", { ...DESKTOP, reducedMotion: "reduce" })
  await press(first, "c", "A", "0")
  const second = await openBeside(first, "")
  await waitForText(second, "Saved runs")
  await press(second, "2")
  await waitForText(second, "A0 crashes")
  const third = await openBeside(first, "other")
  await third.evaluate(() => localStorage.setItem("paxoscope/1/run/large", "deflate,".padEnd(3_000_000, "x")))
  const tabs = [[first, "1"], [second, "2"]]
  for (const [page, acceptor] of tabs) {
    await page.waitForFunction(() => localStorage.getItem("paxoscope/1/run/large"))
    await press(page, "c", "A", acceptor)
    await waitForText(page, "not saved")
  }
  await third.evaluate(() => localStorage.removeItem("paxoscope/1/run/large"))
  for (const [page] of tabs) await waitForText(page, "Everything is saved now.")
  for (const [page, acceptor] of tabs) {
    await page.reload()
    await waitForText(page, `A${acceptor} crashes`)
  }
})

test("a run that another tab continues and then deletes is marked as not saved until its next change", async () => {
  const page = await open("#sandbox")
  await press(page, "c", "A", "0")
  const other = await openBeside(page, "")
  await waitForText(other, "Saved runs")
  await press(other, "2", "c", "A", "2")
  await page.waitForTimeout(300)
  assert.doesNotMatch(await gridText(page), /not saved/)
  await press(other, "q", "5", "Delete", "y")
  await waitForText(page, "not saved")
  await press(page, "c", "A", "1")
  assert.doesNotMatch(await gridText(page), /not saved/)
  await page.reload()
  await waitForText(page, "A1 crashes")
})

test("an answer that is not saved is kept if another tab saves the lesson", async () => {
  const page = await open("#roles/6")
  const other = await openBeside(page, "#roles/2")
  await waitForText(other, "2 of")
  await page.evaluate(fillStorage, 40)
  await press(page, "1")
  await waitForText(page, "not saved")
  await press(other, ">")
  await page.waitForFunction(() => localStorage.getItem("paxoscope/1/progress/roles").includes("page_number: 3"))
  await page.waitForTimeout(300)
  assert.match(await gridText(page), /not saved/)
  await page.evaluate(() => localStorage.removeItem("filler"))
  await press(page, "End")
  await page.reload()
  await waitForText(page, /Page 6, \w+ on the first try/)
})

test("a run that another tab deletes is marked as not saved until its next change", async () => {
  const page = await open("#sandbox")
  await press(page, "c", "A", "0")
  const other = await openBeside(page, "")
  await waitForText(other, "Saved runs")
  await press(other, "5", "Delete", "y")
  await waitForText(page, "not saved")
  assert.deepEqual(await storedRuns(page), [])
  await press(page, "c", "A", "1")
  assert.doesNotMatch(await gridText(page), /not saved/)
  await page.reload()
  await waitForText(page, "A1 crashes")
})

test("a lesson whose file doesn't fit in the storage is marked as not saved", async () => {
  const page = await open("")
  await page.evaluate(fillStorage, 15_000)
  await dropLesson(page, readFileSync(new URL("../../lessons/slides.ron", import.meta.url), "utf8"), "1 of 39")
  await press(page, "Space")
  assert.match(await gridText(page), /not saved/)
})
