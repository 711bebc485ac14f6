# The quick suite and the gate run on each push and pull request. The full suite runs nightly, with one job for each
# part, and so do the README's Docker commands. The parts without sanitizers run on both Debian releases.
name: tests

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  LANG: C.UTF-8

jobs:
  gate:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
    container:
      image: debian:${{ matrix.debian }}
      # The chaos and power cut tests create namespaces, TUN devices and loop devices.
      options: --privileged --init --volume /dev:/dev
    steps:
      - name: Install git
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the lint baseline and the previous release are in the history
      - uses: ./.github/actions/toolchains
      - uses: ./.github/actions/caches
        with:
          scope: gate-debian-${{ matrix.debian }}
      - run: .ci/run

  # The README's two commands, as a user runs them. This job has not run yet.
  ubuntu:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-${{ matrix.ubuntu }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        ubuntu: ["24.04", "26.04"] # the first takes conda-forge and the wraps, the second apt
    env:
      HOLDFAST_WERROR: 1
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: ./dev demo
      - run: env -u CI ./dev test # with CI set, the tests that need root would fail instead of being skipped

  full:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
        part:
          - lint
          - simulation
          - chaos
          - clients
          - runtimes
          - console
          - gateway
          - conformance
          - releases
          - sweep
          - integration
          - unit
          - asan-services
          - asan-integration
          - asan-unit
          - tsan
        exclude:
          - { debian: 13, part: asan-services }
          - { debian: 13, part: asan-integration }
          - { debian: 13, part: asan-unit }
          - { debian: 13, part: tsan }
    container:
      image: debian:${{ matrix.debian }}
      options: --privileged --init --volume /dev:/dev
    steps:
      - name: Install git
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/toolchains
      - uses: ./.github/actions/caches
        with:
          scope: ${{ matrix.part }}-debian-${{ matrix.debian }}
      - run: ./dev test --full ${{ matrix.part }}

  # This job has not run yet.
  docker:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: tests/packages/readme-docker
