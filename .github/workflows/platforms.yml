name: Platforms

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: platforms-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  smoke:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    defaults:
      run:
        shell: bash
        working-directory: path with spaces
    steps:
      - uses: actions/checkout@v5
        with:
          path: path with spaces
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - name: Install, build, and test the locks
        run: npm test -- tool-command level-lock
      - name: Start, put, snapshot, restore and recover
        run: node tools/npm-scripts/smoke.mjs
      - name: Install the commands
        run: npm run install:commands && understudy --version
      # Its commands are those of a Unix shell.
      - name: Take the tour of the README
        if: runner.os == 'macOS'
        run: npm test -- e2e/tour.test
