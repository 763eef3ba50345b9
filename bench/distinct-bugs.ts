/**
 * How many of five planted bugs that are active at once does one hunt list, and how many twice?
 * Needs Cargo and x86-64 Linux.
 *
 *     npm run bench -- distinct-bugs [--cpu 300] [--seed 70000] [--shrink-budget 0] [SET...]
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import { showing } from '#src/batch/hunt/known/match';
import { type Repro, readRepro } from '#src/batch/hunt/repro/repro';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { loadSystemFile } from '#src/run/spec/system-files';
import { tuning } from './protocol-bugs/bugs/tuning.ts';
import { adapterName, build, type Mode } from './protocol-bugs/build.ts';
import type { Server } from './protocol-bugs/plant.ts';
import { withCpuTime } from './tree-cpu.ts';

/** The tuning half, planted so that several bugs can be active. */
const combinable = tuning.map((bug) => ({
  ...bug,
  edits: bug.edits.map((edit) => ({
    ...edit,
    text: edit.text.replaceAll('BUG', `planted_bug().contains("${bug.name}")`),
  })),
}));

/** Its option `bug` takes names that are joined by `+`. */
function adapterOf(server: Server, mode: Mode): string {
  const folder = build(join(homedir(), '.cache', 'dissent', 'triage'), combinable, ['planted']);
  return join(folder, 'planted', adapterName(server, mode));
}

/** Bugs that are known to violate the same rule are in different sets: a hunt lists them as one. */
const sets: Readonly<Record<string, readonly [Server, ...string[]]>> = {
  a: [
    'raft',
    'match-index-kept',
    'votes-kept',
    'read-without-quorum',
    'figure-8',
    'vote-ignores-length',
  ],
  b: [
    'raft',
    'heartbeat-commits-tail',
    'stale-vote-counted',
    'read-without-quorum',
    'commit-on-two',
    'vote-ignores-length',
  ],
  c: [
    'paxos',
    'longest-log-adopted',
    'recovery-lowers-promise',
    'promise-counted-as-accept',
    'gap-ignored',
    'accept-below-promise',
  ],
};

/** Each forbids the very step that the bug takes, which decides among several needed bugs. */
const ownRules: Readonly<Record<string, string>> = {
  'match-index-kept': 'commit-within-match',
  'heartbeat-commits-tail': 'commit-within-match',
  'votes-kept': 'election-quorum',
  'stale-vote-counted': 'election-quorum',
  'figure-8': 'commit-own-term',
  'commit-on-two': 'commit-quorum',
  'vote-ignores-length': 'up-to-date-vote',
  'recovery-lowers-promise': 'I8 monotone-term',
  'accept-below-promise': 'I26 promise-respected',
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    cpu: { type: 'string', default: '300' },
    seed: { type: 'string', default: '70000' },
    'shrink-budget': { type: 'string', default: '0' },
    out: { type: 'string', default: 'store/distinct-bugs' },
  },
});

async function hunt(adapter: string, bugs: readonly string[], out: string): Promise<HuntResult> {
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const args = [
    join(import.meta.dirname, '..', 'bin', 'dissent.js'),
    'hunt',
    adapter,
    ...'--world=sim --workers=1 --runs=1000000 --failures=20 --json'.split(' '),
    `--seed=${values.seed}`,
    `--shrink-budget=${values['shrink-budget']}`,
    `--system-options=${JSON.stringify({ bug: bugs.join('+') })}`,
    `--out=${out}`,
  ];
  const { stdout, stderr } = await withCpuTime(process.execPath, args, undefined, (used, child) => {
    if (used >= Number(values.cpu) && !child.killed) child.kill('SIGINT');
  });
  if (stdout === '') throw new Error(stderr);
  writeFileSync(join(out, 'hunt.log'), stderr);
  return JSON.parse(stdout) as HuntResult;
}

/** The bugs without which the test no longer fails. One may only have changed its execution. */
async function neededBy({ spec, failure }: Repro, bugs: readonly string[]): Promise<string[]> {
  const fails = async (active: readonly string[], seed = spec.seed): Promise<boolean> => {
    const systemOptions = { ...spec.systemOptions, bug: active.join('+') || 'none' };
    const outcome = await runSimulated({ ...spec, seed, systemOptions });
    return showing(failure.signature, outcome) !== undefined;
  };
  let needed = [...bugs];
  for (const bug of bugs) {
    const others = needed.filter((one) => one !== bug);
    if (await fails(others)) needed = others;
  }
  const named = needed.find((bug) => ownRules[bug] === failure.name);
  if (named !== undefined) return [named];
  for (let seed = 1; seed <= 10 && needed.length > 1; seed += 1)
    for (const bug of needed) if (await fails([bug], seed)) return [bug];
  return needed;
}

for (const name of positionals.length > 0 ? positionals : Object.keys(sets)) {
  const [server, ...bugs] = sets[name] ?? [];
  if (server === undefined) throw new RangeError(`no set ${name}; allowed: a, b, c`);
  const adapter = adapterOf(server, 'messages');
  const { failures, runs } = await hunt(adapter, bugs, resolve(values.out, name));
  await loadSystemFile(adapter);
  const causes: string[] = [];
  for (const { seed, signatures = [], repro } of failures) {
    const needed = await neededBy(readRepro(repro), bugs);
    if (needed.length === 1) causes.push(...needed);
    console.log(`  seed ${seed}  ${signatures[0]}  ${needed.join(' + ') || 'no planted bug'}`);
  }
  const { size } = new Set(causes);
  console.log(
    `set ${name}: ${size} of ${bugs.length} bugs in ${runs} tests; duplicates: ${causes.length - size}; not attributed: ${failures.length - causes.length}`,
  );
}
