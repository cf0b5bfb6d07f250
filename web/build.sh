#!/usr/bin/env bash
# Builds target/web/paxoscope.html: the whole program in one file.
# Needs `rustup target add wasm32-unknown-unknown`.
#
# Usage: web/build.sh [--site URL]
# With --site, the page carries link-preview tags for URL and URL/preview.png.
set -euo pipefail
cd "$(dirname "$0")/.."

site=
if [[ ${1:-} == --site ]]; then
    site=${2%/}/
fi

# Keep local paths out of the published file.
export RUSTFLAGS="${RUSTFLAGS:-} --remap-path-prefix=$HOME=. --remap-path-prefix=$PWD=paxoscope"
for crates in "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*; do
    RUSTFLAGS+=" --remap-path-prefix=$crates=crates"
done
# No wasm-opt: it shrinks the module, but the compressed page grows.
cargo build --package paxoscope-web --profile web --locked --target wasm32-unknown-unknown

target=${CARGO_TARGET_DIR:-target}
module=$target/wasm32-unknown-unknown/web/paxoscope_web.wasm
page=$target/web/paxoscope.html
mkdir -p "$target/web"
{
    if [[ -n $site ]]; then
        sed "s|^<meta property=\"og:title\"|<meta property=\"og:url\" content=\"$site\">\n<meta property=\"og:image\" content=\"${site}preview.png\">\n&|" web/page.html
    else
        cat web/page.html
    fi
    printf '<script>\nconst PROGRAM = "%s"\n' "$(gzip -9 <"$module" | base64 | tr -d '\n')"
    cat web/page.js
    echo '</script>'
} >"$page"
echo "$page: $(wc -c <"$page") bytes, $(gzip -9 <"$page" | wc -c) compressed"
