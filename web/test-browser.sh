#!/usr/bin/env bash
# Tests the page that web/build.sh has built, in headless Chromium and Firefox. Needs Node.js 20 or
# later. Screenshots are saved in target/web/screenshots.
#
# Chromium, Firefox and geckodriver must be on the PATH, unless CHROMIUM or GECKODRIVER is set. The
# tests compare the results that the page copies with those of the terminal program. That program is
# built first, unless PAXOSCOPE is set to its path.
set -euo pipefail
cd "$(dirname "$0")/.."

out=${CARGO_TARGET_DIR:-target}/web
if [[ ! -f $out/paxoscope.html ]]; then
    echo "$out/paxoscope.html is missing; run web/build.sh first" >&2
    exit 1
fi

# Prints the path of the first installed program among the arguments.
find_program() {
    local name
    for name in "$@"; do
        command -v "$name" && return
    done
    echo "found no $1 on the PATH; please install it" >&2
    return 1
}
CHROMIUM=${CHROMIUM:-$(find_program chromium chromium-browser google-chrome)}
GECKODRIVER=${GECKODRIVER:-$(find_program geckodriver)}
# The test in WebKit is skipped unless its two programs are installed.
WEBKIT_DRIVER=$(command -v xvfb-run >/dev/null && command -v WebKitWebDriver || true)

if [[ -z ${PAXOSCOPE:-} ]]; then
    cargo build --locked
    PAXOSCOPE=$(cd "$out/../debug" && pwd)/paxoscope
fi

PAGE_DIR=$(cd "$out" && pwd)
export CHROMIUM GECKODRIVER WEBKIT_DRIVER PAXOSCOPE PAGE_DIR
cd web
npm ci --silent
npm test --silent
