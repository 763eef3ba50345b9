/** Triggers and assertions of a simulated program. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { simulate } from '#src/run/execute/simulate';
import { runProgram } from '#src/run/programs/run-program';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { bugNamed } from '../../../bench/catalogue/all.ts';
import { writeProject } from '../../../bench/parity/ways.ts';
import { probeTest } from './support.ts';

async function triggered(on: object, kind = 'kill', mode = 'asserting') {
  const schedule = [{ at: 1000, on, for: 300, target: 'trigger', fault: { kind } }];
  const spec = { ...(await probeTest(undefined, mode)), schedule };
  const run = await runProgram({ spec, stopsAtCrash: true, logsEvents: true });
  const [fault] = run.faults;
  const killed = run.events.find(({ text }) => /^(killed|lost power)/.test(text));
  return { ...run, spec, fault, killed };
}

describe('triggers in simulated programs', () => {
  useWarmWorker();
  it('a log line starts the fault at its own virtual time, on its node', async () => {
    const { events, killed } = await triggered({ log: '^tick .* n3$', count: 2 });
    const ticks = events.filter(({ text, timeNs }) => timeNs >= 1e9 && /^tick .* n3\n/.test(text));
    assert.deepEqual([killed.node, killed.timeNs], ['n3', ticks[1].timeNs]);
  });

  it('so do a rename and an assertion, but not one whose condition is false', async () => {
    const renamed = await triggered({ disk: 'rename' });
    const reached = await triggered({ assertion: 'compacts' });
    assert.equal(renamed.killed.node, 'n2');
    assert.deepEqual(reached.killed, renamed.killed);
    const never = await triggered({ assertion: 'compacts', count: 2 });
    assert.match(never.fault.outcome.reason, /occurred 1 time /);
  });

  it('a power loss at a write exposes a missing fsync', async () => {
    const { spec, killed } = await triggered({ disk: 'write' }, 'power-loss', 'unsynced');
    assert.equal(killed.node, 'n1');
    assert.equal((await runSimulated(spec)).verdict.by, 'checker');
    const idle = await triggered({ disk: 'fsync' }, 'kill', 'unsynced');
    assert.equal(idle.fault.outcome.kind, 'skipped');
    assert.equal((await triggered({ disk: 'fsync' })).killed.node, 'n1');
  });

  it('the fault does not wait for status requests', async () => {
    const system = await loadSystemFile('examples/systems/kv.yaml');
    const fault = { kind: 'power-loss' };
    const schedule = [{ at: 0, on: { disk: 'write' }, for: 100, target: 'trigger', fault }];
    const spec = buildSpec({ system, nodes: 3, rate: 20, time: 0.5, world: 'sim', schedule }, 1);
    const { events, faults } = await runProgram({
      spec,
      stopsAtCrash: true,
      logsEvents: true,
    });
    const lost = events.find(({ text }) => text.startsWith('lost power'));
    const written = events.find(({ timeNs, change }) => timeNs >= 0 && change?.kind === 'write');
    assert.equal(lost.timeNs, written.timeNs);
    assert.match(faults[0].leader, /^n\d$/);
  });

  it('a new shape of message starts a fault on its sender, and a familiar one does not', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-triggers-'));
    const { adapter } = writeProject(bugNamed('deposed-reads'), 'server', folder.path);
    const system = await loadSystemFile(adapter);
    // A follower that has missed entries rejects an append, which no node has done before.
    const lag = {
      at: 0,
      for: 800,
      target: 'follower',
      fault: { kind: 'partition', style: 'drop', shape: 'isolate' },
    };
    const onNew = {
      at: 800,
      on: { message: 'new' },
      for: 100,
      target: 'trigger',
      fault: { kind: 'kill' },
    };
    const schedule = [lag, onNew, { ...onNew, on: { message: 'new', count: 20 } }];
    const spec = buildSpec({ system, nodes: 3, rate: 50, time: 3, world: 'sim', schedule }, 1);
    const { events, faults, counters } = await runProgram({
      spec,
      stopsAtCrash: true,
      logsEvents: true,
    });
    const killed = events.find(({ text }) => text.startsWith('killed'));
    const sent = events.findLast(
      ({ kind, timeNs }) => kind === 'message' && timeNs <= killed.timeNs,
    );
    assert.deepEqual([sent.node, sent.timeNs], [killed.node, killed.timeNs]);
    assert.match(sent.text, /"success":false/);
    assert.ok(counters.messages > 200);
    assert.match(faults[2].outcome.reason, /message "new" #20 occurred \d times? /);
  });

  it('a run does not wait for a trigger that never fires', async () => {
    const schedule = [
      { at: 0, on: { disk: 'rename' }, for: 1, target: 'trigger', fault: { kind: 'kill' } },
    ];
    // Skipped, since the probe has no operator.
    schedule.push({ at: 100, for: 1, target: 'n1', fault: { kind: 'transfer' } });
    const { endNs } = await simulate({ ...(await probeTest()), nemesis: ['kill'], schedule });
    assert.ok(endNs < 5e9);
  });

  it('protocol events are refused', async () => {
    const schedule = [{ at: 0, on: { event: 'x' }, for: 1, target: 'n1', fault: { kind: 'kill' } }];
    await assert.rejects(
      simulate({ ...(await probeTest()), schedule }),
      /probe emits no protocol events; allowed: log, disk, assertion/,
    );
  });

  it('a false assertion fails the test, and one that is reached counts as coverage', async () => {
    const calm = await runSimulated(await probeTest(undefined, 'asserting'));
    assert.deepEqual(
      [calm.verdict.kind, calm.coverage],
      ['passed', { 'always: starts empty': 1, 'sometimes: compacts': 1 }],
    );
    const { verdict } = await runSimulated(await probeTest({ kind: 'kill' }, 'asserting'));
    assert.match(verdict.explanation, /"starts empty" was not true on n1 at 2\.0 s/);
  });
});
