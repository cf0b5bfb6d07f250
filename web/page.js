// Shows the program's answers, passes on keys, clicks and files, and keeps what was saved in the browser.

const SAVED = "paxoscope 1 " // the format of what is saved
const LEAST_CELL = 6 // pixels: narrower letters can't be read
const [main, picture, screen, typed, text, bar, keys] =
  ["main", "#picture", "#screen", "#typed", "#text", "#bar", "#keys"].map(name => document.querySelector(name))
const TITLE = document.title
const isTouched = matchMedia("(pointer: coarse)")
const NAMES = {
  " ": "space", Enter: "enter", Escape: "esc", Tab: "tab", Backspace: "backspace", Delete: "delete", Home: "home", End: "end",
  ArrowUp: "up", ArrowDown: "down", ArrowLeft: "left", ArrowRight: "right", PageUp: "page up", PageDown: "page down",
}
let program, room, timer, saved, tab, last = performance.now(), mayLeave = false
try {
  [saved, tab] = [localStorage, sessionStorage]
} catch {
  // A frame of a course system, or a browser that keeps nothing.
}

// Tells the program what happened, and how many milliseconds after the last time.
function tell(line = "") {
  const now = performance.now()
  const bytes = new TextEncoder().encode(`${Math.round(now - last)} ${line}`)
  last = now
  const place = program.room(bytes.length)
  new Uint8Array(program.memory.buffer, place, bytes.length).set(bytes)
  const start = program.hear()
  const memory = new Uint8Array(program.memory.buffer)
  show(JSON.parse(new TextDecoder().decode(memory.subarray(start, memory.indexOf(0, start)))))
}

const say = words => setTimeout(() => tell(`notice ${words}`))

function show(answer) {
  const [columns, rows] = answer.size
  if (screen.dataset.size !== `${answer.size}`) {
    screen.dataset.size = answer.size
    picture.className = columns ? "" : "empty"
    if (columns) setLetters(picture, Math.max(room.wide / columns, LEAST_CELL), room.high / rows)
  }
  for (const [id, pieces] of Object.entries(answer.parts)) fill(document.getElementById(id), pieces)
  document.title = [answer.title, TITLE].filter(Boolean).join(" – ")
  typed.hidden = answer.typed === null
  if (typed.value !== (answer.typed ?? "")) typed.value = answer.typed
  if (!typed.hidden) typed.focus()
  keep(answer)
  if (answer.file) download(...answer.file)
  if (answer.link) share(answer.link)
  clearTimeout(timer)
  // A search that takes longer than a frame goes on at once.
  if (answer.is_moving) timer = setTimeout(tell, 16 - (performance.now() - last))
  // Another tab may have saved more.
  for (const name of answer.wants) tell(`saved ${name}\n${saved?.getItem(SAVED + name) ?? ""}`)
}

// Only what has changed is replaced: a screen reader reads that aloud.
function fill(place, pieces) {
  while (place.children.length > pieces.length) place.lastChild.remove()
  while (place.children.length < pieces.length) place.append(document.createElement("div"))
  for (const [at, html] of pieces.entries()) {
    const piece = place.children[at]
    if (piece.html === html) continue
    piece.innerHTML = piece.html = html
    if (place === text) text.scrollTop = 0
  }
}

// All tabs save in the same place, and each one knows what is open in it.
function keep({ save, open }) {
  try {
    for (const [name, text] of Object.entries(save)) saved?.setItem(SAVED + name, text)
    tab?.setItem("open", open)
  } catch {
    say("This can't be saved: the browser has no room for it.")
  }
  // What is saved now is newer than the link that was opened.
  if (location.hash && Object.keys(save).length) history.replaceState(history.state, "", location.pathname + location.search)
}

// Sets letters of a size at which a cell is so wide, in whole pixels of the screen: so the lines meet.
function setLetters(element, wide, high = Infinity) {
  const whole = size => Math.floor(size * devicePixelRatio) / devicePixelRatio
  const set = (name, value) => element.style.setProperty(name, `${value}px`)
  const width = whole(Math.min(wide, high / 2))
  set("--size", width / 0.58)
  set("--height", whole(Math.min(width * 2.1, high)))
  set("--width", width)
  set("--spacing", 0)
  const ruler = document.createElement("span")
  ruler.className = "columns"
  ruler.textContent = "m".repeat(100)
  element.append(ruler)
  set("--spacing", width - ruler.getBoundingClientRect().width / 100)
  ruler.remove()
  return width
}

function resize() {
  const between = (least, most, number) => Math.max(least, Math.min(most, Math.floor(number)))
  const isSmall = isTouched.matches || innerWidth < 80 * LEAST_CELL
  document.body.className = isSmall ? "small" : ""
  main.role = isSmall ? "main" : "application"
  screen.dataset.size = ""
  if (!isSmall) {
    // Letters as large as the smallest screen allows: a hall must read them.
    room = { wide: innerWidth, high: innerHeight - bar.offsetHeight }
    const width = Math.min(room.wide / 80, room.high / 24 / 2.1)
    return tell(`size ${between(80, 132, room.wide / width)} ${between(24, 40, room.high / width / 2.1)}`)
  }
  // A turned phone has the same picture, in its left half.
  const isUpright = innerHeight > innerWidth
  room = isUpright ? { wide: innerWidth, high: innerHeight * 0.55 } : { wide: innerWidth / 2, high: innerHeight - 70 }
  const width = setLetters(text, Math.min(9, (room.wide - 26) / 42))
  tell(`size 52 ${between(18, 40, room.high / (room.wide / 52 * 2.1))} ${Math.floor((room.wide - 26) / width)}`)
}

// Leaves a file among the downloads.
function download(name, text) {
  const link = document.createElement("a")
  link.href = URL.createObjectURL(new Blob([text]))
  link.download = name
  link.click()
}

// A phone has a menu for this; elsewhere the address is in the browser's own line.
function share(link) {
  if (location.protocol === "file:") return say("This page is a file on your computer. Only on the web it has an address for others.")
  history.replaceState(history.state, "", link)
  if (isTouched.matches && navigator.share) return navigator.share({ title: document.title, url: location.href }).catch(() => {})
  navigator.clipboard?.writeText(location.href).catch(() => {})
  say("The address of this page leads here now. Copy it, and send it to somebody.")
}

async function start() {
  const packed = Uint8Array.from(atob(PROGRAM), letter => letter.charCodeAt(0))
  const bytes = new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip")))
  program = (await WebAssembly.instantiate(await bytes.arrayBuffer())).instance.exports
  const texts = Object.keys(saved ?? {}).filter(name => name.startsWith(SAVED)).map(name => [name.slice(SAVED.length), saved.getItem(name)])
  const open = location.hash || tab?.getItem("open") || ""
  document.querySelector("#first").remove()
  bar.hidden = false
  resize()
  const is_calm = matchMedia("(prefers-reduced-motion: reduce)").matches
  tell(`start ${JSON.stringify({ seed: Date.now(), is_calm, saved: Object.fromEntries(texts), open })}`)
  if (!saved) say("What you do here can't be saved. In a tab of its own the page saves it.")
  addEventListener("resize", resize)
  addEventListener("hashchange", () => location.hash && tell(`link ${location.hash}`))
  main.focus()
}

addEventListener("keydown", event => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest("button")) return
  if (event.target === typed && event.key !== "Enter") return
  const key = NAMES[event.key] ?? (event.key.length === 1 ? event.key : undefined)
  // After Esc the tab key leaves the program, as everywhere on the web.
  if (!key || key === "tab" && mayLeave) return
  mayLeave = key === "esc"
  event.preventDefault()
  tell(`key ${key}`)
})
addEventListener("click", event => {
  bar.classList.toggle("open", event.target.id === "dots" && !bar.classList.contains("open"))
  const line = event.target.closest("[data-line]")?.dataset.line
  if (!line) return
  // The back gesture takes this entry away, and does what the button ← does. An address that names something is left alone.
  if (!history.state && !location.hash) history.pushState("played", "")
  tell(line)
  // Keys go on being the program's.
  if (typed.hidden) main.focus({ preventScroll: true })
})
addEventListener("popstate", () => {
  if (history.state || location.hash) return
  const back = keys.querySelector("button")
  if (back.disabled) history.back()
  else back.click()
})
typed.addEventListener("input", () => tell(`type ${typed.value}`))
addEventListener("paste", event => event.target !== typed && tell(`paste ${event.clipboardData.getData("text")}`))
addEventListener("dragover", event => event.preventDefault())
addEventListener("drop", async event => {
  event.preventDefault()
  const file = event.dataTransfer.files[0]
  if (file) tell(`open ${file.name}\n${await file.text()}`)
})
start().catch(error => {
  cannotStart()
  throw error
})
