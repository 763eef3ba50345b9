/** The self-test of `dissent doctor`. */

import assert from 'node:assert/strict';
import { routeToLinux } from '#src/run/validate/linux-route';
import { problemsIn, runSelfTest, type SelfTestRuns } from '#src/run/validate/self-test';
import { needCompiler } from './support.ts';

describe('the self-test of the native simulator', () => {
  let runs: SelfTestRuns;
  before(async function () {
    needCompiler(this);
    runs = await runSelfTest();
  });

  it('passes on this machine', () => assert.deepEqual(problemsIn(runs), []));

  it('names each wrong value', () => {
    const problems = {
      corruptSteps: /registers$/,
      sleptSeconds: /^the monotonic/,
      counterSeconds: /counter is not virtual$/,
      hardwareRandom: /hardware randomness$/,
    };
    for (const [name, problem] of Object.entries(problems)) {
      const first = { ...runs.first, output: runs.first.output.replace(`${name} 0`, `${name} 1`) };
      assert.match(problemsIn({ ...runs, first, replay: first }).join(), problem);
    }
    const date = { ...runs.date, output: String(Math.floor(Date.now() / 1000)) };
    assert.deepEqual(problemsIn({ ...runs, date }), ['the wall clock is not virtual']);
  });

  it('notices an ignored seed and an inexact replay', () => {
    assert.match(problemsIn({ ...runs, otherSeed: runs.first }).join(), /threads.*getrandom/);
    assert.match(problemsIn({ ...runs, replay: runs.otherSeed }).join(), /^a replay differs/);
  });

  it('is replaced on a Mac by the route to a Linux of the same architecture', () => {
    const route = (arch) => routeToLinux({ platform: 'darwin', arch }).join();
    assert.match(route('x64'), /limactl start .*linux-x64/);
    assert.match(route('arm64'), /limactl start .*debian-13.*linux-arm64.*experimental/);
  });
});
