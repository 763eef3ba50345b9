/** What each use must show: the correct example passes, and its twin fails. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { skip } from '#test/support/skip';
import { useProjects } from '../sim-stepped/support.ts';
import { type Cell, type Subject, subjectOf } from './subject.ts';
import { type Use, usesOf, type Way, type World, ways, worldsOf } from './ways.ts';

/**
 * The stale reads of a shipped system need a read that closely follows a write. Real elections
 * decide which node lags, so there every node needs a client that reads.
 */
function sizeOf({ kind }: Way, world: World): string {
  const clients = kind === 'shipped' && world === 'real' ? 9 : 3;
  return `--seed 1 --nodes ${kind === 'running' ? 1 : 3} --clients ${clients} --rate ${kind === 'shipped' ? 300 : 15}`;
}

/** An emulated workload could hide a bug of writes. */
const workloadOf = ({ kind }: Way): string => (kind === 'machine' ? '' : ' --workload register');

/** Without a replica that lags, a real stale read depends on the machine's load. */
const faultsOf = ({ kind }: Way, world: World): string | undefined =>
  kind === 'shipped' && world === 'real' ? 'slow-link' : undefined;

function hunt(
  { way }: Cell,
  world: World,
  { dissent, words }: Subject,
  isFaulty: boolean,
  faults?: string,
) {
  const nemesis = faultsOf(way, world) ?? faults;
  const limits = `--runs ${isFaulty ? 10 : 2} --time 4 --workers 1 --shrink-budget 0`;
  const line = `hunt${words} --world ${world} ${sizeOf(way, world)}${workloadOf(way)} ${limits}`;
  return dissent(nemesis ? `${line} --nemesis ${nemesis}` : line, Number(isFaulty));
}

const forBoth =
  (test: (cell: Cell, world: World, subject: Subject, isFaulty: boolean) => Promise<unknown>) =>
  async (cell: Cell, world: World): Promise<void> => {
    for (const isFaulty of [false, true])
      await test(cell, world, await subjectOf(cell, isFaulty), isFaulty);
  };

const comparedUnder: Partial<Record<Way['kind'], object>> = {
  maelstrom: { at: 1500, for: 300, target: 'leader', fault: { kind: 'partition', style: 'drop' } },
  // A stale read needs a follower that lags.
  shipped: { at: 500, for: 2000, target: 'follower', fault: { kind: 'slow-link', latencyMs: 30 } },
};

async function compare(cell: Cell, world: World): Promise<void> {
  const [correct, twin] = [await subjectOf(cell, false), await subjectOf(cell, true)];
  const isRouted = cell.way.kind === 'maelstrom';
  const entry = comparedUnder[cell.way.kind];
  if (entry) correct.schedule(entry);
  // A real Maelstrom workload begins before the first election, which a busy machine delays.
  const seconds = isRouted && world === 'real' ? 7 : 3;
  const size = `${sizeOf(cell.way, world)} --rounds 1 --time ${seconds}${entry ? ' --schedule s.json' : ''}`;
  const line = `compare ${correct.compared} ${twin.compared} --world ${world} ${size}`;
  const output = await correct.dissent(line, 1);
  const runs = globSync(join(correct.cwd, 'store/compare-*/2*/runs/round-*/2*/results.json')).map(
    (file) => JSON.parse(readFileSync(file, 'utf8')),
  );
  const verdicts = runs.map(
    ({ subject, valid }) => `${/faulty|=/.test(subject) ? 'twin' : 'example'} ${valid}`,
  );
  assert.deepEqual(verdicts.sort(), ['example true', 'twin false'], output);
  if (world === 'real' && isRouted) assert.match(output, /Toxiproxy\sserver:\s(embedded|real)/);
  if (isRouted && !cell.way.starter) assert.ok(runs.every(({ cost }) => cost.messagesPerOp > 1));
}

const tests: Record<Use, (cell: Cell, world: World) => Promise<void>> = {
  check: forBoth((_, __, { dissent, words }, isFaulty) =>
    dissent(`check${words} --model cas-register`, Number(isFaulty)),
  ),
  adapter: forBoth(async ({ way }, world, { dissent, words }, isFaulty) => {
    // A smoke test may or may not meet a stale read.
    if (isFaulty && way.kind === 'shipped') return;
    const output = await dissent(`adapter${words} --world ${world}`, Number(isFaulty), {
      msPerRun: 10_000,
    });
    assert.equal(output.includes('✗'), isFaulty, output);
  }),
  hunt: forBoth(hunt),
  async replay(cell, world) {
    const twin = await subjectOf(cell, true);
    // Under faults, one short real attempt may serve too few operations to pass after the fix.
    await hunt(cell, world, twin, true, world === 'real' ? 'none' : undefined);
    const [repro] = globSync('store/hunt/*.repro.json', { cwd: twin.cwd });
    await twin.dissent(`replay ${repro}`, 1);
    const limit = world === 'sim' ? '--variations 2' : '--attempts 1';
    await twin.dissent(`replay ${repro} ${limit}${await twin.fix()}`);
  },
  chaos: forBoth(({ way }, world, { dissent, words }, isFaulty) => {
    // A starter sends no messages.
    const group = way.starter ? 'processes' : 'cuts';
    const limits = `--groups ${group} --minutes ${world === 'sim' ? 5 : 0.1} --workers 1 --shrink-budget 0`;
    const line = `chaos${words} --world ${world}${workloadOf(way)} ${limits}`;
    return dissent(line, Number(isFaulty), { msPerRun: 100_000 });
  }),
  compare,
};

export function describeCells(world: World): void {
  for (const way of ways.filter((one) => worldsOf(one).includes(world))) {
    describe(`${way.name}:`, () => {
      const create = useProjects();
      for (const use of usesOf(way)) {
        const title = `${use} ${world}` as const;
        it(way.gate.includes(title) ? title : `${title} @nightly`, async function () {
          if (way.needs && !executableIn(process.env['PATH'] ?? '', way.needs))
            skip(this, `${way.needs} is not installed`);
          await using owner = new AsyncDisposableStack();
          await tests[use]({ way, context: this, owner, create }, world);
        });
      }
    });
  }
}
