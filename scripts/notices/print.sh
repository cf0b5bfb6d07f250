#!/usr/bin/env bash
# Prints the license notices of all the code that is built into one of our programs.
#
# Usage: scripts/notices/print.sh MANIFEST TARGET
#   MANIFEST  The program's Cargo.toml, relative to the root of the repository.
#   TARGET    The target triple for which the program is built.
#
# If cargo-about is not on the PATH, it is first installed in target/tools, which takes a few
# minutes.
set -euo pipefail
cd "$(dirname "$0")/../.."

usage="usage: scripts/notices/print.sh MANIFEST TARGET"
manifest=${1:?$usage}
triple=${2:?$usage}

if ! cargo_about=$(command -v cargo-about); then
    tools=${CARGO_TARGET_DIR:-target}/tools
    cargo install --locked --features cli --root "$tools" cargo-about@0.9.3
    cargo_about=$tools/bin/cargo-about
fi

# cargo-about refuses to print to standard output if any parent process is PowerShell.
notices=$(mktemp)
trap 'rm "$notices"' EXIT

# With --frozen, the notices come from the crates' own files and not from any website.
cargo fetch --locked
"$cargo_about" generate --frozen --fail --manifest-path "$manifest" --target "$triple" \
    --config scripts/notices/about.toml --output-file "$notices" scripts/notices/template.hbs
# Some licenses have Windows line endings, which Git would convert in web/notices.txt.
tr -d '\r' <"$notices"
