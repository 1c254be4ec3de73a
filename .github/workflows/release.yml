# If there are changesets, this opens a pull request with the new version. If there are none, it publishes what npm lacks.
name: Release

on:
  push:
    branches: [main]

permissions:
  contents: read

concurrency: release

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  release:
    needs: ci
    if: github.repository == 'understudy/understudy'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: npm
    permissions:
      contents: write
      pull-requests: write
      # For provenance.
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: '24'
      - name: Build, and check the packages as they are published
        run: npm run check:publish
      - uses: changesets/action@v1
        with:
          version: .ci/release version
          publish: .ci/release publish
          commit: 'release: the next version'
          title: The next version
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: 'true'
