// Keeps the app's entries in local storage, and tells the app what other tabs have stored.

const STORAGE_PREFIX = "paxoscope/1/"
const RUN_PREFIX = "run/"
const PROGRESS_PREFIX = "progress/"
const BACKUP_PREFIX = "unreadable/"
// The runs may take this much of the roughly five million characters that a browser stores. The
// rest is reserved for lessons and the student's answers.
const MAX_CHARACTERS_OF_RUNS = 3_000_000

let hasSaveError = false
// The pending writes to local storage, by key. A write that fails stays here, and is retried.
const unwritten = {}
// The text of each entry as this tab has last read or written it, by key.
const knownEntries = new Map()

// Returns the result of `action`, or undefined if it throws. The storage and history APIs throw if
// the browser blocks them, as it may in an iframe on a course's website.
function unlessBlocked(action) {
  try {
    return action()
  } catch {
    return undefined
  }
}

// Returns the app's own keys among the `keys` of local storage, without their prefix.
const ownKeys = keys => keys.filter(key => key?.startsWith(STORAGE_PREFIX)).map(key => key.slice(STORAGE_PREFIX.length))
const storedKeys = () => ownKeys(unlessBlocked(() => Object.keys(localStorage)) ?? [])
const storedText = key => unlessBlocked(() => localStorage.getItem(STORAGE_PREFIX + key)) ?? ""
const storedLength = key => storedText(key).length

// Returns the entries with `keys` that have changed since this tab last read or wrote them. An entry
// that has been removed is an empty string.
function readChanges(keys = [...storedKeys(), ...knownEntries.keys()]) {
  const entries = keys.map(key => [key, storedText(key)])
  const changes = entries.filter(([key, text]) => text !== (knownEntries.get(key) ?? ""))
  for (const [key, text] of changes) knownEntries.set(key, text)
  return Object.fromEntries(changes)
}

// Tells the app what other tabs have written or removed, among `keys` or else in all entries.
// Returns the keys of those entries.
function passOnChanges(keys) {
  const stored = readChanges(keys)
  const changedKeys = Object.keys(stored)
  if (changedKeys.length === 0) return []
  // Discard this tab's pending writes of those entries, because a retry would undo the changes. The
  // app responds with other writes that keep its unsaved work.
  for (const key of changedKeys) delete unwritten[key]
  send({ stored })
  flushUnwritten()
  return changedKeys
}

// Brings the app and the copies up to date with the whole storage, and has the app merge any backups.
async function catchUp() {
  send({ claims: readClaims() })
  // Pass on the existing entries at once, or the next key could overwrite them. A missing entry has
  // to wait, because its copy may be about to come back.
  updateCopies(passOnChanges(storedKeys()))
  await restoreCopies()
  passOnChanges()
  send("mergeBackups")
}

// Passes on another tab's change. As in `catchUp`, a removal waits for the copies.
async function onStorage({ key }) {
  const keys = ownKeys([key])
  passOnChanges(keys.filter(storedText))
  const hasReadCopies = await restoreCopies()
  // The key is null if the storage has been cleared. If the copies can't be read either, tell the app
  // that every entry has been removed.
  passOnChanges(key === null && !hasReadCopies ? undefined : keys)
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
function storeText(key, text) {
  return unlessBlocked(() => {
    // WebKit counts two bytes for each character of a string that comes from JSON.parse. After a
    // round trip through UTF-8, it counts one byte if the string is ASCII.
    const compact = new TextDecoder("utf-8", { ignoreBOM: true }).decode(new TextEncoder().encode(text))
    if (text) localStorage.setItem(STORAGE_PREFIX + key, compact)
    else localStorage.removeItem(STORAGE_PREFIX + key)
    return true
  }) ?? false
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
  const writtenKeys = []
  let reason = null
  for (const [key, text] of Object.entries(unwritten).sort((first, second) => rank(first) - rank(second))) {
    if (exceedsLimitOfRuns(key, text)) reason ??= "there is no room for runs until you delete one"
    else if (storeText(key, text)) writtenKeys.push(key)
    else reason = "the browser's storage is full or blocked"
  }
  for (const key of writtenKeys) {
    knownEntries.set(key, unwritten[key])
    delete unwritten[key]
  }
  updateCopies(writtenKeys)
  const keys = Object.keys(unwritten)
  if (keys.length === 0 && !hasSaveError) return
  hasSaveError = keys.length > 0
  queueMicrotask(() => send({ unwritten: { keys, reason } }))
}
