# The three tiers of HACKING.md: --ci for each change, all tests in parts for each push to main, and the newcomer's tier.
name: tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    name: run-tests.sh ${{ matrix.options }}
    strategy:
      fail-fast: false
      matrix:
        options: >-
          ${{ fromJSON(github.event_name == 'pull_request' && '["", "--ci"]' ||
              '["", "--all --part 1/4", "--all --part 2/4", "--all --part 3/4", "--all --part 4/4"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The tests make namespaces, cgroups and mounts, and run Docker Engines, whose files can't lie on the container's overlay.
      options: --privileged --cgroupns=host --init
      volumes: ["/tmp", "/build"]
    env:
      MEMORIES_BUILD_DIR: /build
    steps:
      - name: Install what the actions need
        run: apt-get update -q && apt-get install -q -y --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # tests/frozen builds earlier releases from the history
      # For the clients and peers of scripts/install-clients.sh
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      # Separate prefixes, because the libraries of CMake would shadow Debian's for the compiler
      - name: Install GCC and CMake
        run: |
          conda_forge() { micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$@"; }
          conda_forge /opt/gcc gcc_impl_linux-64=16 gxx_impl_linux-64=16
          conda_forge /opt/cmake cmake=4.4
          ln -s /opt/cmake/bin/cmake /usr/local/bin
          debian='--sysroot=/ -idirafter /usr/include/x86_64-linux-gnu -B/usr/lib/x86_64-linux-gnu'
          for name in gcc cc g++ c++; do
            printf '#!/bin/sh\nexec /opt/gcc/bin/x86_64-conda-linux-gnu-%s %s "$@"\n' "$name" "$debian" |
              install /dev/stdin "/usr/local/bin/$name"
          done
      - name: Test
        run: |
          chmod 1777 /tmp
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          ./run-tests.sh ${{ matrix.options }}
      - name: Keep the logs
        if: failure()
        run: find /build -name '*.log' -print0 | tar --null --files-from - -czf logs.tar.gz
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ strategy.job-index }}
          path: logs.tar.gz
