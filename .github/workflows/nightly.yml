name: Long tests

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # Each job draws a seed, and prints it with the command that replays it.
  TEST_SEED: random

jobs:
  # Most property tests belong to no part of the long tier.
  ci:
    name: CI with a random seed
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          node: '26'
          cache: ci
      - run: .ci/as-root .ci/run
      - run: .ci/check-skips
      - name: No test needed a retry
        run: if grep . .results/retried.txt; then exit 1; fi

  test:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part:
          - membership
          - embedded
          - install
          - routes
          - packages
          - server
          - lives
          - mutants
          - simulator
          - scenarios
          - ladder
          - faults
          - extremes
          - backups
          - migrations
          - hosts
          - console
          - conformance
          - kubernetes
          - chart
          - chart-a
          - chart-b
          - chart-memory
          - deploy
          - etcd-tests
          - robustness
          - clients
          - programs
          - other-nodes
          - operations
    env:
      PART: ${{ matrix.part }}
    steps:
      - uses: actions/checkout@v5
        with:
          # Tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          node: '26'
          cache: ${{ matrix.part }}
      - name: Install etcd
        run: bash .ci/install-etcd >> "$GITHUB_PATH"
      # The runner has Java, Maven, Rust and Python.
      - if: matrix.part == 'clients' || matrix.part == 'robustness'
        run: sudo apt-get update && sudo apt-get install --yes protobuf-compiler libprotobuf-dev iproute2 nftables
      - if: matrix.part == 'backups'
        run: .ci/install-rclone >> "$GITHUB_PATH"
      - if: matrix.part == 'embedded'
        run: sudo apt-get update && sudo apt-get install --yes redis-server
      - if: matrix.part == 'routes'
        run: sudo apt-get update && sudo apt-get install --yes nginx-light
      - if: matrix.part == 'console'
        run: bash .ci/install-chromium
      - if: startsWith(matrix.part, 'chart') || contains(fromJSON('["deploy", "embedded", "hosts", "migrations", "programs"]'), matrix.part)
        run: |
          folder=$(.ci/as-root tools/compat/install-programs.sh)
          echo "$folder" >> "$GITHUB_PATH"
      - run: .ci/as-root npm run test:full -- "$PART"
      - run: .ci/check-skips
      - name: No test needed a retry
        run: if grep . .results/retried.txt; then exit 1; fi
      - name: Run the tests that need etcd 3.4
        if: matrix.part == 'migrations'
        run: .ci/as-root .ci/with-old-etcd
