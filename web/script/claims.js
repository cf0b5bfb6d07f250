// Stores the *claims*, which say whose the work in a lesson is. See src/claims.rs.
//
// The keys lack STORAGE_PREFIX, so that they get no copies, and are gone once the site has cleared
// local storage.

const CLAIM_PREFIX = "paxoscope/claim/"

// The claims that this tab has failed to store, because the storage is full or blocked.
const unstoredClaims = new Set()

function storeClaim(code) {
  try {
    localStorage.setItem(CLAIM_PREFIX + code, "")
  } catch {
    unstoredClaims.add(code)
  }
}

function readClaims() {
  const keys = unlessBlocked(() => Object.keys(localStorage)) ?? []
  const stored = keys.filter(key => key.startsWith(CLAIM_PREFIX)).map(key => key.slice(CLAIM_PREFIX.length))
  return [...stored, ...unstoredClaims]
}

// Tells the app about the claims that another page has added or removed. The `key` is null if that
// page has cleared the storage.
function onClaimsChanged({ key }) {
  if (key === null) unstoredClaims.clear()
  if (key === null || key.startsWith(CLAIM_PREFIX)) send({ claims: readClaims() })
}
