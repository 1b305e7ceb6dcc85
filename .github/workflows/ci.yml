name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  all:
    name: Every test, on the oldest Swift
    runs-on: ubuntu-24.04
    container:
      # The browser tests need Chromium, which Ubuntu only ships as a snap.
      image: swift:6.3-bookworm
      # Otherwise bubblewrap can't run, and the tests of grading and hosting are skipped.
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - id: toolchain
        run: echo "hash=$(swift --version 2>&1 | sha256sum | cut -c 1-16)" >>"$GITHUB_OUTPUT"
      - uses: actions/cache@v6
        with:
          path: |
            .build
            Package.resolved
          key: build-${{ steps.toolchain.outputs.hash }}-${{ hashFiles('Package.swift') }}-${{ github.sha }}
          restore-keys: build-${{ steps.toolchain.outputs.hash }}-${{ hashFiles('Package.swift') }}-
      - run: .github/stamp-sources
      - name: Let ordinary users run bubblewrap
        run: |
          setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          if [ -f $setting ]; then echo 0 >$setting; fi
      # Debian 12 has no package for it.
      - name: Install ttyd
        run: |
          Tests/Scripts/install-missing curl ca-certificates
          curl --fail --location --output /usr/local/bin/ttyd \
            https://github.com/tsl0922/ttyd/releases/download/1.7.7/ttyd.x86_64
          chmod 755 /usr/local/bin/ttyd
          ttyd --version
      - run: Tests/run

  latest:
    name: README's commands, on the latest Swift
    runs-on: ubuntu-24.04
    container: swift:latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: swift --version
      - run: Tests/Scripts/install-missing libncurses-dev python3
      - run: swift run netsplit prove lessons/*/01-*.lesson.md
      - run: swift test

  # On this processor, nodes have no virtual time.
  arm64:
    runs-on: ubuntu-24.04-arm
    container: swift:6.3-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: Tests/Scripts/install-missing libncurses-dev python3
      - run: swift test

  workflows:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - uses: docker://rhysd/actionlint:1.7.12

  macos:
    runs-on: macos-26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      # This needs Xcode 26.4 or later, for Swift 6.3.
      - run: swift test

  darwin-headers:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - run: sudo apt-get update && sudo apt-get install -y libncurses-dev
      - run: python3 -m venv "$RUNNER_TEMP/zig" && "$RUNNER_TEMP/zig/bin/pip" install ziglang
      - run: Tests/Scripts/darwin-headers "$RUNNER_TEMP/zig/bin/python" -m ziglang
