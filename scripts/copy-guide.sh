#!/usr/bin/env bash
# Copies the user's guide, and the files that it links to, into the directory $1.
set -euo pipefail
root=$(dirname "$0")/..

mkdir -p "$1/assets/images"
cp -R "$root/docs" "$1"
cp -R "$root/assets/handout" "$1/assets"
cp "$root"/assets/images/*.svg "$1/assets/images"
