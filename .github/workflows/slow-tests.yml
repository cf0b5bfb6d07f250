# Runs the tests that are marked #[ignore] because they take minutes. The other tests run too, with
# all of their cases instead of the sample that a debug build takes. Each run of this workflow uses
# different random cases.
#
# Also checks the dependencies for security advisories, which can appear without any push.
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
      - uses: Swatinem/rust-cache@v2
      # The log prints this command with its seed, so it can be copied to repeat a failure.
      - run: SEED=${{ github.run_number }} cargo test --release --locked --no-fail-fast -- --include-ignored

  advisories:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check advisories
