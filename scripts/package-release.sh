#!/usr/bin/env bash
# Builds Paxoscope for this machine with the `dist` profile, and packs it with the README and the
# licenses as target/archives/paxoscope-vVERSION-TARGET.tar.gz (.zip on Windows, which needs 7z).
set -euo pipefail
cd "$(dirname "$0")/.."

host=$(rustc -vV | sed -n 's/^host: //p')
target=${CARGO_TARGET_DIR:-target}
binary=$target/dist/paxoscope
if [[ $host == *windows* ]]; then
    binary+=.exe
fi
cargo build --profile dist --locked

# Asking the binary for its version also shows that it starts.
version=$("$binary" --version)
name=paxoscope-v${version##* }-$host

staging=$target/archives/$name
rm -rf "$staging" "$staging.zip"
mkdir -p "$staging"
cp "$binary" README.md CHANGELOG.md LICENSE-APACHE LICENSE-MIT "$staging"
cd "$target/archives"
if [[ $host == *windows* ]]; then
    archive=$name.zip
    7z a -bso0 "$archive" "$name"
else
    archive=$name.tar.gz
    tar -czf "$archive" "$name"
fi
rm -r "$name"
echo "$target/archives/$archive"
