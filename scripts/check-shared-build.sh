#!/usr/bin/env bash
# Fails if a dev-dependency changes the features of a crate that the executable uses. `cargo test`
# would then build the library again after `cargo run`, and test a build that we don't release.
set -euo pipefail
cd "$(dirname "$0")/.."

# Make `sort` and `comm` use the same order. On Ubuntu 26.04, `sort` follows the locale, while
# `comm` compares bytes.
export LC_ALL=C

crates_with_features() {
    cargo tree --locked --edges "$1" --prefix none --format '{p} [{f}]' | sed 's/ (\*)$//' | sort -u
}

for_run=$(crates_with_features normal,build)
for_test=$(crates_with_features normal,build,dev)
rebuilt=$(comm -23 <(echo "$for_run") <(echo "$for_test"))
[[ -z $rebuilt ]] && exit

echo "Only the tests enable some of these features. Add them to [dependencies] in Cargo.toml:" >&2
grep --fixed-strings "$(cut -d ' ' -f 1,2 <<<"$rebuilt")" <<<"$for_test" >&2
exit 1
