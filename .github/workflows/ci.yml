name: CI

on:
  pull_request:
  # For each push to main, by release.yml.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: Node ${{ matrix.node }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        node: ['26', 'latest']
    steps:
      - uses: actions/checkout@v5
        with:
          # Tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          node: ${{ matrix.node }}
          cache: ci
      - run: .ci/as-root .ci/run
      - run: .ci/check-skips
      - name: Test file permissions, which do not apply to root
        run: npx vitest run packages/store/test/level-store.test.ts
