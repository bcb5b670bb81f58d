# Turns a tag such as v0.7.0 into a release with binaries, wheels, the image and their checksums.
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
          - { name: debian, flags: '', files: target/dist/*.deb }
          - { name: linux, flags: --target x86_64-unknown-linux-gnu, files: target/downloads/manyhands* }
          - { name: linux-arm, flags: --target aarch64-unknown-linux-gnu, files: target/downloads/manyhands* }
          - { name: macos, flags: --target aarch64-apple-darwin, files: target/downloads/manyhands* }
          - { name: windows, flags: --target x86_64-pc-windows-gnu, files: target/downloads/manyhands* }
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - name: The tag is this version
        run: test "v$(cargo pkgid manyhands | sed 's/.*[#@]//')" = "$GITHUB_REF_NAME"
      # xtask installs system packages only as root.
      - if: matrix.name == 'windows'
        run: sudo apt-get update && sudo apt-get install --yes gcc-mingw-w64-x86-64-win32
      - run: cargo xtask dist ${{ matrix.flags }}
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: ${{ matrix.files }}
          if-no-files-found: error

  image:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: docker build --tag "manyhands:${GITHUB_REF_NAME#v}" .
      - run: docker save manyhands | gzip > "manyhands-${GITHUB_REF_NAME#v}-image.tar.gz"
        shell: bash
      - uses: actions/upload-artifact@v7
        with:
          name: image
          path: manyhands-*-image.tar.gz
          if-no-files-found: error

  publish:
    needs: [packages, image]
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
