#!/usr/bin/env bash
# Builds target/web/paxoscope.html, a single file that holds the whole program.
#
# Usage: web/build.sh [--dev] [--site URL]
#   --dev       Skip optimization. A rebuild is faster, and the page is larger and slower.
#   --site URL  Add link-preview tags for a page at URL, with its image at URL/preview.png.
set -euo pipefail
cd "$(dirname "$0")/.."

profile=web
profile_dir=web
site=
while (($#)); do
    case $1 in
    --dev) profile=dev profile_dir=debug ;;
    --site)
        site=${2:?--site needs a URL}
        shift
        ;;
    *)
        echo "unknown argument $1; usage: web/build.sh [--dev] [--site URL]" >&2
        exit 2
        ;;
    esac
    shift
done

triple=wasm32-unknown-unknown
if [[ ! -d $(rustc --print target-libdir --target $triple) ]]; then
    rustup target add $triple
fi

# Panic messages contain source paths. Keep this machine's directories out of them.
cargo fetch --locked --target $triple
read -ra flags <<<"${RUSTFLAGS:-}"
flags+=("--remap-path-prefix=$HOME=." "--remap-path-prefix=$PWD=paxoscope")
for crates in "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*; do
    flags+=("--remap-path-prefix=$crates=crates")
done
# Unlike RUSTFLAGS, this variable is not split at spaces, which a path may contain.
encoded_flags=$(IFS=$'\x1f' && echo "${flags[*]}")
# wasm-opt is left out on purpose: it shrinks the module, but the compressed page grows.
CARGO_ENCODED_RUSTFLAGS=$encoded_flags \
    cargo build --package paxoscope-web --profile $profile --locked --target $triple

target=${CARGO_TARGET_DIR:-target}
module=$target/$triple/$profile_dir/paxoscope_web.wasm
page=$target/web/paxoscope.html

preview_tags() {
    [[ -n $site ]] || return 0
    echo "<meta property=\"og:url\" content=\"${site%/}/\">"
    echo "<meta property=\"og:image\" content=\"${site%/}/preview.png\">"
}

mkdir -p "$target/web"
while IFS= read -r line; do
    case $line in
    '{{preview}}') preview_tags ;;
    '{{style}}') cat web/page.css ;;
    '{{module}}') gzip -9 <"$module" | base64 ;;
    '{{notices}}') gzip -9 <web/notices.txt | base64 ;;
    '{{script}}') cat web/page.js web/script/*.js ;;
    *) printf '%s\n' "$line" ;;
    esac
done <web/page.html >"$page"
echo "$page: $(wc -c <"$page") bytes"
