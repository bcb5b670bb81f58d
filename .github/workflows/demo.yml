# Runs the demo on the three systems, and links a Python with scipy.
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
      - run: cargo xtask demo --once
      - name: Link a Python with scipy
        run: target/debug/manyhands program add-python --local --with scipy --data target/scipy
        shell: bash
