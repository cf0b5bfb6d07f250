// Puts the module's screen into the page, and scrolls its parts.

// The height of the "scroll for more" hint, which covers the bottom of the text.
const SCROLL_HINT_PIXELS = 26
// Up to this much of a button or a line of text can be cut off without a scroll hint appearing.
const MAX_CUT_PIXELS = 8

let canvasPixels // The width and height that the grid may fill.
let cellSizeKey // What `cellSize` was computed for. It is computed again when this changes.
let cellSize
let clickAreas = []
let helpKeys = [], singleTapTargets = [] // See `Screen` in src/screen.rs.
let result = null // The text of the lesson's result, while that is on screen.
let scrollTarget // The paragraph to which the previous redraw has scrolled the text, if any.
let mousePosition // The latest pointer event, while a mouse is over the grid.
const shownHtml = new WeakMap()

function draw(screen, isAnimating) {
  const [columns, rows] = screen.size
  const isHome = screen.title === null
  result = screen.result
  drawButtons(isHome, screen.canShare)
  if (cellSizeKey !== `${screen.size},${isHome}` && columns > 0) {
    const maxHeight = hasClass("compact") ? Infinity : (canvasPixels.height - ui.about.offsetHeight) / rows
    cellSize = setCellSize(ui.canvas, Math.max(canvasPixels.width / columns, MIN_CELL_WIDTH), maxHeight)
  }
  cellSizeKey = `${screen.size},${isHome}`
  clickAreas = screen.areas
  helpKeys = screen.helpKeys
  singleTapTargets = screen.singleTapTargets
  document.body.classList.toggle("text-only", rows === 0 && screen.messages.length === 0)
  document.body.classList.toggle("animating", isAnimating)
  for (const part of ["grid", "messages", "toolbar", "menu"]) updateChildren(ui[part], screen[part])
  // Measure the toolbar on every redraw, because it takes two rows when it has many buttons.
  if (hasClass("compact")) ui.canvas.style.setProperty("--bar-height", `${ui.bar.offsetHeight}px`)
  // Show or hide the text field before scrolling the text, because the field takes space from it.
  drawInput(screen.input)
  ui.input.placeholder = screen.defaultInput ?? ""
  const textLength = ui.text.children.length
  const tabs = ui.text.querySelector(".button-group")
  const isNewText = updateChildren(ui.text, screen.text)
  const selectedRow = ui.text.querySelector(".selected")
  // Keep the scroll position if the same list or panel is still shown. Changing a value in the
  // options menu must not move its row, and taking a step must not scroll a panel.
  const isSameList = textLength === screen.text.length && selectedRow || tabs?.isConnected
  // Also keep it during an animation, so that autoplay doesn't undo the user's own scrolling.
  const keepsPosition = isSameList || isAnimating && !scrollTarget
  scrollTarget = ui.text.children[screen.scrollTarget]
  // A notice is at the top of the text.
  if (screen.hasNewNotice) ui.text.scrollTop = 0
  else if (isNewText && scrollTarget) scrollTextTo(scrollTarget)
  else if (isNewText && !keepsPosition && selectedRow) scrollTextTo(selectedRow)
  else if (isNewText && !keepsPosition) ui.text.scrollTop = 0
  else if (isNewText) selectedRow?.scrollIntoView({ block: "nearest" })
  updateScrollHint()
  drawOutline()
  document.title = screen.title ? `${screen.title} – Paxoscope` : "Paxoscope"
}

// Outlines the clickable area under the mouse pointer.
function drawOutline() {
  const area = mousePosition && areaAt(mousePosition)
  ui.outline.hidden = !area?.hasOutline
  ui.canvas.style.cursor = ui.outline.hidden ? "" : "pointer"
  if (ui.outline.hidden) return
  Object.assign(ui.outline.style, {
    left: `${area.x * cellSize.width}px`,
    top: `${area.y * cellSize.height}px`,
    width: `${area.width * cellSize.width}px`,
    height: `${area.height * cellSize.height}px`,
  })
}

function drawButtons(isHome, canShare) {
  const hasResult = result !== null
  document.body.classList.toggle("has-result", hasResult)
  ui.about.hidden = !isHome
  ui.home.hidden = isHome
  ui.copy.hidden = !hasResult
  ui.share.hidden = !canShare
}

function drawInput(text) {
  const wasHidden = ui.input.hidden
  ui.input.hidden = text === null
  if (ui.input.value !== (text ?? "")) ui.input.value = text ?? ""
  if (wasHidden !== ui.input.hidden) (ui.input.hidden ? ui.canvas : ui.input).focus({ preventScroll: true })
}

// Gives `parent` one child for each HTML string in `items`, and rewrites only the children that
// differ. Returns whether anything changed.
function updateChildren(parent, items) {
  let hasChanged = parent.children.length !== items.length
  while (parent.children.length > items.length) parent.lastChild.remove()
  while (parent.children.length < items.length) parent.append(document.createElement("div"))
  for (const [index, html] of items.entries()) {
    const child = parent.children[index]
    if (shownHtml.get(child) === html) continue
    child.innerHTML = html
    shownHtml.set(child, html)
    hasChanged = true
  }
  return hasChanged
}

// Scrolls the text so that `paragraph` ends just above the scroll hint. If the paragraph ends
// higher than that even without scrolling, the text scrolls to its top.
function scrollTextTo(paragraph) {
  const visibleBottom = ui.text.getBoundingClientRect().bottom - SCROLL_HINT_PIXELS
  // Round up, because the browser may round to the nearest pixel and leave an edge under the hint.
  ui.text.scrollTop += Math.ceil(paragraph.getBoundingClientRect().bottom - visibleBottom)
}

function updateScrollHint() {
  if (!hasClass("compact")) return
  const lastButton = [...ui.text.querySelectorAll("button")].pop()
  const pixelsBelow = element => element.getBoundingClientRect().bottom - ui.text.getBoundingClientRect().bottom
  const { scrollHeight, scrollTop, clientHeight } = ui.text
  // The text ends with blank space as tall as the hint. Until the user has scrolled, don't show the
  // hint if only that space is cut off.
  const blankPixels = scrollTop === 0 ? SCROLL_HINT_PIXELS : 0
  ui.moreText.hidden = scrollHeight - scrollTop - clientHeight - blankPixels <= MAX_CUT_PIXELS
  const hidesButton = lastButton && pixelsBelow(lastButton) + SCROLL_HINT_PIXELS > MAX_CUT_PIXELS
  ui.moreText.textContent = hidesButton ? "more choices" : "scroll for more"
  ui.moreMessages.hidden = Math.abs(distanceToLastMessage()) <= MAX_CUT_PIXELS
  document.body.classList.toggle("two-hints", !ui.moreText.hidden && !ui.moreMessages.hidden)
  ui.moreInMenu.hidden = !isMenuCutOff()
}

// Returns whether the ••• menu is open and has to scroll down to show its last button.
function isMenuCutOff() {
  const menuBottom = ui.overflow.getBoundingClientRect().bottom
  const isCutOff = button => button.getBoundingClientRect().bottom - menuBottom > MAX_CUT_PIXELS
  return isMenuOpen() && [...ui.overflow.querySelectorAll("button")].some(isCutOff)
}

// Returns how far the list of messages must scroll to show its last message, in pixels. The
// distance is negative if the list must scroll up, as when its rows stack up from the toolbar.
function distanceToLastMessage() {
  const list = ui.messages.getBoundingClientRect()
  const last = ui.messages.lastElementChild?.getBoundingClientRect() ?? list
  return Math.min(last.top - list.top, 0) + Math.max(last.bottom - list.bottom, 0)
}

// Scrolls `element` by its visible height, less some room for the scroll hint. `direction` is 1 to
// scroll down, and -1 to scroll up.
function scrollByPage(element, direction) {
  element.scrollTop += direction * Math.max(element.clientHeight - 2 * SCROLL_HINT_PIXELS, SCROLL_HINT_PIXELS)
}
