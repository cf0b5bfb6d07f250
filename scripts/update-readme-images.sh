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
# Keep the developer's own saved work out of the images, and the sandbox below out of that work.
export XDG_DATA_HOME=$new

export_screen() {
    local name=$1
    shift
    "$PAXOSCOPE" export --view screen "$@" >"$new/$name.svg"
}

export_figure() {
    local view=$1
    shift
    "$PAXOSCOPE" export --view "$view" --light "$@" >"$new/figure-$view.svg"
}

export_screen sandbox assets/images/sandbox.ron --size 80x24 --step 11 --end-step 26
export_screen violation assets/counterexamples/amnesia.ron --size 80x24
export_screen lesson preemption/3 --size 80x24
export_screen slides slides/31 --size 100x28 --step 1
export_screen timed slides/29 --size 80x24 --step 8
export_screen task roles/4 --size 80x24

# Assembles the guide's example lesson, with the example questions and tasks as further pages.
{
    sed -n '/^Lesson(/,/^    \],/p' docs/writing-lessons.md | sed '$d'
    sed -n '/^Page(/,/^),/p' docs/questions-and-tasks.md
    echo '])'
} >"$new/lesson.ron"
export_screen own-question "$new/lesson.ron/3" --size 80x24
export_screen own-task "$new/lesson.ron/4" --size 80x24

# Records the run of docs/figures.md in the same way as its reader does.
printf '%s\n' ':reach A0 1.0 A, A1 2.1 B, A2 3.0 A' end ":save $new/question" |
    "$PAXOSCOPE" sandbox --plain >/dev/null
export_figure cluster slides/32
export_figure acceptors "$new/question.ron"
export_figure votes "$new/question.ron"
export_figure sequence "$new/question.ron" --step 7

for image in "$new"/*.svg; do
    tracked=assets/images/$(basename "$image")
    if [[ ${1:-} != --check ]]; then
        cp "$image" "$tracked"
    elif ! cmp -s "$image" "$tracked"; then
        echo "$tracked is out of date: run scripts/update-readme-images.sh" >&2
        exit 1
    fi
done
