# If there are changesets, this opens a pull request with the new version. If there are none, it publishes what the registries lack.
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
    if: vars.PUBLISH_RELEASES == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: npm
    outputs:
      tag: ${{ steps.tag.outputs.name }}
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
          node-version: '26'
      - name: Build, and check the packages as they are published
        run: npm run check:publish
      - id: changesets
        uses: changesets/action@v1
        with:
          version: .ci/release version
          publish: .ci/release publish
          commit: 'release: the next version'
          title: The next version
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: 'true'
      - id: tag
        if: steps.changesets.outputs.hasChangesets == 'false'
        run: jq --raw-output '"name=\(.name)@\(.version)"' apps/server/package.json >> "$GITHUB_OUTPUT"

  image-and-chart:
    needs: release
    if: needs.release.outputs.tag != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          # The commit that npm has, even if main has moved on since a failed attempt.
          ref: refs/tags/${{ needs.release.outputs.tag }}
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: '26'
      - run: npm run build
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      # Helm uses this login too.
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - run: .ci/release image
      - run: .ci/release chart
