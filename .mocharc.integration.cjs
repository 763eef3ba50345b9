// Tests that need a browser, a package install, external servers, root or the corpus.
// `npm run test:integration` runs them in two pools; see test/support/pools.ts.
const { globSync } = require('node:fs');
const { availableParallelism } = require('node:os');

const filesOf = (...patterns) => [...new Set(patterns.flatMap((one) => globSync(one).toSorted()))];

// In each pool the longest files start first, so that no worker is left alone with one at the end.
const cpuBound = filesOf(
  'test/integration/compatibility/released{,-files}.test.ts',
  'test/integration/sim-*/*.test.ts',
  'checkers/porcupine-ts/test/integration/*.test.ts',
  'test/integration/{algorithms,corpus,parts,twin}/*.test.ts',
  'test/integration/cli/{bad-input,check-own-histories,guided-hunt,hunt,report}.test.ts',
  'test/integration/examples/{promised-violations,quick-starts}.test.ts',
  'test/integration/browser/**/!(real-recording).test.ts',
);
const all = filesOf(
  'test/integration/systems/every-workload.test.ts',
  'test/integration/{compatibility,examples,faults,package,systems}/*.test.ts',
  'test/integration/**/*.test.ts',
  'checkers/porcupine-ts/test/integration/*.test.ts',
);

const cores = availableParallelism();
const pools = {
  // One job more than cores, because these tests also wait, as for a browser.
  'cpu-bound': { spec: cpuBound, jobs: Math.min(cores + 1, 8) },
  'real-time': {
    spec: all.filter((file) => !cpuBound.includes(file)),
    jobs: Math.min(cores + 2, 8),
  },
};
const pool = process.env.DISSENT_TEST_POOL;

module.exports = {
  ...require('./.mocharc.cjs'),
  spec: all,
  ...pools[pool],
  // Only ends a hang: beside the others, a test can take twenty times as long as alone.
  timeout: 900_000,
  ignore: [],
  fgrep: '@nightly',
  invert: true,
  'reporter-option': [`output=test-results-${pool ?? 'integration'}.xml`],
};
