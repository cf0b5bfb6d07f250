// Tests that stored work survives a reload. Each browser has its own limits on local storage, so
// both the Chromium and the Firefox tests run these tests.
import assert from "node:assert/strict"
import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { test } from "node:test"
import { inflateRawSync } from "node:zlib"

const RUN_PREFIX = "paxoscope/1/run/"
const FIRST_RELEASE_STORAGE = JSON.parse(readFileSync(new URL("../../tests/format_1/page-storage.json", import.meta.url)))

let fullRun

// Returns the text of a timed run that is close to the limit on its steps.
export function fullTimedRun() {
  if (fullRun) return fullRun
  const folder = mkdtempSync(join(tmpdir(), "paxoscope-"))
  const file = join(folder, "run.ron")
  execFileSync(process.env.PAXOSCOPE, ["simulate", "--seconds", "98", "--timeout-ms", "100", "--save", file], { stdio: "ignore" })
  fullRun = readFileSync(file, "utf8")
  rmSync(folder, { recursive: true })
  assert(savedStep(fullRun) > 24_000)
  return fullRun
}

const savedStep = run => Number(run.match(/at: \(\s*run: \d+,\s*step: (\d+)/)[1])
const actionsOf = run => run.slice(run.indexOf("\n    actions: ["))

// Returns the key and the text of each run in `storage`, a copy of the page's local storage.
export function runsIn(storage) {
  const inflate = encoded => inflateRawSync(Buffer.from(encoded, "base64url")).toString()
  const plainText = entry => entry.startsWith("deflate,") ? inflate(entry.slice("deflate,".length)) : entry
  const runs = Object.entries(storage).filter(([key]) => key.startsWith(RUN_PREFIX))
  return runs.map(([key, entry]) => [key, plainText(entry)]).sort()
}

// Runs in the browser. Opens `text` as if it were a file that is dropped on the page.
export function dropFile(text) {
  const event = new Event("drop", { bubbles: true })
  event.dataTransfer = { files: [new File([text], "run.ron")] }
  document.body.dispatchEvent(event)
}

// Runs in the browser. Stores `entries`, and then as many copies of the plain `run` as fit. The
// last copy is padded with spaces until the storage is full.
function storeAndFillUp({ entries, run }) {
  const store = (key, text) => {
    try {
      localStorage.setItem(key, text)
      return true
    } catch {}
  }
  for (const [key, text] of Object.entries(entries)) localStorage.setItem(key, text)
  if (!run) return
  let count = 0
  while (store(`paxoscope/1/run/${count}`, run)) count++
  for (let length = 1 << 21; length > 0; length >>= 1) {
    if (store("paxoscope/1/run/0", run + " ".repeat(length))) run += " ".repeat(length)
  }
}

// Declares the tests. `openTab` returns the home screen in a browser whose storage is empty, as an
// object with the methods `goTo(fragment)`, `reload()`, `type(text)`, `pressEnd()`,
// `evaluate(function, argument)` and `waitForText(text)`.
export function testReloads(browserName, openTab) {
  const storageOf = tab => tab.evaluate(() => Object.fromEntries(Object.entries(localStorage)))

  async function assertRunReopens(tab, [key, run]) {
    await tab.evaluate(openWork => history.replaceState({ openWork }, ""), key.replace("paxoscope/1/", ""))
    await tab.reload()
    await tab.waitForText(`step ${savedStep(run)}`)
  }

  async function assertAnswerSurvives(tab) {
    await tab.goTo("#preemption/6")
    await tab.waitForText("6 of")
    await tab.type("1")
    await tab.waitForText("Wrong.")
    assert.doesNotMatch(await tab.evaluate(() => document.getElementById("grid").textContent), /not saved/)
    await tab.reload()
    await tab.waitForText("6 of")
    await tab.pressEnd()
    await tab.waitForText("Page 6, wrong on the first try")
  }

  // The first visit to each lesson asks whose the work is.
  async function assertFirstReleaseProgressOpens(tab, { isFirstVisit } = { isFirstVisit: true }) {
    await tab.goTo("#slides")
    await tab.waitForText("32 of 39")
    for (const [fragment, outcomes] of [
      ["#roles", ["solved with hints: Elect L0", "(answered: A2, which cast the second vote)"]],
      ["#week5", ["right on the first try: Right", "(answered: All of them)", "without help: Alone", "not solved: Mistake"]],
    ]) {
      await tab.goTo(fragment)
      if (isFirstVisit) {
        await tab.waitForText("Is this your work?")
        await tab.type("y")
      }
      await tab.pressEnd()
      for (const outcome of outcomes) await tab.waitForText(outcome)
    }
  }

  test(`${browserName}: ten full timed runs and an answer survive a reload`, async () => {
    const tab = await openTab()
    for (let count = 1; count <= 10; count++) {
      await tab.goTo("#slides/1")
      await tab.waitForText("1 of 39")
      await tab.evaluate(dropFile, fullTimedRun())
      await tab.waitForText(`step ${savedStep(fullTimedRun())}`)
    }
    await assertAnswerSurvives(tab)
    const runs = runsIn(await storageOf(tab))
    assert.equal(runs.filter(([, run]) => actionsOf(run) === actionsOf(fullTimedRun())).length, 10)
    await assertRunReopens(tab, runs[9])
  })

  test(`${browserName}: everything that the first release stored survives reloads`, async () => {
    const tab = await openTab()
    await tab.evaluate(storeAndFillUp, { entries: FIRST_RELEASE_STORAGE })
    for (const run of runsIn(FIRST_RELEASE_STORAGE)) await assertRunReopens(tab, run)
    await assertFirstReleaseProgressOpens(tab)
    await tab.reload()
    await assertFirstReleaseProgressOpens(tab, { isFirstVisit: false })
    assert.deepEqual(runsIn(await storageOf(tab)), runsIn(FIRST_RELEASE_STORAGE))
  })

  test(`${browserName}: a storage that is full of plain runs stays whole, and has room again`, async () => {
    const tab = await openTab()
    await tab.evaluate(storeAndFillUp, { entries: FIRST_RELEASE_STORAGE, run: fullTimedRun() })
    const runs = runsIn(await storageOf(tab))
    assert(runs.reduce((total, [, run]) => total + run.length, 0) > 5_000_000)
    await tab.reload()
    await assertAnswerSurvives(tab)
    await assertFirstReleaseProgressOpens(tab)
    assert(JSON.stringify(runsIn(await storageOf(tab))) === JSON.stringify(runs), "a run has changed")
    await assertRunReopens(tab, runs[1])
    await tab.goTo("#sandbox")
    await tab.type("cA1")
    await tab.reload()
    await tab.waitForText("A1 crashes")
  })
}
