#!/usr/bin/env bash
# Regenerates the images of the README and the guide. With --check, it only verifies them.
# Set PAXOSCOPE to use an executable that is already built.
set -euo pipefail
cd "$(dirname "$0")/.."

if [[ -z ${PAXOSCOPE:-} ]]; then
    cargo build --release --locked
    PAXOSCOPE=${CARGO_TARGET_DIR:-target}/release/paxoscope
fi

new=$(mktemp -d)
trap 'rm -r "$new"' EXIT

export_screen() {
    local name=$1
    shift
    "$PAXOSCOPE" export --view screen "$@" >"$new/$name.svg"
}

export_screen sandbox assets/images/sandbox.ron --size 80x24 --step 11 --end-step 26
export_screen violation assets/counterexamples/amnesia.ron --size 80x24
export_screen lesson preemption/3 --size 80x24
export_screen slides slides/31 --size 100x28 --step 1
export_screen timed slides/29 --size 80x24 --step 8

for image in "$new"/*.svg; do
    tracked=assets/images/$(basename "$image")
    if [[ ${1:-} != --check ]]; then
        cp "$image" "$tracked"
    elif ! cmp -s "$image" "$tracked"; then
        echo "$tracked is out of date: run scripts/update-readme-images.sh" >&2
        exit 1
    fi
done
