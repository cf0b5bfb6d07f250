// Tests the built page in WebKitGTK, whose engine is Safari's. Run it through web/test-browser.sh.
import assert from "node:assert/strict"
import { spawn } from "node:child_process"
import { test } from "node:test"
import { Builder, By, until } from "selenium-webdriver"
import { waitForServer } from "selenium-webdriver/http/util.js"
import { findFreePort } from "selenium-webdriver/net/portprober.js"
import { servePage } from "./common.mjs"
import { dropFile, fullTimedRun } from "./reloads.mjs"

const TIMEOUT_MS = 60_000
const skip = !process.env.WEBKIT_DRIVER && "WebKitWebDriver or xvfb-run is not installed"

// Runs in the browser. Returns how many more ASCII characters local storage can hold.
function freeCharacters() {
  let free = 0
  for (let length = 1 << 23; length > 0; length >>= 1) {
    try {
      localStorage.setItem("filler", "x".repeat(free + length))
      free += length
    } catch {}
  }
  localStorage.removeItem("filler")
  return free
}

// WebKit counts two bytes for each character of some strings. The limit on the runs would then
// leave no room for answers.
test("WebKit: each character of a saved run takes one byte of the storage", { skip }, async context => {
  const [site, port] = await Promise.all([servePage(), findFreePort()])
  const server = spawn("xvfb-run", ["-a", process.env.WEBKIT_DRIVER, `--port=${port}`], { stdio: "ignore", detached: true })
  let driver
  context.after(async () => {
    await driver?.quit()
    process.kill(-server.pid)
    site.close()
  })
  await waitForServer(`http://127.0.0.1:${port}`, TIMEOUT_MS)
  driver = await new Builder().usingServer(`http://127.0.0.1:${port}`).withCapabilities({ browserName: "MiniBrowser" }).build()
  await driver.get(site.url)
  await driver.wait(until.elementIsVisible(driver.findElement(By.id("bar"))), TIMEOUT_MS)
  const before = await driver.executeScript(freeCharacters)
  await driver.executeScript(dropFile, fullTimedRun())
  const lengthOfRun = () => Object.entries(localStorage).find(([key]) => key.includes("/run/"))?.[1].length
  const stored = await driver.wait(() => driver.executeScript(lengthOfRun), TIMEOUT_MS)
  const used = before - await driver.executeScript(freeCharacters)
  assert(used < 1.1 * stored, `${stored} characters take ${used} bytes`)
})
