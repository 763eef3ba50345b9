// `npm test`: unit and property tests, and the safety suites on real clusters. They need no root
// and no optional tool.
const { availableParallelism } = require('node:os');
const { isTestPath } = require('./test/support/paths.cjs');
const { v8Flags } = require('./test/support/v8-flags.cjs');

// esbuild and TypeScript are Go programs. This trades memory for CPU time.
process.env.GOGC ??= '400';

// The safety suites mostly wait, so they start first and overlap with the rest.
const all = [
  'test/safety/*.test.ts',
  'packages/porcupine-ts/test/**/*.test.ts',
  'test/!(safety)/**/*.test.ts',
  'test/*.test.ts',
];
const args = process.argv.slice(2);
const paths = args.filter(isTestPath);
const isOneFile = paths.length === 1 && /^[^*{]+\.ts$/.test(paths[0]);
// Rebuilding the bundle after an edit costs more than one file saves with it. A salt needs it.
if (isOneFile && !process.env.DISSENT_HUNT_SALT) process.env.DISSENT_TEST_BUNDLE ??= '';

module.exports = {
  extension: ['test.ts'],
  recursive: true,
  spec: paths.length === 0 ? all : [],
  ignore: ['**/integration/**'],
  require: [
    './test/support/compile-cache.ts',
    './test/support/seed.ts',
    './test/support/salt.ts',
    './test/support/bundle/setup.ts',
    './test/support/example-glue.ts',
    './test/support/registries.ts',
    './test/support/worker-title.ts',
    './test/support/pool/hooks.ts',
  ],
  'node-option': v8Flags,
  reporter: './test/support/reporter.ts',
  // One file needs no worker.
  parallel: !isOneFile,
  exit: true,
  jobs: Math.min(availableParallelism() + 1, 8),
  timeout: 120_000,
  'forbid-only': true,
};
