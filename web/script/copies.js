// Keeps a copy of each of the app's entries in IndexedDB, and puts the copies back after another
// page of the same site has cleared local storage. Moodle does that at each login and logout.
//
// A *generation* lasts from one clearing of local storage to the next. Local storage holds the id of
// the current generation, so clearing it starts a new one. Each copy belongs to the generation in
// which it was made:
//
// - The copies of the current generation are updated whenever an entry is written or removed.
// - The copy of an earlier generation is never changed. It is removed once it has been put back.
//
// An entry that is merely missing doesn't count as removed, because a tab may be about to put it
// back.

const GENERATION_KEY = "paxoscope/generation"
const DATABASE_NAME = "paxoscope"
const STORE_NAME = "copies"
// How long the app waits for the copies. If they come later, they are merged with the newer work.
const MAX_WAIT_FOR_COPIES_MS = 1000

let database
let generationAtLoad // This is null if local storage had no id when the page was loaded.
// The generation for which this tab has last synchronized the copies. It is undefined after a
// failure, so that the tab tries again.
let synchronizedGeneration
// The generation in which a transaction was last aborted, unless the copies have been synchronized
// since.
let generationOfAbort
// The copies that this tab has put back. If their removal is aborted, they must not be put back
// again, because each merge would cause another write, another abort and another merge.
const restoredIds = new Set()
let restoring // The promise that `restoreCopies` returns.

// Returns the id of the current generation. If the storage has no room for an id, returns the tab's
// own id. Later, copies with that id count as an earlier generation, so they are never lost.
function currentGeneration() {
  return unlessBlocked(() => {
    if (!localStorage.getItem(GENERATION_KEY)) localStorage.setItem(GENERATION_KEY, newId())
    return localStorage.getItem(GENERATION_KEY)
  }) ?? TAB_ID
}

// Synchronizes the copies, unless this tab has already done so in the current generation. Returns a
// promise that resolves to true once that is done, or to false if it fails or takes too long.
function restoreCopies() {
  const generation = currentGeneration()
  if (generation === synchronizedGeneration) return restoring
  if (generationOfAbort && generationOfAbort !== generation) putBackKnownEntries()
  synchronizedGeneration = generation
  restoring = new Promise(resolve => {
    setTimeout(resolve, MAX_WAIT_FOR_COPIES_MS, false)
    synchronizeCopies().then(() => resolve(true), () => {
      synchronizedGeneration = undefined
      resolve(false)
    })
  })
  return restoring
}

// Puts back the copies of earlier generations, and brings those of the current generation up to
// date. It uses one transaction, so that two tabs can't both put back the same copy.
async function synchronizeCopies() {
  database ??= await openDatabase()
  const store = openStore()
  const copies = await resultOf(store.getAll())
  const generation = currentGeneration()
  const isCurrent = copy => copy.generation === generation
  // Begin with the latest generation, so that an entry with several copies gets the newest one.
  const earlier = copies.filter(copy => !isCurrent(copy)).sort((first, second) => parseInt(second.generation) - parseInt(first.generation))
  const idOf = copy => `${generation}/${copy.generation}/${copy.key}`
  const restored = earlier.filter(copy => !restoredIds.has(idOf(copy)) && putBack(copy))
  for (const copy of restored) restoredIds.add(idOf(copy))
  const copiedTexts = new Map(copies.filter(isCurrent).map(({ key, text }) => [key, text]))
  // If the generation is older than this tab, remove the copies of missing entries. That repairs a
  // removal that has missed the database, for example because its transaction was aborted.
  const possiblyRemoved = generation === generationAtLoad ? copiedTexts.keys() : []
  for (const key of new Set([...storedKeys(), ...possiblyRemoved])) {
    if (storedText(key) !== copiedTexts.get(key)) copyEntry(store, generation, key)
  }
  // Keep the earlier copies if the storage has been cleared again in the meantime.
  if (currentGeneration() === generation) {
    for (const copy of earlier) if (restoredIds.has(idOf(copy))) store.delete([copy.generation, copy.key])
  }
  store.transaction.oncomplete = () => { generationOfAbort = undefined }
  store.transaction.commit()
  if (hasStarted && restored.length > 0) catchUp()
}

// Stores a copy in local storage, unless a newer version of its entry is already there. Returns
// false if the storage is full or blocked.
function putBack({ generation, key, text }) {
  const newerText = storedText(key)
  if (!newerText) return storeText(key, text)
  if (newerText === text || !key.startsWith(PROGRESS_PREFIX)) return true
  // The newer progress may lack this copy's answers. Store the copy as a backup, which the app
  // merges into that progress. See `merge_backups` in src/local_storage.rs.
  return storeText(`${BACKUP_PREFIX}${generation}/${key}`, text)
}

// Stores the entries as this tab knew them before a clearing, because their copies are out of date.
function putBackKnownEntries() {
  generationOfAbort = undefined
  for (const [key, text] of knownEntries) if (!storedText(key)) storeText(key, text)
}

// Updates the copies of the entries with `keys`, which have just been written or removed.
function updateCopies(keys) {
  restoreCopies()
  if (keys.length === 0) return
  unlessBlocked(() => {
    const store = openStore()
    store.transaction.addEventListener("abort", restoreCopies)
    for (const key of keys) copyEntry(store, synchronizedGeneration, key)
    // Commit now, because the browser aborts an open transaction when the tab is closed.
    store.transaction.commit()
  })
}

function copyEntry(store, generation, key) {
  const text = storedText(key)
  if (text) store.put({ generation, key, text })
  else store.delete([generation, key])
}

function keepCopies() {
  generationAtLoad = unlessBlocked(() => localStorage.getItem(GENERATION_KEY))
  restoreCopies()
}

async function openDatabase() {
  const request = indexedDB.open(DATABASE_NAME)
  request.onupgradeneeded = () => request.result.createObjectStore(STORE_NAME, { keyPath: ["generation", "key"] })
  const connection = await resultOf(request)
  // The browser closes the connection if the user deletes the site's data, for example.
  connection.onclose = () => { database = synchronizedGeneration = undefined }
  // Let another page delete or upgrade the database. Its request would otherwise wait for this tab,
  // and keep new tabs from opening the database. Afterward, make any missing copies again.
  connection.onversionchange = () => {
    connection.close()
    connection.onclose()
    restoreCopies()
  }
  return connection
}

function openStore() {
  const generation = currentGeneration()
  const transaction = database.transaction(STORE_NAME, "readwrite")
  // After an abort, as on a full disk, some copies are out of date.
  transaction.addEventListener("abort", () => {
    synchronizedGeneration = undefined
    generationOfAbort = generation
  })
  return transaction.objectStore(STORE_NAME)
}

function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result)
    request.onerror = reject
  })
}
