// `npm run test:arm64`: native simulation in an emulated ARM64 guest. It is too slow for the gate.
const folder = './test/integration/sim-native';

module.exports = {
  spec: ['conformance.test.ts', 'scheduling.test.ts', 'arm64/emulated.ts'].map(
    (file) => `${folder}/${file}`,
  ),
  require: [`${folder}/arm64/guest.ts`],
  timeout: 3_600_000,
};
