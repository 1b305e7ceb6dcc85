name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  # Together with the quick job for Swift 6.3, these cover Tests/run --all.
  long:
    name: Long checks (${{ matrix.part }})
    strategy:
      fail-fast: false
      matrix:
        part: [screens, programs, models, scripts]
    runs-on: ubuntu-24.04
    container:
      # The browser tests need Chromium, which Ubuntu only ships as a snap.
      image: swift:6.3-bookworm
      # Otherwise bubblewrap can't run, and the tests of grading and hosting are skipped.
      options: --privileged
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - id: toolchain
        run: echo "hash=$(swift --version 2>&1 | sha256sum | cut -c 1-16)" >>"$GITHUB_OUTPUT"
      - uses: actions/cache@v4
        with:
          path: |
            .build
            .build-release
            Package.resolved
          key: ${{ matrix.part }}-${{ steps.toolchain.outputs.hash }}-${{ hashFiles('Package.swift') }}-${{ github.sha }}
          restore-keys: ${{ matrix.part }}-${{ steps.toolchain.outputs.hash }}-${{ hashFiles('Package.swift') }}-
      - run: .github/stamp-sources
      - name: Let ordinary users run bubblewrap
        run: |
          setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          if [ -f $setting ]; then echo 0 >$setting; fi
      # Debian 12 has no package for it.
      - name: Install ttyd
        if: matrix.part == 'scripts'
        run: |
          Tests/Scripts/install-missing curl ca-certificates
          curl --fail --location --output /usr/local/bin/ttyd \
            https://github.com/tsl0922/ttyd/releases/download/1.7.7/ttyd.x86_64
          chmod 755 /usr/local/bin/ttyd
          ttyd --version
      - run: Tests/run --part ${{ matrix.part }}

  # These also build on our oldest Swift, and on a processor where nodes have no virtual time.
  quick:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: Swift 6.3, swift: "6.3", runner: ubuntu-24.04 }
          - { name: Swift 6.2, swift: "6.2", runner: ubuntu-24.04 }
          - { name: arm64 Linux, swift: "6.3", runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    container: swift:${{ matrix.swift }}-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: Tests/run

  workflows:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
      - uses: docker://rhysd/actionlint:1.7.12

  macos:
    runs-on: macos-26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: Tests/run

  darwin-headers:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
      - run: sudo apt-get update && sudo apt-get install -y libncurses-dev
      - run: python3 -m venv "$RUNNER_TEMP/zig" && "$RUNNER_TEMP/zig/bin/pip" install ziglang
      - run: Tests/Scripts/darwin-headers "$RUNNER_TEMP/zig/bin/python" -m ziglang
