#!/usr/bin/env bash
# Builds Paxoscope for this machine with the `dist` profile, and packs it into target/archives.
set -euo pipefail
cd "$(dirname "$0")/.."

host=$(rustc -vV | sed -n 's/^host: //p')
target=${CARGO_TARGET_DIR:-target}
cargo build --profile dist --locked

binary=paxoscope
if [[ $host == *windows* ]]; then
    binary+=.exe
fi
archive=$target/archives/paxoscope-$host.tar.gz
mkdir -p "$target/archives"
tar -czf "$archive" README.md LICENSE-APACHE LICENSE-MIT -C "$target/dist" "$binary"
echo "$archive"
