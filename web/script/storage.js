// Keeps the app's entries in local storage, and tells the app what other tabs have stored.

const STORAGE_PREFIX = "paxoscope/1/"
const RUN_PREFIX = "run/"
// The runs may take this much of the roughly five million characters that a browser stores. The
// rest is reserved for lessons and the student's answers.
const MAX_CHARACTERS_OF_RUNS = 3_000_000

let hasSaveError = false
// The pending writes to local storage, by key. A write that fails stays here, and is retried.
const unwritten = {}

// Returns the result of `action`, or undefined if it throws. The storage and history APIs throw if
// the browser blocks them, as it may in an iframe on a course's website.
function unlessBlocked(action) {
  try {
    return action()
  } catch {
    return undefined
  }
}

function storedKeys() {
  const keys = unlessBlocked(() => Object.keys(localStorage)) ?? []
  return keys.filter(key => key.startsWith(STORAGE_PREFIX)).map(key => key.slice(STORAGE_PREFIX.length))
}

const storedLength = key => unlessBlocked(() => localStorage.getItem(STORAGE_PREFIX + key)?.length) ?? 0

function readEntries(keys) {
  const entries = keys.map(key => [key, unlessBlocked(() => localStorage.getItem(STORAGE_PREFIX + key))])
  return Object.fromEntries(entries.filter(([, text]) => text))
}

// Tells the app that another tab has written or removed an entry.
function onStorage({ key, newValue }) {
  if (!key?.startsWith(STORAGE_PREFIX)) return
  const name = key.slice(STORAGE_PREFIX.length)
  // Discard this tab's pending write of the entry, because a retry would undo the other tab's
  // change.
  delete unwritten[name]
  send({ stored: { [name]: newValue ?? "" } })
  flushUnwritten()
}

function onHide() {
  send("hide")
  flushUnwritten()
}

// Returns whether writing the entry would grow the runs beyond their limit. The runs are measured
// in the storage itself, because other tabs write there too.
function exceedsLimitOfRuns(key, text) {
  const growth = text.length - storedLength(key)
  if (!key.startsWith(RUN_PREFIX) || growth <= 0) return false
  const runs = storedKeys().filter(other => other.startsWith(RUN_PREFIX))
  return runs.reduce((total, run) => total + storedLength(run), growth) > MAX_CHARACTERS_OF_RUNS
}

// Stores the entry, or removes it if `text` is empty. Returns whether that worked.
function writeEntry(key, text) {
  return unlessBlocked(() => {
    if (text) localStorage.setItem(STORAGE_PREFIX + key, text)
    else localStorage.removeItem(STORAGE_PREFIX + key)
    return true
  })
}

function save(writes) {
  if (Object.keys(writes).length === 0) return
  Object.assign(unwritten, writes)
  flushUnwritten()
}

// Tries the pending writes, and tells the app which of them have failed.
function flushUnwritten() {
  // Begin with the writes that free space, and then write the shortest entries first. A long run
  // then can't take the space that a student's answer needs.
  const rank = ([key, text]) => text.length < storedLength(key) ? 0 : text.length
  let reason = null
  for (const [key, text] of Object.entries(unwritten).sort((first, second) => rank(first) - rank(second))) {
    if (exceedsLimitOfRuns(key, text)) reason ??= "there is no room for runs until you delete one"
    else if (writeEntry(key, text)) delete unwritten[key]
    else reason = "the browser's storage is full or blocked"
  }
  const keys = Object.keys(unwritten)
  if (keys.length === 0 && !hasSaveError) return
  hasSaveError = keys.length > 0
  queueMicrotask(() => send({ unwritten: { keys, reason } }))
}
