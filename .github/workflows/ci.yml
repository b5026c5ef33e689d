name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run the long tests.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # .ci/run installs Debian packages, and the fault lab makes network namespaces and mounts as root.
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          # Tests build earlier releases from the history.
          fetch-depth: 0
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory '*'
      # .ci/run takes some programs from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: .ci/run
        if: github.event_name == 'push' || github.event_name == 'pull_request'
      - run: node tooling/ci/install.mjs && LIC_CI=1 npm run test:long
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
