#!/usr/bin/env bash
# Tests the page that web/build.sh has built, in headless Chromium. Needs Node.js 20 or later.
#
# The browser is $CHROMIUM, or else the first Chromium or Chrome on the PATH.
# Screenshots are saved in target/web/screenshots.
set -euo pipefail
cd "$(dirname "$0")/.."

out=${CARGO_TARGET_DIR:-target}/web
if [[ ! -f $out/paxoscope.html ]]; then
    echo "$out/paxoscope.html is missing; run web/build.sh first" >&2
    exit 1
fi
for name in chromium chromium-browser google-chrome; do
    CHROMIUM=${CHROMIUM:-$(command -v $name || true)}
done
if [[ -z $CHROMIUM ]]; then
    echo "found no Chromium; install it, or set CHROMIUM to its path" >&2
    exit 1
fi

PAGE_DIR=$(cd "$out" && pwd)
export CHROMIUM PAGE_DIR
cd web
npm ci --silent
npm test --silent
