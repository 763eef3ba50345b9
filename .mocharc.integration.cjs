// Tests that need a browser, a package install, external servers, root or the corpus.
// test/support/pools.ts chooses the files.
const unit = require('./.mocharc.cjs');

module.exports = {
  ...unit,
  require: [...unit.require, './test/support/once-per-suite.ts'],
  spec: [],
  // Only ends a hang. A CPU-bound test may get hardly any time until the real-time pool has ended.
  timeout: 3_600_000,
  ignore: [],
  ...(!process.argv.some((one) => /^(-[fg]|--f?grep)\b/.test(one)) && {
    fgrep: '@nightly',
    invert: true,
  }),
};
