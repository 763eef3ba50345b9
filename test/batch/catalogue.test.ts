import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { moves } from '#src/adapter/stepped/explorer/moves';
import { probes } from '#src/adapter/stepped/explorer/probes';
import { sequences } from '#src/batch/hunt/generate/sequences';
import { situations } from '#src/batch/hunt/situations/table';
import { bugNamed, catalogue, writeProject } from '../../bench/catalogue/all.ts';
import type { Variant } from '../../bench/catalogue/bug.ts';
import { asyncGoBugs } from '../../bench/catalogue/bugs/async-go.ts';
import { chunkedRaftBugs } from '../../bench/catalogue/bugs/chunked-raft.ts';
import { paxosBugs } from '../../bench/catalogue/bugs/paxos.ts';
import { singleDecreeBugs } from '../../bench/catalogue/bugs/single-decree.ts';
import { smallRaft, smallRaftBugs } from '../../bench/catalogue/bugs/small-raft.ts';
import { situationBugs } from '../../bench/catalogue/bugs/small-raft-situations.ts';
import { storeBugs } from '../../bench/catalogue/bugs/stores.ts';
import { changesOf } from '../../bench/catalogue/changes.ts';
import { bugsIn } from '../../bench/catalogue/edited.ts';
import { type Hunted, outcomeOf } from '../../bench/catalogue/outcome.ts';
import { bugOfMove } from '../../bench/moves/bugs.ts';
import { steppedGo, steppedRust } from '../../bench/protocol-bugs/mutants/stepped.ts';

const scratch = () => mkdtempDisposableSync(join(tmpdir(), 'dissent-catalogue-'));

function filesOf(name: string, variant: Variant): (readonly [string, string])[] {
  using folder = scratch();
  writeProject(name, folder.path, variant);
  return readdirSync(folder.path).map((file) => [
    file,
    readFileSync(join(folder.path, file), 'utf8'),
  ]);
}

describe('the catalogue of bugs', () => {
  it('has unique names', () => {
    const names = catalogue.map(({ name }) => name);
    assert.deepEqual(names, [...new Set(names)]);
  });

  it('has a bug for each situation that a hunt reports or gives its own faults', () => {
    for (const [situation, { title, faults, bugs = [] }] of Object.entries(situations)) {
      assert.equal(bugs.length > 0, (title ?? faults) !== undefined, situation);
      for (const bug of bugs) bugNamed(bug);
    }
  });

  it('has the bug of each fault sequence, unless that is one of a released server', () => {
    const others = Object.values(sequences)
      .map(({ bug }) => bug)
      .filter((bug) => !catalogue.some(({ name }) => name.endsWith(`-${bug}`)));
    assert.deepEqual(others, ['sim-hashicorp-696', 'sim-hashicorp-695', 'etcd-15271']);
  });

  it('has the bug that each move and probe of the explorer names', () => {
    assert.deepEqual(Object.keys(bugOfMove), Object.keys({ ...moves, ...probes }));
    for (const need of Object.values(bugOfMove)) if (need) bugNamed(need.bug);
  });

  it('does not pass a twin whose tests were nearly all idle', () => {
    const outcome = (idle) =>
      outcomeOf({ result: { runs: 50, idle }, hasRepro: false, isSpent: true });
    assert.deepEqual([outcome(10), outcome(49)], ['passed', 'inconclusive']);
  });

  it('has edits that apply, parse, and make each bug differ from its twin', () => {
    const edited = [
      smallRaftBugs,
      situationBugs,
      chunkedRaftBugs,
      paxosBugs,
      singleDecreeBugs,
      asyncGoBugs,
      storeBugs,
    ].flat();
    const sources = edited.flatMap(({ name }) => {
      const [bug, twin] = [filesOf(name, 'bug'), filesOf(name, 'twin')];
      assert.notDeepEqual(bug, twin, name);
      return [...bug, ...twin].flatMap(([file, text]) => (/\.(ts|mjs)$/.test(file) ? text : []));
    });
    for (const source of new Set(sources)) transformSync(source, { loader: 'ts' });
  });

  it('can select mutants in the examples of Go and Rust', () => {
    for (const { adapters } of [steppedGo(), steppedRust()])
      for (const adapter of adapters.values()) assert.match(String(adapter), /bug: none/);
  });

  it('refuses a missing or ambiguous anchor', () => {
    using folder = scratch();
    for (const anchor of ['no such code', 'this.term']) {
      const [bug] = bugsIn(smallRaft, [{ name: 'a', defect: '', edits: [[anchor, '']] }]);
      assert.throws(() => bug.write(folder.path, 'bug'), /instead of once/);
    }
  });

  it('counts only a failure within the budget as found, and only evidence as a pass', () => {
    const open = { valid: 'unknown', runs: 9, idle: 0, undecided: 0 } as const;
    for (const [expected, result, isSpent, hasRepro = false] of [
      ['found', { ...open, valid: false }, false, true],
      ['late', { ...open, valid: false }, true, true],
      ['passed', { ...open, valid: true }, false],
      ['passed', open, true],
      ['inconclusive', open, false],
      ['inconclusive', { ...open, undecided: 1 }, true],
      ['inconclusive', { ...open, idle: 9 }, true],
      ['inconclusive', undefined, true],
      ['error', { ...open, harnessErrors: 1 }, true],
      ['error', undefined, false],
    ] as const)
      assert.equal(outcomeOf({ result, isSpent, hasRepro }), expected, JSON.stringify(result));
  });

  it('reports a regression only for two misses of a bug that the other always finds', () => {
    const outcomes = { '+': 'found', '-': 'passed', '?': 'inconclusive', '!': 'error' };
    const rows = ['+++ +--', '+-+ -++', '++- +++', '--- ++-', '- +', '+-- +++', '+?! +++'].map(
      (name) => {
        const [ours, theirs] = name
          .split(' ')
          .map((signs) => signs.split('').map((sign) => ({ outcome: outcomes[sign] }) as Hunted));
        return { name, ours, theirs };
      },
    );
    assert.deepEqual(changesOf(rows), {
      gained: rows.slice(0, 1),
      lost: rows.slice(2),
      regressed: rows.slice(5),
    });
  });
});
