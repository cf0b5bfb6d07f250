// Announces changes to a screen reader, and keeps the keyboard focus in a useful place.

// The first announcement is delayed, because a screen reader misses announcements while it is still
// processing a new page.
const FIRST_ANNOUNCEMENT_DELAY_MS = 1500
// How long the live region stays empty between two announcements, so that a screen reader notices
// that the previous text is gone. Otherwise a browser reports only the characters that differ.
const ANNOUNCEMENT_DELAY_MS = 120

let unspokenLines = []
let announcementTimer, lastAnnouncement

// Rewrites `line` so that it sounds right when spoken. A screen reader pauses only at punctuation,
// so the line must end in a punctuation mark. A screen reader also reads out the names of angle
// brackets, and skips square brackets.
function forSpeech(line) {
  const text = line.trim().replace(/⟨/g, "(").replace(/⟩/g, ")").replace(/\[\]/g, "empty list")
  return /[.?!:]["”]?$/.test(text) ? text : `${text}.`
}

function speak({ announcement, description }) {
  const paragraph = line => Object.assign(document.createElement("p"), { textContent: forSpeech(line) }).outerHTML
  // Update the description after a delay, so that the focus has time to leave it. If the line that
  // the screen reader Orca read last is replaced before then, Orca switches to browse mode.
  setTimeout(() => updateChildren(ui.lines, description.map(paragraph)), ANNOUNCEMENT_DELAY_MS)
  if (announcement.length > 0) announceSoon(...announcement)
}

function announceSoon(...lines) {
  unspokenLines.push(...lines)
  ui.announcement.textContent = ""
  announcementTimer ??= setTimeout(announce, ANNOUNCEMENT_DELAY_MS)
}

function announce() {
  announcementTimer = undefined
  // In an iframe, wait until this page gets the focus, so as not to interrupt the reading of the
  // course's page.
  if (top !== self && !document.hasFocus() || unspokenLines.length === 0) return
  const text = unspokenLines.map(forSpeech).join(" ")
  // Append a no-break space to a repeated text, as when a key is refused twice. Orca ignores an
  // announcement that equals the previous one.
  lastAnnouncement = text === lastAnnouncement ? `${text}\u00a0` : text
  ui.announcement.textContent = lastAnnouncement
  unspokenLines = []
}

// If a redraw has replaced or hidden the button `focused`, moves the focus to the equivalent button
// in the toolbar. If there is no such button, moves the focus to the app.
function restoreFocus(focused) {
  if (!focused?.matches("button") || focused.offsetParent || document.activeElement === ui.input) return
  const isSuccessor = focused.matches(".primary")
    ? button => button.matches(".primary")
    : button => button.dataset.key && button.dataset.key === focused.dataset.key
  const successor = [...ui.toolbar.querySelectorAll("button")].find(isSuccessor) ?? ui.canvas
  successor.focus({ preventScroll: true })
}
