#!/usr/bin/env bash
# Makes README's picture with the program. With `--check` it only says whether that is out of date. $PAXOSCOPE can name a
# program that is built already.
set -euo pipefail
cd "$(dirname "$0")/.."

if [[ -z ${PAXOSCOPE:-} ]]; then
    cargo build --release --locked
    PAXOSCOPE=${CARGO_TARGET_DIR:-target}/release/paxoscope
fi

picture=assets/sold-twice.svg
new=$(mktemp -d)
trap 'rm -r "$new"' EXIT
"$PAXOSCOPE" export why-consensus --step 0 --end-step 2 --view screen --size 80x22 >"$new/picture.svg"

if [[ ${1:-} != --check ]]; then
    cp "$new/picture.svg" "$picture"
elif ! cmp -s "$new/picture.svg" "$picture"; then
    echo "$picture is out of date: scripts/update-readme-images.sh makes it anew" >&2
    exit 1
fi
