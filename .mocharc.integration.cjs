// Tests that need a browser, a package install, external servers, root or the corpus.
// test/support/pools.ts chooses the files.
const unit = require('./.mocharc.cjs');

module.exports = {
  ...unit,
  require: [...unit.require, './test/support/once-per-suite.ts'],
  spec: [],
  // Only ends a hang: beside the others, a test can take twenty times as long as alone.
  timeout: 1_800_000,
  ignore: [],
  ...(!process.argv.some((one) => /^(-[fg]|--f?grep)\b/.test(one)) && {
    fgrep: '@nightly',
    invert: true,
  }),
};
