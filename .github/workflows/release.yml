name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  gate:
    uses: ./.github/workflows/ci.yml
  long-tests:
    uses: ./.github/workflows/long-tests.yml
  publish:
    needs: [gate, long-tests]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      # For provenance, and for npm to trust this workflow without a token.
      id-token: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci --no-audit --no-fund
      # npm can trust a workflow only for a package that exists: the first release of each needs a token.
      - env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          if [ -n "$NPM_TOKEN" ]; then
            registry=$(npm config get registry)
            npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          fi
      - run: npm run release -- "$GITHUB_REF_NAME"
