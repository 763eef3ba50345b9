import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { drawTest } from '#src/batch/hunt/strategies';
import { algorithms } from '#src/builtin/consensus/algorithms';
import { defaultNodeLimits } from '#src/builtin/sim/limits';
import { specSchema } from '#src/run/spec/spec';
import { systems } from '#src/systems/index';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Numeric constants that are neither in `defaultNodeLimits` nor randomized, by reason. */
const constants = {
  'the default of a system option that is drawn':
    'defaultKeptEntries defaultMaxSessions defaultPieceSize answersMax defaultDisks',
  'part of a protocol or of a stored format':
    'firstFloor firstView fewestNodes perConfiguration common nodesMax envelopeBytes textMax levelsMax',
  'a rounding margin': 'early',
  'only explanations have it': 'describedKeys',
  'drawn as `sim.clients`': 'attemptTimeoutMs retryPauseMs shortestAttemptMs',
  'varied by `compactBytes` and `compactRatio`, which trigger the same check': 'growth',
  'ticks are varied by clock faults': 'tickMs tickMsMax',
  'only real sockets and files have it':
    'maxClientBufferedBytes dialTimeoutMs helloTimeoutMs walGrowBytes',
};

describe('sizes and limits of generated tests', () => {
  const names = [...algorithms.keys()];
  let specs = [];
  before(() => {
    specs = names.flatMap((system, i) => {
      const subject = { system };
      return Array.from({ length: 60 }, (_, seed) => drawTest(subject, 60 * i + seed));
    });
  });

  it('varies every internal limit', () => {
    for (const [name, usual] of Object.entries(defaultNodeLimits)) {
      assert.ok(
        specs.some(({ sim }) => (sim.limits?.[name] ?? usual) !== usual),
        name,
      );
    }
    for (const spec of specs) specSchema.parse(spec);
  });

  it('varies every numeric option of every algorithm', () => {
    for (const system of algorithms.keys()) {
      const subject = { system };
      const drawn = Array.from({ length: 40 }, (_, seed) => drawTest(subject, seed));
      for (const [name, usual] of Object.entries(systems.get(system).options.parse({}))) {
        if (typeof usual !== 'number') continue;
        assert.ok(
          drawn.some(({ systemOptions }) => systemOptions[name] !== usual),
          `${name} of ${system}`,
        );
      }
    }
  });

  it('leaves no numeric constant of a node unaccounted for', () => {
    const known = new Set([
      ...Object.keys(defaultNodeLimits),
      ...Object.values(constants).join(' ').split(' '),
    ]);
    const files = globSync(
      [
        '{src/builtin/consensus,study/algorithms}/**/*.ts',
        'src/builtin/node/{limits,wal,generation,compaction,driver}.ts',
      ],
      { cwd: root },
    );
    const unknown = files
      .filter((file) => !/hash|invariants|corners|scenario|words/.test(file))
      .flatMap((file) =>
        [...readFileSync(`${root}/${file}`, 'utf8').matchAll(/^(?:export )?const (\w+) = \d/gm)]
          .filter(([, name]) => !known.has(name))
          .map(([, name]) => `${name} in ${file}`),
      );
    assert.ok(files.length > 100);
    assert.deepEqual(
      unknown,
      [],
      'add a new limit to defaultInternalLimits, so that hunts vary it',
    );
  });

  it('generates large values, slow disks, slow snapshots and slow links, each in a minority of tests', () => {
    for (const has of [
      ({ workloadOptions }) => workloadOptions.valueSize >= 20_000,
      ({ sim }) => sim.disk.bytesPerSecond,
      ({ sim, systemOptions }) => sim.disk.snapshotMs > systemOptions.electionTimeoutMs,
      ({ sim }) => sim.network.bytesPerSecond,
    ]) {
      const count = specs.filter(has).length;
      assert.ok(count > 0 && count < specs.length / 3, String(has));
    }
  });
});
