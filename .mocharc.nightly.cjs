// `npm run test:nightly`: the integration tests with `@nightly` in their title, which take too long
// for the gate.
const { spec } = require('./.mocharc.cjs');

module.exports = {
  ...require('./.mocharc.integration.cjs'),
  // Empty if the command line names files.
  spec: spec.length === 0 ? [] : ['test/integration', 'packages/porcupine-ts/test/integration'],
  invert: false,
  'reporter-option': ['output=test-results-nightly.xml'],
};
