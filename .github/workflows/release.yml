# Builds the portable tarballs and the container images of a tag, and attaches them with their checksums to a draft release.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Build the tarballs on Debian 12
        run: |
          docker run --rm --volume "$PWD:/source" --workdir /source --env MEMORIES_BUILD_DIR=/build debian:12 sh -ec '
            printf "[safe]\ndirectory = *\n" >/etc/gitconfig
            scripts/portable.sh release'
          sudo chown -R "$(id -u)" release
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: test -f "release/memories-${GITHUB_REF_NAME#v}-linux-x86_64.tar.xz"
      - uses: docker/setup-qemu-action@v3
        with:
          platforms: arm64
      - name: Build the images, and run each
        run: |
          for tarball in release/memories-*-linux-*.tar.xz; do
            scripts/portable/image.sh "$tarball" --pull --tag memories:built
            docker run --rm memories:built plugins | grep -E "^provider +ssh .* ok "
          done
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: release/

  publish:
    if: github.ref_type == 'tag'
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." ./*
