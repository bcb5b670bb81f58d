# Turns a tag such as v0.7.0 into a release with binaries, wheels, the image and their checksums.
# Nothing is published unless the wheels, the Debian package and the image have run.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  packages:
    strategy:
      matrix:
        include:
          - { name: linux, target: x86_64-unknown-linux-gnu }
          - { name: linux-arm, target: aarch64-unknown-linux-gnu }
          - { name: macos, target: aarch64-apple-darwin }
          - { name: windows, target: x86_64-pc-windows-gnu }
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: The tag is this version
        run: test "v$(cargo pkgid manyhands | sed 's/.*[#@]//')" = "$GITHUB_REF_NAME"
      # xtask installs system packages only as root.
      - if: matrix.name == 'windows'
        run: sudo apt-get update && sudo apt-get install --yes gcc-mingw-w64-x86-64-win32
      - run: cargo xtask dist --target ${{ matrix.target }}
      # A binary that is linked with the runner's own glibc would not install on older systems.
      - name: Pack the binary for glibc 2.28 as a Debian package
        if: matrix.name == 'linux'
        run: |
          cargo xtask dist --binary target/${{ matrix.target }}/release/manyhands \
            --runtime-licences target/tools/ziglang==*/ziglang/LICENSE
          mv target/dist/*.deb target/downloads
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: target/downloads/manyhands*
          if-no-files-found: error

  check-wheel:
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        # "Available Images" in the README of actions/runner-images lists each label's processor.
        # That of macos-latest is arm64.
        include:
          - { name: linux, os: ubuntu-latest }
          - { name: linux-arm, os: ubuntu-24.04-arm }
          - { name: macos, os: macos-latest }
          - { name: windows, os: windows-latest }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: ${{ matrix.name }}
      - uses: actions/setup-python@v7
        with:
          python-version: '3.14'
      - run: python -m pip install manyhands_compute-*.whl
        shell: bash
      - run: python packaging/smoke/local_map.py

  check-debian:
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        image: ['debian:12', 'ubuntu:22.04']
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: linux
      - name: Install the package and start its coordinator
        run: |
          docker run --rm --volume "$PWD:$PWD:ro" ${{ matrix.image }} \
            "$PWD/packaging/smoke/debian.sh" "$PWD"/manyhands_*.deb

  image:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: docker build --tag "manyhands:${GITHUB_REF_NAME#v}" .
      - name: Start the image, and publish its Python
        timeout-minutes: 10
        run: |
          docker run --detach --init --name coordinator --publish 127.0.0.1:8080:8080 \
            "manyhands:${GITHUB_REF_NAME#v}"
          trap 'docker logs coordinator' EXIT
          curl --fail --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:8080/readyz
          docker exec coordinator manyhands program add-python
      - run: docker save manyhands | gzip > "manyhands-${GITHUB_REF_NAME#v}-image.tar.gz"
        shell: bash
      - uses: actions/upload-artifact@v7
        with:
          name: image
          path: manyhands-*-image.tar.gz
          if-no-files-found: error

  publish:
    needs: [check-wheel, check-debian, image]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum manyhands* > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." manyhands* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
