name: long tests
on:
  # By nightly.yml and release.yml.
  workflow_call:
permissions:
  contents: read
jobs:
  long-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          # Pinned as in ci.yml.
          go-version: '1.27'
      - uses: mamba-org/setup-micromamba@v3
      # Ubuntu restricts user namespaces, which --network namespaces needs.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci --no-audit --no-fund
      - run: .ci/job long-tests
