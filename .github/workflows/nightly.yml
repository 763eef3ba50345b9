name: nightly chaos
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      minutes:
        description: Minutes of each cell of the matrix
        default: '20'
      seed:
        description: The first seed; left empty, the number of the run
        default: ''
permissions:
  contents: read
env:
  SEED: ${{ inputs.seed || github.run_number }}
concurrency:
  group: nightly-chaos
jobs:
  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # Both systems run in every cell, because only runs on the same machine are comparable. The storm cell also hunts with all faults.
        faults: [cuts, links, processes, clocks, disks, operations, storm]
        shard: [1, 2]
    env:
      MINUTES: ${{ inputs.minutes || '20' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      # Restoring both shards' corpora of the last night into one folder merges them.
      - uses: actions/cache/restore@v5
        with:
          path: corpus
          key: corpus-${{ matrix.faults }}-1-${{ github.run_id }}
          restore-keys: corpus-${{ matrix.faults }}-1-
      - uses: actions/cache/restore@v5
        with:
          path: corpus
          key: corpus-${{ matrix.faults }}-2-${{ github.run_id }}
          restore-keys: corpus-${{ matrix.faults }}-2-
      - run: .ci/job chaos ${{ matrix.faults }} ${{ matrix.shard }}
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: corpus
          key: corpus-${{ matrix.faults }}-${{ matrix.shard }}-${{ github.run_id }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.faults }}-${{ matrix.shard }}
          path: shard-${{ matrix.faults }}-${{ matrix.shard }}/chaos/
          if-no-files-found: error
          retention-days: 30
  properties:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - run: .ci/job properties
  long-tests:
    uses: ./.github/workflows/long-tests.yml
  upstream-toxiproxy:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - run: .ci/job upstream-toxiproxy
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: upstream-toxiproxy
          path: store/
  findings:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - uses: mamba-org/setup-micromamba@v3
      - run: npm ci --no-audit --no-fund
      - run: .ci/job findings
      # The data directories belong to root and to the servers' users.
      - if: always()
        run: if [ -d store ]; then sudo tar -czf findings.tar.gz store; fi
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: findings
          path: findings.tar.gz
          retention-days: 30
  simulated-etcd:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # A new release fails here until the overlay is tested with it.
        go: [stable, oldstable]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ matrix.go }}
      - run: npm ci --no-audit --no-fund
      - run: .ci/job simulated-etcd
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: simulated-etcd-${{ matrix.go }}
          path: store/
  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        # The oldest supported releases, and the newest. A new release fails here until the SDKs know it.
        include:
          - { go: '1.27', node: '26', python: '3.14' }
          - { go: stable, node: latest, python: '3.x' }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ matrix.go }}
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - run: npm ci --no-audit --no-fund
      - run: .ci/job conformance
  mutants:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        algorithm: [raft, paxos, omni-paxos, viewstamped, disk-paxos, pbft, caspaxos, single-decree]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - run: .ci/job mutants ${{ matrix.algorithm }}
  report:
    needs: chaos
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: merged
      # The results of the last seven nights, from which the report says what changed.
      - uses: actions/cache/restore@v5
        with:
          path: earlier-*
          key: nights-${{ github.run_id }}
          restore-keys: nights-
      - run: .ci/job report
        env:
          # It names the night, so it must increase.
          SEED: ${{ github.run_number }}
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: earlier-*
          key: nights-${{ github.run_id }}
      - if: always()
        run: cat merged/summary.md >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: chaos-report
          path: merged/
          retention-days: 30
