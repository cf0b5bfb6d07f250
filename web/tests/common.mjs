// Helpers for both the Chromium and the Firefox tests.
import assert from "node:assert/strict"
import { execFileSync } from "node:child_process"
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:http"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"

export const PAGE_FILE = join(process.env.PAGE_DIR, "paxoscope.html")
export const LESSON_FILE = fileURLToPath(new URL("lesson.ron", import.meta.url))
export const LESSON = readFileSync(LESSON_FILE, "utf8")

// Serves the page, and returns its `url` and a function to `close` the server. The site has two
// more pages: /other does nothing, and /logout clears local storage, as Moodle does.
export async function servePage() {
  const html = readFileSync(PAGE_FILE)
  const otherPages = { "/other": "<p>Another page", "/logout": "<script>localStorage.clear()</script>" }
  const server = createServer(({ url }, response) =>
    response.setHeader("content-type", "text/html").end(otherPages[url] ?? html))
  await new Promise(resolve => server.listen(0, "127.0.0.1", resolve))
  return { url: `http://127.0.0.1:${server.address().port}/`, close: () => server.close() }
}

// Runs in the browser. Returns the center, in pixels, of the first occurrence of `text` on the
// terminal-like screen (#grid), or null.
export function locateInGrid(text) {
  const row = [...document.querySelectorAll("#grid > div")].find(row => row.textContent.includes(text))
  if (!row) return null
  const { x, y, width, height } = row.getBoundingClientRect()
  const column = row.textContent.indexOf(text) + text.length / 2
  return [x + column * width / row.textContent.length, y + height / 2].map(Math.round)
}

// Asserts that the lesson result `copied` from the page is what `paxoscope lesson` prints for the
// same progress. `storage` is a copy of the page's local storage.
export function assertResultMatchesTerminal(copied, storage) {
  const dataHome = mkdtempSync(join(tmpdir(), "paxoscope-"))
  const folders = { progress: "progress", lesson: "lessons" }
  for (const [key, text] of Object.entries(storage)) {
    const [, , kind, id] = key.split("/")
    if (!folders[kind]) continue
    const folder = join(dataHome, "paxoscope", folders[kind])
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, `lesson-${id}.ron`), text)
  }
  const env = { ...process.env, XDG_DATA_HOME: dataHome }
  const output = execFileSync(process.env.PAXOSCOPE, ["lesson"], { env, encoding: "utf8" })
  rmSync(dataHome, { recursive: true })
  const [, result] = output.split("\n\n")
  const withoutTime = text => text.replace(/, made \S+Z\./, "")
  assert.equal(withoutTime(copied), withoutTime(result))
}
