# Runs the tests that are marked #[ignore] because they take minutes, and the others with all their
# cases, of which a debug build takes only a sample.
name: Slow tests

on:
  schedule:
    - cron: "17 3 * * 1" # Mondays at 03:17 UTC
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ignored:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
      - run: cargo test --release --locked --no-fail-fast -- --include-ignored
