// Passes key presses to the app, except for those that the browser should handle.

const KEY_NAMES = {
  Enter: "enter", Escape: "esc", Tab: "tab", Backspace: "backspace", Delete: "delete",
  ArrowUp: "up", ArrowDown: "down", ArrowLeft: "left", ArrowRight: "right",
  Home: "home", End: "end", PageUp: "page-up", PageDown: "page-down",
}
// The keys that go to the app even while the text field has the focus.
const NON_EDITING_KEYS = ["enter", "esc", "up", "down"]
// The `keyCode` that a browser reports for a key that an input method has taken.
const INPUT_METHOD_KEY_CODE = 229

let canTabOut = false
let isTabForApp = false // Whether Tab is down, and the app has taken it.

// Returns the app's name for a key press, or undefined if the browser should handle the press.
function keyName(event) {
  const { key, ctrlKey, altKey, metaKey, shiftKey } = event
  const isCharacter = [...key].length === 1
  // Browsers report AltGr as the modifier AltGraph, as Ctrl+Alt on Windows, or as Option on a Mac.
  const isAltGr = event.getModifierState("AltGraph") || altKey && (ctrlKey || IS_APPLE_DEVICE)
  if (metaKey || (ctrlKey || altKey) && !(isAltGr && isCharacter)) return undefined
  if (key === "Tab" && shiftKey) return "shift-tab"
  return isCharacter ? key : KEY_NAMES[key]
}

function focusToolbar() {
  const first = [...ui.bar.querySelectorAll("button")].find(button => button.offsetParent && !button.disabled)
  first.focus()
  // Announce the button ourselves, because Orca says nothing when the focus leaves an application.
  announceSoon(`Toolbar, ${first.getAttribute("aria-label") ?? first.textContent}`)
}

// Returns whether `key` is an ↑ or ↓ that should scroll the text instead of going to the app. In
// the compact layout, as on a zoomed laptop, these keys scroll if the text has the focus or if
// there is nothing to select.
function isArrowForText(key, focused) {
  const hasNothingToSelect = ui.input.hidden && !main.querySelector(":not(.button-group) > [data-target]")
  return ["up", "down"].includes(key) && hasClass("compact") && (focused === ui.text || hasNothingToSelect)
}

function onKeyDown(event) {
  // Ignore a key that an input method has taken during a composition, such as the Enter that
  // confirms Chinese or Japanese text. `isComposing` alone isn't enough, because it is also true
  // for the Enter of an Android keyboard, which composes ordinary words. So we also check the
  // deprecated `keyCode`. That alone isn't enough either: some systems report 229 for every key.
  if (event.isComposing && event.keyCode === INPUT_METHOD_KEY_CODE) return
  const key = keyName(event)
  const isTab = event.key === "Tab"
  if (!key || ui.dialog.open) return
  // At the end of the text field, Delete has nothing to erase. It goes to the app, where it deletes
  // the selected saved run.
  const isDeleteAtEnd = key === "delete" && ui.input.selectionStart === ui.input.value.length
  if (event.target === ui.input && !NON_EDITING_KEYS.includes(key) && !isDeleteAtEnd) return
  if (event.target.closest("button") && (isTab || key === " " || key === "enter")) return
  // The app handles Tab itself, so keyboard users press Esc and then Shift-Tab to reach the
  // buttons. Esc and then Tab can't be used for this, because those keys close a panel and open it
  // again.
  const leavesApp = key === "shift-tab" && canTabOut
  canTabOut = key === "esc"
  isTabForApp = isTab
  if (leavesApp || !isTab && !canTabOut) document.body.classList.remove("tabbed-in")
  event.preventDefault()
  if (leavesApp) return focusToolbar()
  if (isArrowForText(key, event.target)) return scrollByPage(ui.text, key === "up" ? -1 : 1)
  // Move the focus back to the app. If it stayed in the description, a screen reader would return
  // to browse mode and stop passing keys to the page.
  if (event.target !== ui.input) focusApp()
  const closesOnlyMenu = key === "esc" && isMenuOpen()
  ui.more.setAttribute("aria-expanded", false)
  if (!closesOnlyMenu) send({ key })
}

// Detects that the user has tabbed into the app, so that page.css can show how to leave it. Such a
// Tab is pressed elsewhere, for example on a course's page, and only its release is seen here.
function onKeyUp({ key, target }) {
  if (key !== "Tab") return
  if (!isTabForApp) document.body.classList.toggle("tabbed-in", target === ui.canvas || target === ui.text)
  isTabForApp = false
}
