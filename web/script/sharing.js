// The browser's history, opening and downloading files, and the clipboard.

// The encodings that a file's first two bytes, its byte order mark, can announce.
const UTF_16_BY_MARK = { "255,254": "utf-16le", "254,255": "utf-16be" }

const urlWith = fragment => location.href.split("#")[0] + fragment
const currentEntry = () => ({ fragment: decodedFragment(), openWork: history.state?.openWork ?? null })

// Returns the address's fragment without percent-encoding, which some course systems and email
// programs apply to the comma or the slash in a link. A malformed fragment is returned as it is.
function decodedFragment() {
  try {
    return decodeURIComponent(location.hash)
  } catch {
    return location.hash
  }
}

function updateHistory({ push, replace }) {
  const { fragment, openWork } = push ?? replace
  const method = push ? "pushState" : "replaceState"
  unlessBlocked(() => history[method]({ openWork }, "", urlWith(fragment)))
}

async function openFile(file) {
  if (!file) return
  const bytes = new Uint8Array(await file.arrayBuffer())
  const encoding = UTF_16_BY_MARK[bytes.slice(0, 2).join()] ?? "utf-8"
  let text
  try {
    // Unlike FileReader, a fatal decoder refuses a file in another encoding instead of garbling it.
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    return notify("This is not UTF-8 text. Save the file as UTF-8, and open it again.")
  }
  send({ openFile: { name: file.name, text } })
}

function download({ name, text }) {
  const link = document.createElement("a")
  // Without a type, some phones would append ".txt" to the name.
  link.href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }))
  link.download = name
  link.click()
}

function share({ fragment, notice }) {
  const url = urlWith(fragment)
  const copyLink = () => copy(url, notice)
  if (!coarsePointer.matches || !navigator.share) return copyLink()
  navigator.share({ title: document.title, url }).catch(error => {
    const wasCanceled = error.name === "AbortError"
    if (!wasCanceled) copyLink()
  })
}

// Copies `text` to the clipboard, and shows `notice`. Browsers allow copying only in response to
// the user's input, such as a click.
async function copy(text, notice) {
  try {
    await navigator.clipboard.writeText(text)
  } catch {
    // navigator.clipboard is missing without HTTPS, and is blocked in most iframes. Select the text
    // in a dialog and try execCommand. If that fails too, leave the dialog open, so that the user
    // can copy the text by hand.
    showText("This page can't use the clipboard. Please copy the text yourself.", text)
    ui.contents.select()
    if (!document.execCommand("copy")) return
    ui.dialog.close()
  }
  focusApp()
  notify(notice)
}

function showText(caption, text) {
  ui.caption.textContent = caption
  ui.contents.value = text
  ui.contents.setSelectionRange(0, 0)
  ui.dialog.showModal()
  ui.contents.scrollTop = 0
}

// While a lesson's result is shown, copies the whole result instead of the selection. The selection
// would include padding and key labels.
function onCopy(event) {
  if (result === null || ui.dialog.open || event.target === ui.input) return
  event.preventDefault()
  event.clipboardData.setData("text/plain", result)
  notify(RESULT_COPIED)
}

// Sends pasted text to the app instead of letting the browser insert it, because the text field
// would drop the line breaks.
function onPaste(event) {
  event.preventDefault()
  const text = event.clipboardData.getData("text")
  if (event.target !== ui.input) return send({ paste: text })
  const { value, selectionStart, selectionEnd } = ui.input
  send({ input: value.slice(0, selectionStart) + text + value.slice(selectionEnd) })
}

function onDrop(event) {
  event.preventDefault()
  openFile(event.dataTransfer.files[0])
}

function pickFile() {
  // Move the focus off the button first. Otherwise, if the user canceled the dialog, Space would
  // open it again.
  focusApp()
  ui.file.click()
}

function onFilePicked() {
  openFile(ui.file.files[0])
  // Clear the field, so that the user can pick the same file again after editing it.
  ui.file.value = ""
}
