// Chooses the layout and the size of the cells for the window.

// Cell widths are in CSS pixels, and screen sizes in cells.
const MIN_CELL_WIDTH = 6
const COMFORTABLE_CELL_WIDTH = 9
const CELL_ASPECT_RATIO = 2.1
const MIN_SCREEN = { columns: 80, rows: 24 }
const PREFERRED_COLUMNS = 132
const MAX_SCREEN = { columns: 240, rows: 60 }
const COMPACT_CLUSTER = { columns: 52, minRows: 14, maxRows: 40, maxWidthPerWindowHeight: 0.8 }
const TABLET_CLUSTER = { ...COMPACT_CLUSTER, columns: 80, maxWidthPerWindowHeight: 0.9 }
const COMPACT_TEXT = { columns: 42, paddingPixels: 26 }
// The minimum window width at which "Open a file" and "Share" fit beside the toolbar.
const MIN_WIDE_PIXELS = 1150
// The maximum window height at which the compact layout puts the text beside the cluster. A taller
// window has room for the text below the cluster.
const MAX_LANDSCAPE_HEIGHT_PIXELS = 500

// Sets the size of the cells in `element`, and returns that size. It is rounded down to whole
// device pixels, so that the borders of boxes have no gaps.
function setCellSize(element, maxWidth, maxHeight = Infinity) {
  const set = (name, pixels) => element.style.setProperty(name, `${pixels}px`)
  const width = snapToDevice(Math.min(maxWidth, maxHeight / 2))
  const height = snapToDevice(Math.min(width * CELL_ASPECT_RATIO, maxHeight))
  set("--cell-width", width)
  set("--cell-height", height)
  // Monospace glyphs are about 0.6 em wide. Measure their real width, and set the letter spacing so
  // that each glyph takes exactly one cell.
  set("--font-size", width / 0.6)
  set("--letter-spacing", 0)
  const sample = document.createElement("span")
  sample.className = "columns"
  sample.textContent = "m".repeat(100)
  element.append(sample)
  set("--letter-spacing", width - sample.getBoundingClientRect().width / 100)
  sample.remove()
  return { width, height }
}

function fullLayout() {
  canvasPixels = { width: innerWidth, height: innerHeight - ui.bar.offsetHeight }
  const { width, height } = canvasPixels
  const screenSize = cellWidth => [
    clamp(width / snapToDevice(cellWidth), MIN_SCREEN.columns, MAX_SCREEN.columns),
    clamp(height / snapToDevice(cellWidth) / CELL_ASPECT_RATIO, MIN_SCREEN.rows, MAX_SCREEN.rows),
  ]
  const largest = Math.min(width / MIN_SCREEN.columns, height / MIN_SCREEN.rows / CELL_ASPECT_RATIO)
  const preferred = Math.max(COMFORTABLE_CELL_WIDTH, width / PREFERRED_COLUMNS)
  return { full: { sandboxSize: screenSize(Math.min(preferred, largest)), slideSize: screenSize(largest) } }
}

function compactLayout() {
  // A tablet gets more columns than a phone. With a phone's number of columns, its cells would be
  // so large that too few rows would be left to draw the nodes as boxes.
  const isTablet = hasClass("portrait") && innerWidth >= MIN_SCREEN.columns * COMFORTABLE_CELL_WIDTH
  const { columns, minRows, maxRows, maxWidthPerWindowHeight } = isTablet ? TABLET_CLUSTER : COMPACT_CLUSTER
  canvasPixels = hasClass("portrait")
    ? { width: Math.min(innerWidth, innerHeight * maxWidthPerWindowHeight), height: innerHeight * 0.45 }
    : { width: innerWidth / 2, height: innerHeight * 0.7 }
  const { width, height } = canvasPixels
  const rows = clamp(height / (width / columns * CELL_ASPECT_RATIO), minRows, maxRows)
  const textPixels = width - COMPACT_TEXT.paddingPixels
  const textCell = setCellSize(ui.text, Math.min(COMFORTABLE_CELL_WIDTH, textPixels / COMPACT_TEXT.columns))
  return { compact: { size: [columns, rows], textWidth: Math.floor(textPixels / textCell.width) } }
}

function resize() {
  // Small windows get the compact layout. That includes a laptop that is zoomed to 200%, because
  // zooming would not enlarge the text of the full layout.
  const isSmall = innerWidth < MIN_SCREEN.columns * COMFORTABLE_CELL_WIDTH
    || innerHeight < MIN_SCREEN.rows * COMFORTABLE_CELL_WIDTH * CELL_ASPECT_RATIO
  // Check the screen's orientation too. On an upright tablet, the window may be wider than it is
  // tall if the page is in an iframe or the on-screen keyboard is open.
  const isUpright = innerHeight > innerWidth || screen.orientation?.type.startsWith("portrait")
  // An upright tablet gets the compact layout too. The full layout would fill only half of its
  // screen, and the rows would be too small to tap.
  const isCompact = isSmall || coarsePointer.matches && isUpright
  const isLandscape = innerHeight <= Math.min(innerWidth, MAX_LANDSCAPE_HEIGHT_PIXELS)
  const isTouch = isCompact || coarsePointer.matches
  document.body.classList.toggle("compact", isCompact)
  document.body.classList.toggle("landscape", isCompact && isLandscape)
  document.body.classList.toggle("portrait", isCompact && !isLandscape)
  document.body.classList.toggle("touch", isTouch)
  document.body.classList.toggle("wide", !isTouch && innerWidth >= MIN_WIDE_PIXELS)
  // The role "application" makes a screen reader pass keys to the page. A touch screen has no keys,
  // so there the user of a screen reader uses the buttons instead.
  ui.canvas.setAttribute("role", coarsePointer.matches ? "img" : "application")
  cellSizeKey = undefined
  send({ resize: isCompact ? compactLayout() : fullLayout() })
  // Bring the best search result back into view when the on-screen keyboard closes.
  const selectedRow = ui.text.querySelector(".selected")
  if (selectedRow && !ui.input.hidden) scrollTextTo(selectedRow)
  updateScrollHint()
}
