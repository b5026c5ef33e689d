# Publishes the npm packages of a release commit, with provenance. This workflow has never run: the project does not own
# its package names in a public registry yet. CONTRIBUTING.md says what it needs.
name: Release

on:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: release

jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # It holds NPM_TOKEN, and can require an approval.
    environment: npm
    permissions:
      # To push the tag.
      contents: write
      # To sign the provenance.
      id-token: write
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - name: Refuse unless package.json names this repository
        run: node tooling/release/check-repository.mjs "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - run: npm run check
      - run: npm test
      - name: Publish, and tag the release
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: "true"
        # npm expands the variable when it reads the file, so the token is never written to disk.
        run: |
          registry=$(npm config get registry)
          echo "${registry#*:}:_authToken=\${NPM_TOKEN}" >>~/.npmrc
          npx --no pnpm changeset publish
      - name: Push the tag
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh auth setup-git
          git push origin "refs/tags/v$(node -p 'require("./package.json").version')"
