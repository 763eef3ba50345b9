name: ci
on:
  push:
    branches: ['**']
  pull_request:
  # By release.yml, for tags.
  workflow_call:
permissions:
  contents: read
jobs:
  gate:
    runs-on: ubuntu-24.04
    # At least twice the duration in CONTRIBUTING.md.
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          # The simulator supports only the releases that its overlay was tested with. The nightly workflow tries the newest.
          go-version: '1.27'
      - uses: mamba-org/setup-micromamba@v3
      # Ubuntu restricts user namespaces, which --network namespaces needs.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # Some tests run as the user nobody, who must be able to reach the checkout.
      - run: sudo chmod o+x "$HOME"
      - run: bash .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: run-folders
          path: |
            store/
            test-results*.xml
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - run: npm test
      - run: npm start
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: run-folders-macos
          path: |
            store/
            test-results*.xml
