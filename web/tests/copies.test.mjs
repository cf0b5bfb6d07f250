// Tests that work survives when another page of the site clears local storage, in Chromium. Run it
// through web/test-browser.sh.
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { test } from "node:test"
import { pathToFileURL } from "node:url"
import { dropLesson, gridText, open, openBeside, press, site, waitForText } from "./chromium.mjs"
import { LESSON, PAGE_FILE } from "./common.mjs"

const PROGRESS = "paxoscope/1/progress/roles"
const frozen = name => JSON.parse(readFileSync(new URL(`../../tests/format_1/${name}`, import.meta.url)))
const OLDER_STORAGE = frozen("4d115ab0/page-storage.json")
const OLDER_COPIES = frozen("432653d4/page-copies.json")

const logOut = page => openBeside(page, "logout")
const storedEntries = page => page.evaluate(() =>
  Object.fromEntries(Object.entries(localStorage).filter(([key]) => key.startsWith("paxoscope/1/"))))

// Opens `fragment` in another tab, and waits until the app has started.
async function visit(page, fragment, prepare) {
  const other = await openBeside(page, fragment, prepare)
  await other.locator("#bar").waitFor()
  return other
}

// Answers the question on page `number` of the lesson "roles".
async function answer(page, number) {
  await page.goto(`${site.url}#roles/${number}`)
  await waitForText(page, `${number} of`)
  await press(page, "1")
}

// If the lesson asks whose the work is, as it does after a logout, says that it is the user's.
async function claimWork(page) {
  if ((await gridText(page)).includes("Is this your work?")) await press(page, "y")
}

// Returns the numbers of the pages that count as answered in a new tab.
async function answeredPages(page) {
  const other = await visit(page, "#roles")
  await claimWork(other)
  await press(other, "End")
  const matches = (await gridText(other)).matchAll(/Page (\d+), \w+ on the first try/g)
  await other.close()
  return [...matches].map(([, number]) => Number(number))
}

// Waits until `page` has been told what other tabs have stored, and has made its copies.
const waitForCopies = page => page.evaluate(async () => {
  await new Promise(resolve => setTimeout(resolve, 300))
  for (const { name } of await indexedDB.databases()) {
    const database = await new Promise(resolve => { indexedDB.open(name).onsuccess = event => resolve(event.target.result) })
    await new Promise(resolve => { database.transaction(database.objectStoreNames).oncomplete = resolve })
  }
})

// Returns a closed tab in which page 6 was answered.
async function closedAfterAnswer() {
  const page = await open("")
  await answer(page, 6)
  await page.close()
  return page
}

test("an answer survives a logout if its tab was closed right after the answer", async () => {
  const page = await closedAfterAnswer()
  for (let count = 0; count < 2; count++) {
    await logOut(page)
    assert.deepEqual(await answeredPages(page), [6])
  }
})

test("an open tab puts everything back after a logout, and continues its run", async () => {
  const page = await open("")
  await dropLesson(page, LESSON)
  await answer(page, 6)
  await press(page, "q", "2", "c", "A", "1")
  const before = await storedEntries(page)
  await logOut(page)
  await waitForCopies(page)
  assert.deepEqual(await storedEntries(page), before)
  assert.doesNotMatch(await gridText(page), /not saved/)
  await press(page, "c", "A", "2")
  assert.deepEqual(Object.keys(await storedEntries(page)).sort(), Object.keys(before).sort())
})

test("erased answers and deleted runs stay gone after a logout", async () => {
  const page = await open("#sandbox")
  await press(page, "c", "A", "1")
  await answer(page, 6)
  await logOut(page)
  await waitForCopies(page)
  await claimWork(page)
  await press(page, "End", "z", "y", "q", "5", "Delete", "y")
  const before = await storedEntries(page)
  assert.deepEqual(Object.keys(before).sort(), ["paxoscope/1/latest-progress", PROGRESS])
  await page.close()
  await logOut(page)
  assert.deepEqual(await storedEntries(await visit(page, "")), before)
  assert.deepEqual(await answeredPages(page), [])
})

test("what an older page has stored is protected after one visit", async () => {
  const older = await open("")
  await older.goto(`${site.url}other`)
  await older.evaluate(entries => Object.assign(localStorage, entries), OLDER_STORAGE)
  const page = await visit(older, "")
  await waitForCopies(page)
  const before = await storedEntries(page)
  assert.deepEqual(Object.keys(before).sort(), Object.keys(OLDER_STORAGE).sort())
  await page.close()
  await logOut(page)
  assert.deepEqual(await storedEntries(await visit(page, "")), before)
})

test("the copies that an earlier release has made are put back", async () => {
  const page = await open("")
  await page.goto(`${site.url}other`)
  await page.evaluate(async ({ database, version, store, keyPath, records }) => {
    localStorage.clear()
    await new Promise(resolve => { indexedDB.deleteDatabase(database).onsuccess = resolve })
    const request = indexedDB.open(database, version)
    request.onupgradeneeded = () => {
      const copies = request.result.createObjectStore(store, { keyPath })
      for (const record of records) copies.put(record)
    }
    await new Promise(resolve => { request.onsuccess = resolve })
    request.result.close()
  }, OLDER_COPIES)
  const home = await visit(page, "")
  const expected = OLDER_COPIES.records.map(({ key, text }) => [`paxoscope/1/${key}`, text])
  assert.deepEqual(await storedEntries(home), Object.fromEntries(expected))
  await press(home, "2")
  await waitForText(home, "A1 crashes")
  assert.deepEqual(await answeredPages(page), [6])
})

test("two tabs share their answers after a logout", async () => {
  const first = await open("#roles/6")
  const second = await visit(first, "#roles/8")
  await logOut(first)
  await press(first, "1")
  await waitForCopies(second)
  await press(second, "1")
  await waitForCopies(first)
  await Promise.all([first.close(), second.close()])
  await logOut(first)
  assert.deepEqual(await answeredPages(first), [6, 8])
})

test("going Back after a logout erases nothing", async () => {
  const page = await open("#roles/2")
  await page.goto(`${site.url}other`)
  await answer(page, 6)
  await page.goto(`${site.url}logout`)
  await page.evaluate(() => history.go(-3))
  await waitForText(page, "Is this your work?")
  await press(page, "y", "PageDown")
  assert.deepEqual(await answeredPages(page), [6])
})

// Each of these runs in the browser.
const BROKEN_DATABASES = {
  "is missing": () => { delete window.indexedDB },
  "throws": () => { IDBFactory.prototype.open = () => { throw new DOMException("", "SecurityError") } },
  "hangs": () => { IDBFactory.prototype.open = () => new EventTarget() },
}

for (const [fault, prepare] of Object.entries(BROKEN_DATABASES)) {
  test(`if IndexedDB ${fault}, the page saves, and says so when a logout has removed the work`, async () => {
    const blank = await open("")
    await blank.close()
    const page = await visit(blank, "#roles/6", prepare)
    await press(page, "1")
    assert.match((await storedEntries(page))[PROGRESS], /Picked/)
    await logOut(page)
    await waitForText(page, "not saved")
    await press(page, "y", "End")
    assert.doesNotMatch(await gridText(page), /not saved/)
    assert.deepEqual(await answeredPages(page), [6])
  })
}

test("the page starts from a file and in a sandboxed iframe", async () => {
  const page = await open(`${pathToFileURL(PAGE_FILE)}#roles/6`)
  await waitForText(page, "6 of")
  await page.goto(`${site.url}other`)
  await page.setContent('<iframe src="/#roles/6" sandbox="allow-scripts" width="900" height="620"></iframe>')
  await waitForText(page.frameLocator("iframe"), "not saved")
})

// Each of these runs in the browser.
const FAILED_RESTORES = {
  ...BROKEN_DATABASES,
  "can't be read": () => { IDBObjectStore.prototype.getAll = () => { throw new DOMException("", "UnknownError") } },
  "has an entry that can't be put back": () => {
    const { setItem } = Storage.prototype
    Storage.prototype.setItem = function (key, text) {
      if (text.includes("Who knows?\": Picked")) throw new DOMException("", "QuotaExceededError")
      setItem.call(this, key, text)
    }
  },
}

for (const [fault, prepare] of Object.entries(FAILED_RESTORES)) {
  test(`if IndexedDB ${fault} after a logout, the next visit has the earlier and the later answer`, async () => {
    const page = await closedAfterAnswer()
    await logOut(page)
    const unlucky = await visit(page, "#roles/8", prepare)
    await press(unlucky, "1")
    await unlucky.close()
    assert.deepEqual(await answeredPages(page), [6, 8])
  })
}

test("the copies of two logins are merged if the second login couldn't read the first", async () => {
  const page = await closedAfterAnswer()
  await logOut(page)
  const unlucky = await visit(page, "#roles/8", FAILED_RESTORES["can't be read"])
  await press(unlucky, "1")
  await unlucky.close()
  await logOut(page)
  assert.deepEqual(await answeredPages(page), [6, 8])
})

test("copies that come after the page has started are merged", async () => {
  const page = await closedAfterAnswer()
  await logOut(page)
  const slow = await visit(page, "#roles/8", () => {
    const open = indexedDB.open.bind(indexedDB)
    indexedDB.open = (...args) => {
      const request = {}
      window.finishOpening = () => {
        open(...args).onsuccess = event => Object.assign(request, { result: event.target.result }).onsuccess(event)
      }
      return request
    }
  })
  await press(slow, "1", "End")
  await slow.evaluate(() => finishOpening())
  // The copies may be another student's, although this student has begun with a blank lesson.
  await waitForText(slow, "Is this your work? 2 of")
  await press(slow, "y")
  await waitForText(slow, /Page 6, \w+ on the first try.*Page 8, \w+ on the first try/)
})

// Each of these runs in the browser. It returns `false` if its request is blocked.
const DATABASE_CHANGES = {
  deletes: () => new Promise(resolve =>
    Object.assign(indexedDB.deleteDatabase("paxoscope"), { onsuccess: () => resolve(true), onblocked: () => resolve(false) })),
  upgrades: () => new Promise(resolve =>
    Object.assign(indexedDB.open("paxoscope", 2), { onsuccess: () => resolve(true), onblocked: () => resolve(false) })),
}

for (const [change, request] of Object.entries(DATABASE_CHANGES)) {
  test(`answers survive a logout after another page ${change} the database of an open tab`, async () => {
    const page = await open("")
    const isGranted = await (await openBeside(page, "other")).evaluate(request)
    const later = await visit(page, "#roles/6")
    await press(later, "1")
    await later.waitForTimeout(300)
    await later.close()
    await page.close()
    await logOut(page)
    assert.deepEqual([isGranted, await answeredPages(page)], [true, [6]])
  })
}

test("an answer survives a logout after another page has deleted the database of its idle tab", async () => {
  const page = await open("#roles/6")
  await press(page, "1")
  await (await openBeside(page, "other")).evaluate(DATABASE_CHANGES.deletes)
  await waitForCopies(page)
  await page.close()
  await logOut(page)
  assert.deepEqual(await answeredPages(page), [6])
})

for (const [name, count] of Object.entries({ "its copy is aborted": 1, "the disk stays full": Infinity })) {
  test(`an answer in an open tab survives a logout if ${name}`, async () => {
    const page = await open("#roles/6")
    await waitForCopies(page)
    await page.evaluate(count => {
      const { commit, abort } = IDBTransaction.prototype
      window.attempts = 0
      IDBTransaction.prototype.commit = function () { (window.attempts++ < count ? abort : commit).call(this) }
    }, count)
    await press(page, "1")
    await waitForCopies(page)
    await logOut(page)
    await waitForCopies(page)
    assert(await page.evaluate(() => window.attempts) < 15, "the tab keeps trying to write")
    assert.deepEqual(await answeredPages(page), [6])
  })
}

test("an answer survives if another page removes the keys one by one while its tab is open", async () => {
  const page = await open("#roles/6")
  await press(page, "1")
  const other = await openBeside(page, "other")
  await other.evaluate(async () => {
    // The id of the generation goes last, so the open tab can't tell that a clearing has begun.
    for (const key of Object.keys(localStorage).sort()) {
      localStorage.removeItem(key)
      await new Promise(resolve => setTimeout(resolve, 100))
    }
  })
  assert.deepEqual(await answeredPages(page), [6])
})

test("a tab that is waiting for the copies doesn't overwrite another tab's answer", async () => {
  const blank = await open("")
  await blank.close()
  const [first, second] = [await visit(blank, "#roles/6", BROKEN_DATABASES.hangs), await visit(blank, "#roles/8", BROKEN_DATABASES.hangs)]
  await logOut(blank)
  await press(first, "1")
  await second.waitForFunction(key => localStorage.getItem(key)?.includes("Picked"), PROGRESS)
  await press(second, "1")
  assert.deepEqual(await answeredPages(blank), [6, 8])
})

test("a run stays gone after a logout, even if its removal has missed the database", async () => {
  const page = await open("#sandbox")
  await press(page, "c", "A", "1", "q")
  await waitForCopies(page)
  await page.goto(`${site.url}other`)
  await page.evaluate(() => localStorage.removeItem(Object.keys(localStorage).find(key => key.includes("/run/"))))
  const next = await visit(page, "")
  await waitForCopies(next)
  await next.close()
  await logOut(page)
  assert.deepEqual(await storedEntries(await visit(page, "")), {})
})
