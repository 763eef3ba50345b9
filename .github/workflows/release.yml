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
  released:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - run: .ci/job released
  archives:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - run: npm run archive
      - uses: actions/upload-artifact@v7
        with:
          name: archives
          path: archives/
  # The gate can run neither GitHub's steps of the Action nor the archives of other platforms.
  action:
    needs: [archives]
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, platform: linux-x64 }
          - { runner: ubuntu-24.04-arm, platform: linux-arm64 }
          - { runner: macos-15-intel, platform: darwin-x64 }
          - { runner: macos-15, platform: darwin-arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: archives
      - run: mv dissent-*-${{ matrix.platform }}.tar.gz dissent.tar.gz
      - uses: ./
        with:
          archive: dissent.tar.gz
          name: ${{ matrix.platform }}
          adapter: raft
          first-seed: 1
          hunt-args: --runs=20
      - run: dissent test examples/systems/kv.yaml --world sim --nodes 3 --nemesis partition --time 5 --seed 1
  publish:
    needs: [gate, long-tests, released, action]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      # For provenance, and for npm to trust this workflow without a token.
      id-token: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - run: npm run typecheck
      # npm can trust a workflow only for a package that exists: the first release of each needs a token.
      - env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          if [ -n "$NPM_TOKEN" ]; then
            registry=$(npm config get registry)
            npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          fi
      - run: npm run release -- "$GITHUB_REF_NAME"
  attach:
    needs: [publish]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: archives
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          if gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1; then
            gh release upload "$GITHUB_REF_NAME" dissent-*.tar.gz SHA256SUMS --clobber
          else
            case $GITHUB_REF_NAME in *-*) early=true ;; *) early=false ;; esac
            gh release create "$GITHUB_REF_NAME" dissent-*.tar.gz SHA256SUMS --verify-tag --prerelease="$early" --notes 'See CHANGELOG.md.'
          fi
