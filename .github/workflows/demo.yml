# Runs the demo on the three systems, and a function that uses scipy.
name: demo

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  demo:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Without an argument, this installs what rust-toolchain.toml names.
      - run: rustup toolchain install
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: cargo xtask demo --once
      # Without --python, packages that fail with 3.14 are linked with 3.12, with only a warning.
      - name: Link Python 3.14 with scipy
        run: |
          target/debug/manyhands program add-python --local \
            --python 3.14 --with scipy --data target/scipy
        shell: bash
      # The debug binary may need more than the default two minutes to import scipy.
      - name: Run a function that uses scipy
        run: |
          target/debug/manyhands program run --function packaging/smoke/scipy_function.py \
            --python 3.14 --with scipy --data target/scipy --range 0..1 --limit wall=30m \
            | tee target/scipy.txt
          grep -F 'Python 3.14: x = 2.000, y = 3.000' target/scipy.txt
        shell: bash
