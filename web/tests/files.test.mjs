// Tests files and links as an author uses them, in Chromium. Run it through web/test-browser.sh.
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { test } from "node:test"
import { pathToFileURL } from "node:url"
import { inflateRawSync } from "node:zlib"
import { DESKTOP, LAPTOP, PHONE, dropLesson, gridText, open, paste, press, share, site, tap, waitForText } from "./chromium.mjs"
import { LESSON, PAGE_FILE } from "./common.mjs"

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: PHONE })) {
  test(`${name}: an author can share a lesson that opens on their own result`, async () => {
    const page = await open("", device)
    await dropLesson(page, LESSON)
    await press(page, "End")
    await dropLesson(page, LESSON, "Your result")
    if (device === PHONE) await page.tap("#more")
    assert(await page.isVisible("#share"))
    await page.click("#share")
    await waitForText(page, "Copied a link", "#description")
    await waitForText(await open(await paste(page)), "Which one is active?")
  })
}

test("a link holds nothing private, and the lesson that it adds can be removed", async () => {
  const author = await open("")
  await dropLesson(author, readFileSync(new URL("private-parts.ron", import.meta.url), "utf8"), "must promise?")
  const link = await share(author)
  assert.equal(author.url(), link)
  assert.doesNotMatch(inflateRawSync(Buffer.from(link.split(",")[1], "base64url")).toString(), /PRIVATE/)

  const student = await open(link, PHONE)
  await press(student, "q", "4")
  await tap(student, "remove")
  await tap(student, "Yes, remove it")
  await student.reload()
  await tap(student, "Lessons")
  await waitForText(student, "Main course", "#text")
  assert.doesNotMatch(await student.innerText("#text"), /Week 5/)
})

// Clicks Share, and returns the text of the file that is downloaded.
async function sharedFile(page) {
  const [download] = await Promise.all([page.waitForEvent("download"), page.click("#share")])
  await waitForText(page, "downloaded")
  return readFileSync(await download.path(), "utf8")
}

test("from disk, Share downloads what a link to a lesson would hold", async () => {
  const [onDisk, onServer] = [await open(pathToFileURL(PAGE_FILE)), await open("")]
  const source = readFileSync(new URL("private-parts.ron", import.meta.url), "utf8")
  for (const page of [onDisk, onServer]) await dropLesson(page, source, "must promise?")
  const copy = await sharedFile(onDisk)
  assert.doesNotMatch(copy, /PRIVATE/)
  await waitForText(onDisk, "but no result", "#description")
  assert.equal(copy, inflateRawSync(Buffer.from((await share(onServer)).split(",")[1], "base64url")).toString())
})

test("from disk, Share downloads a run, and says that a built-in lesson needs no file", async () => {
  const page = await open(`${pathToFileURL(PAGE_FILE)}#sandbox`)
  await press(page, "c", "A", "1")
  await dropLesson(await open(""), await sharedFile(page), "A1 crashes")
  await page.goto(`${pathToFileURL(PAGE_FILE)}#roles/2`)
  await waitForText(page, "2 of")
  await page.click("#share")
  await waitForText(page, "is built in", "#description")
})

test("at a blob: address, Share downloads a run instead of copying a link", async () => {
  const opener = await open("")
  const address = await opener.evaluate(html => URL.createObjectURL(new Blob([html], { type: "text/html" })), readFileSync(PAGE_FILE, "utf8"))
  const [page] = await Promise.all([opener.waitForEvent("popup"), opener.evaluate(url => void open(url), `${address}#sandbox`)])
  await waitForText(page, "Acceptor A1")
  await press(page, "c", "A", "1")
  assert.match(await sharedFile(page), /crash A1/)
})

test("a link to an answer of the FAQ leaves the home screen as it was", async () => {
  const page = await open("#faq/60")
  await press(page, "q")
  assert.equal(await gridText(page), await gridText(await open(site.url)))
})

test("the home screen shows the whole error of a lesson's file", async () => {
  const page = await open("", LAPTOP)
  await dropLesson(page, LESSON.replace("the last page", "a \\neq b"), "a backslash")
  assert.match(await gridText(page), /floor\(n\/2\)/)
})

test("a phone scrolls to the error of a file, each time that the file is opened", async () => {
  const page = await open("", PHONE)
  await press(page, "4", ...Array(18).fill("ArrowDown"))
  for (let count = 0; count < 2; count++) {
    await page.locator("#text .selected").scrollIntoViewIfNeeded()
    await dropLesson(page, LESSON.replace("the last page", "a \\neq b"), "a backslash")
    await page.evaluate(() => new Promise(resolve => setTimeout(resolve, 100)))
    const [error, view] = await Promise.all(["#text p:has-text('lesson.ron')", "#text"].map(part => page.locator(part).first().boundingBox()))
    assert(error.y >= view.y, `the error is ${view.y - error.y} pixels above the view`)
  }
})

test("a download has a type to which a phone adds no extension", async () => {
  const page = await open("#sandbox")
  await page.evaluate(() => { URL.createObjectURL = blob => { window.blobType = blob.type; return "data:," } })
  await press(page, "Space", "S", "a", "Enter")
  assert.equal(await page.evaluate(() => window.blobType), "application/octet-stream")
})

test("the result of a built-in lesson offers no link, which a student might hand in", async () => {
  const page = await open("#roles")
  assert(await page.isVisible("#share"))
  await press(page, "End")
  assert(!await page.isVisible("#share"))
})

const RUN = 'Scenario(format: 1, title: "Café", actions: ["elect L0"])'
const ACCENTED_LESSON = LESSON.replace("Who is active?", "Café")

async function openBytes(buffer) {
  const page = await open("")
  await page.setInputFiles("#file", { name: "mine.ron", mimeType: "text/plain", buffer })
  return page
}

test("a lesson or a run with a byte order mark opens like a plain one, also in UTF-16", async () => {
  for (const text of [ACCENTED_LESSON, RUN]) {
    const marked = `\ufeff${text.replaceAll("\n", "\r\n")}`
    const utf16 = () => Buffer.from(marked, "utf16le")
    const screens = new Set()
    for (const buffer of [Buffer.from(text), Buffer.from(marked), utf16(), utf16().swap16()]) {
      const page = await openBytes(buffer)
      await waitForText(page, "Café")
      screens.add(await gridText(page))
    }
    assert.equal(screens.size, 1)
  }
})

test("a file in Windows-1252 is refused with advice, and isn't stored", async () => {
  for (const text of [ACCENTED_LESSON, RUN]) {
    const page = await openBytes(Buffer.from(text, "latin1"))
    await waitForText(page, "Save the file as UTF-8")
    assert.doesNotMatch(await page.evaluate(() => Object.keys(localStorage).join()), /paxoscope\/1\//)
  }
})

test("a UTF-8 file that contains a replacement character opens", async () => {
  await waitForText(await openBytes(Buffer.from(RUN.replace("é", "\ufffd"))), "Caf\ufffd")
})

test("a link opens if its comma or its slash is percent-encoded", async () => {
  const author = await open("")
  await dropLesson(author, LESSON)
  const link = await share(author)
  await waitForText(await open(link.replace(",", "%2C")), "Which one is active?")
  for (const fragment of ["#slides%2F13", "#slides%2f13"]) await waitForText(await open(fragment), "13 of 39")
  await waitForText(await open("#100%"), "There is no lesson `100%`")
})
