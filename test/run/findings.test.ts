import assert from 'node:assert/strict';
import { addFault, removeFault, z } from '#nemesis/index';
import type { Operation } from '#packages/core/history/operation';
import type { FaultFigures } from '#packages/core/metrics/types';
import { findings } from '#src/run/analyze/findings';
import type { Recorded } from '#src/run/folder/recorded';
import { buildSpec } from '#src/run/spec/build-spec';

type Line = Omit<Operation, 'index'>;

const phase = (time: number, value: string): Line => ({
  time,
  type: 'info',
  process: 'nemesis',
  f: 'phase',
  value,
});
const ok = (time: number, node: string): Line => ({
  time,
  type: 'ok',
  process: 0,
  f: 'read',
  value: null,
  node,
});

const recorded = (lines: readonly Line[]): Recorded => ({
  folder: '/nowhere',
  spec: buildSpec(
    {
      system: 'raft',
      nodes: 2,
      clients: 2,
      workloadOptions: { readShare: 1 },
      nemesis: ['kill'],
      schedule: [{ at: 1, for: 1, fault: { kind: 'kill' }, target: 'one' }],
    },
    1,
  ),
  circumstances: { startedAt: '2026-01-01T00:00:00Z', originNs: 0 },
  history: lines.map((line, index) => ({ ...line, index })),
  warnings: [],
});

const complete = [
  phase(0, 'main'),
  phase(10, 'heal'),
  phase(20, 'final'),
  ok(30, 'n1'),
  ok(31, 'n2'),
  phase(40, 'end'),
];
const fault = (outcome: FaultFigures['outcome']): FaultFigures => ({
  kind: 'kill',
  target: 'one',
  resolved: ['n1'],
  startMs: 1,
  endMs: 2,
  outcome,
  timeToFirstOkMs: 1,
  recoveryMs: 1,
  unavailableMs: 1,
});
const measured = (...faults: FaultFigures[]) => ({ faults, counts: { ok: 2, fail: 0, info: 0 } });
const kinds = (lines: readonly Line[], ...faults: FaultFigures[]) =>
  findings(recorded(lines), measured(...faults)).map(({ kind, valid }) => [kind, valid]);

describe('findings', () => {
  it('mention healed faults only if the test had any', () => {
    const run = recorded(complete.filter(({ node }) => node !== 'n2'));
    const reasonWith = (schedule) =>
      findings({ ...run, spec: { ...run.spec, schedule } })[0]?.reason;
    assert.match(reasonWith(run.spec.schedule), /after all faults were healed/);
    assert.match(reasonWith([]), /after the workload/);
  });

  it('are empty for a run that went as planned', () => {
    assert.deepEqual(kinds(complete, fault({ kind: 'installed' })), []);
  });

  it('are inconclusive if a fault could not be injected', () => {
    assert.deepEqual(kinds(complete, fault({ kind: 'failed', error: 'EPERM' })), [
      ['fault-missing', 'unknown'],
    ]);
  });

  it('list exactly the required faults that never took effect', () => {
    const about = recorded(complete);
    const killed = { ...fault({ kind: 'installed' }), leader: 'n1' };
    const reasons = (...require: readonly string[]) =>
      findings({ ...about, spec: { ...about.spec, require: [...require] } }, measured(killed)).map(
        ({ kind, valid, reason }) => [kind, valid, reason],
      );
    assert.deepEqual(reasons('kill', 'kill:leader'), []);
    assert.deepEqual(reasons('kill:follower', 'pause'), [
      ['fault-missing', 'unknown', 'the required kill on follower never took effect'],
      ['fault-missing', 'unknown', 'the required pause never took effect'],
    ]);
  });

  it('are inconclusive for an interrupted run', () => {
    assert.deepEqual(kinds(complete.slice(0, 2)), [['interrupted', 'unknown']]);
  });

  it('do not blame the system if a proxy failed to heal a fault', () => {
    const unserved = complete.filter((line) => line.node !== 'n2');
    const healing = (error: string): Line => ({
      ...phase(15, 'x'),
      f: 'heal-partition',
      value: { index: 0, isHarnessFailure: error.startsWith('Toxiproxy') },
      error,
    });
    const about = (error: string) =>
      findings(
        recorded([...unserved.slice(0, 2), healing(error), ...unserved.slice(2)]),
        measured(fault({ kind: 'installed' })),
      ).find(({ reason }) => reason.includes('did not serve'));
    const proxy = about('Toxiproxy did not answer DELETE http://127.0.0.1:1/proxies/a: no answer');
    assert.deepEqual([proxy?.kind, proxy?.valid], ['fault-not-healed', 'unknown']);
    assert.match(proxy?.reason ?? '', /n2 did not serve .* not all faults were healed: Toxiproxy/);
    // A killed node that fails to restart is the system's fault.
    const node = about('n2 did not come up within 15 s');
    assert.deepEqual([node?.kind, node?.valid], ['not-recovered', false]);
  });

  it('name the nodes that serve no client after healing', () => {
    const unserved = complete.filter((line) => line.node !== 'n2');
    const [finding] = findings(recorded(unserved), measured(fault({ kind: 'installed' })));
    assert.equal(finding?.kind, 'not-recovered');
    assert.match(finding.reason, /n2/);
    assert.doesNotMatch(finding.reason, /n1/);
  });

  it('do not blame the system for a stall if the clock mechanism may break timed waits', () => {
    const unserved = complete.filter((line) => line.node !== 'n2');
    const stallAfter = (reading: object) => {
      const value = { detail: { measured: { n2: { offsetMs: 500, rate: 1, ...reading } } } };
      const skew: Line = { time: 1, type: 'info', process: 'nemesis', f: 'clock', value };
      return findings(recorded([skew, ...unserved]), measured(fault({ kind: 'installed' })))[0];
    };
    assert.equal(stallAfter({})?.valid, false);
    const excused = stallAfter({ caveat: 'waits may stall' });
    assert.equal(excused?.valid, 'unknown');
    assert.match(excused.reason, /n2 did not serve .* may be the cause: waits may stall/);
  });

  it('do not blame nodes that left or joined after healing', () => {
    const marked = (members: readonly string[]) => {
      const mark: Line = {
        time: 35,
        type: 'info',
        process: 'nemesis',
        f: 'members',
        value: members,
      };
      const lines = [phase(20, 'final'), ok(30, 'n1'), mark, phase(40, 'end')];
      return kinds(lines, fault({ kind: 'installed' }));
    };
    assert.deepEqual(marked(['n1', 'n2']), [['not-recovered', false]]);
    assert.deepEqual(marked(['n1', 'n3']), []);
  });

  it('blame the system for a node crash', () => {
    const exit: Line = { time: 5, type: 'info', process: 'nemesis', f: 'node-exit', node: 'n1' };
    assert.deepEqual(kinds([...complete, exit], fault({ kind: 'installed' })), [
      ['node-exit', false],
    ]);
    const crash = {
      ...exit,
      error: 'it ended by SIGSEGV; last words',
      value: { signal: 'SIGSEGV' },
    };
    assert.deepEqual(kinds([...complete, crash], fault({ kind: 'installed' })), [
      ['node-exit', false],
    ]);
  });

  const killed = { error: 'it ended by SIGKILL; ready', value: { signal: 'SIGKILL' } };

  it('are inconclusive if a node was killed externally or ran out of disk', () => {
    const exit: Line = { time: 5, type: 'info', process: 'nemesis', f: 'node-exit', node: 'n1' };
    for (const cause of [
      killed,
      { error: 'it ended with exit code 70; FATAL cannot write: ENOSPC: no space left on device' },
    ]) {
      assert.deepEqual(kinds([...complete, { ...exit, ...cause }], fault({ kind: 'installed' })), [
        ['node-exit', 'unknown'],
      ]);
    }
  });

  it('excuse a stall during which a node was lost to an external cause', () => {
    const stall: Line = {
      ...phase(90, 'x'),
      f: 'stall',
      value: { rule: 'healed-cluster-serves', fromNs: 40 },
      error: 'there was no response to write at n2',
    };
    const findingsWith = (f: string, time: number, cause: object) => {
      const exit: Line = { time, type: 'info', process: 'nemesis', f, node: 'n2', ...cause };
      const lines = [...complete, stall, exit].toSorted((a, b) => a.time - b.time);
      return kinds(lines, fault({ kind: 'installed' }));
    };
    const [stalled, excused] = [
      ['not-recovered', false],
      ['not-recovered', 'unknown'],
    ];
    assert.deepEqual(findingsWith('node-exit', 50, killed), [['node-exit', 'unknown'], excused]);
    assert.deepEqual(findingsWith('node-lost', 50, { error: 'its log is damaged' }), [excused]);
    // Not excused: an exit before the liveness check, an exit after the stall, and a crash.
    assert.deepEqual(findingsWith('node-exit', 15, killed), [['node-exit', 'unknown'], stalled]);
    assert.deepEqual(findingsWith('node-exit', 95, killed), [['node-exit', 'unknown'], stalled]);
    assert.deepEqual(findingsWith('node-exit', 50, { error: 'panic' }), [
      ['node-exit', false],
      stalled,
    ]);
  });

  it('do not require service after an external kill', () => {
    const exit: Line = {
      time: 5,
      type: 'info',
      process: 'nemesis',
      f: 'node-exit',
      node: 'n2',
      ...killed,
    };
    const unserved = complete.filter((line) => line.type !== 'ok');
    assert.deepEqual(kinds([...unserved, exit], fault({ kind: 'installed' })), [
      ['node-exit', 'unknown'],
    ]);
  });

  it('are inconclusive if reads return no value', () => {
    const { value: _, ...silent } = ok(32, 'n1');
    assert.deepEqual(kinds([...complete, silent], fault({ kind: 'installed' })), [
      ['no-value', 'unknown'],
    ]);
  });

  it('are inconclusive if healing failed, even without visible effect', () => {
    const healing: Line = {
      time: 9,
      type: 'info',
      process: 'nemesis',
      f: 'heal-kill',
      value: { index: 0, target: 'one', resolved: ['n2'] },
    };
    assert.deepEqual(kinds([...complete, healing], fault({ kind: 'installed' })), []);
    const failed = { ...healing, error: 'node n2 did not answer within 15000 ms' };
    assert.deepEqual(kinds([...complete, failed], fault({ kind: 'installed' })), [
      ['fault-not-healed', 'unknown'],
    ]);
  });

  describe('a healthy majority', () => {
    const second = 1e9;
    /** One request per node every 100 ms, which succeeds unless `isDown`. */
    const requests = (isDown: (node: string, s: number) => boolean): Line[] =>
      Array.from({ length: 200 }, (_, i) => i / 10).flatMap((s) =>
        ['n1', 'n2', 'n3'].flatMap((node, process): Line[] => [
          { time: s * second, type: 'invoke', process, f: 'read', node },
          {
            time: (s + 0.05) * second,
            type: isDown(node, s) ? 'fail' : 'ok',
            process,
            f: 'read',
            node,
          },
        ]),
      );
    const cut = (
      fromS: number,
      untilS: number,
      resolved: readonly string[],
      kind = 'pause',
    ): Line[] => {
      const value = { index: 0, target: 'majority', resolved, outcome: { kind: 'installed' } };
      const line = (s: number, f: string, type: 'invoke' | 'info'): Line => ({
        time: s * second,
        type,
        process: 'nemesis',
        f,
        value,
      });
      return [
        line(fromS, kind, 'invoke'),
        line(fromS + 0.01, kind, 'info'),
        line(untilS, `heal-${kind}`, 'invoke'),
        line(untilS + 0.01, `heal-${kind}`, 'info'),
      ];
    };
    const stallsIn = (faults: readonly Line[], isDown: (node: string, s: number) => boolean) => {
      const lines = [phase(0, 'main'), ...faults, ...requests(isDown), phase(20 * second, 'heal')];
      const about = recorded(lines.toSorted((a, b) => a.time - b.time));
      const spec = { ...about.spec, nodes: 3, clients: 3, schedule: [] };
      const found = findings({ ...about, spec }, measured());
      return found.filter(({ kind }) => kind === 'standstill');
    };

    it('must serve within 30 election timeouts (9 s) of healing', () => {
      const found = stallsIn(cut(2, 4, ['n1']), (_, s) => s >= 2 && s < 14);
      assert.equal(found.length, 1);
      assert.equal(found[0]?.valid, false);
      assert.match(
        found[0]?.reason ?? '',
        /^n1, n2, n3 were healthy and connected from 4\.0 to 13\.0 s/,
      );
      assert.deepEqual(
        stallsIn(cut(2, 4, ['n1']), (_, s) => s >= 2 && s < 12.5),
        [],
      );
    });

    it('must serve during a custom fault only if that declares stopsNodes', () => {
      const schema = z.strictObject({ kind: z.literal('freeze') });
      const plans = () => [{ parameters: { kind: 'freeze' }, target: 'one', weight: 1 }];
      const findingsWith = (about: object): number => {
        const heal = async () => undefined;
        addFault({ kind: 'freeze', summary: 'x', schema, plans, inject: heal, heal, ...about });
        try {
          return stallsIn(cut(2, 19, ['n1'], 'freeze'), (_, s) => s >= 2 && s < 19).length;
        } finally {
          removeFault('freeze');
        }
      };
      assert.equal(findingsWith({ stopsNodes: true }), 1);
      assert.equal(findingsWith({}), 0);
    });

    it('is the only group of nodes that must make progress', () => {
      assert.deepEqual(
        stallsIn(cut(2, 19, ['n1', 'n2']), (_, s) => s >= 2 && s < 19),
        [],
      );
      assert.deepEqual(
        stallsIn(cut(2, 19, ['n1']), (node, s) => node === 'n1' && s >= 2 && s < 19),
        [],
      );
    });
  });
});
