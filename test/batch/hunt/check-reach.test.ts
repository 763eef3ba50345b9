/**
 * Every check reaches every way to connect a system: the plans of any 100 consecutive seeds have
 * it, or else the hunt names it as untested. No test runs here.
 */

import assert from 'node:assert/strict';
import { enterCommandScope } from '#packages/core/command-scope';
import { requiredClaims } from '#src/batch/hunt/situations/claims';
import { strategyOf } from '#src/batch/hunt/strategies';
import { checkersOf } from '#src/run/analyze/verdict';
import { workloadOf } from '#src/run/folder/recorded';
import { rules } from '#src/run/rules/all';
import { finalChecks, finalChecksOf } from '#src/system-kind/tolerance';
import { addMaelstrom, addStepped, addSystem, algorithmOf } from '#src/systems/index';

const window = 100;
/** It includes the seeds at which a hunt of stepped nodes leaves the explorer. */
const seeds = Array.from({ length: 180 }, (_, i) => 420 + i);

const call = async () => [];
const events = { leader: 'leads (?<term>\\d+)' };
const operations = ['read', 'write', 'transfer', 'membership'];

const server = (fields) => () => {
  addSystem({ name: 'mine', command: () => ['kv'], connect: () => ({}), ...fields }, 'x.ts');
  return { system: 'mine', systemFile: 'x.ts' };
};
const fullServer = server({
  leads: call,
  members: call,
  add: call,
  remove: call,
  transfer: call,
  events,
  tolerates: 'minority',
});
const stepped =
  (fields = {}, subject = {}) =>
  () => {
    const adapter = { name: 'mine', stepped: { command: 'x', operations }, ...fields };
    addStepped(adapter, 'x.yaml', 'x.yaml');
    return { system: 'mine', ...subject };
  };
const maelstrom = () => {
  const node = { command: 'x', durable: true };
  addMaelstrom(
    { name: 'mine', maelstrom: node, events, tolerates: 'minority' },
    'x.yaml',
    'x.yaml',
  );
  return { system: 'mine' };
};
const named = (system) => () => ({ system });

const ofOperations = ['transfers', 'reconfiguration'];
const bare = { stepped: { command: 'x' } };

/** Each with its worlds, and the final checks that cannot apply to it. */
const ways = {
  'a built-in algorithm': [named('raft'), 'sim', ['survivors']],
  'a built-in server': [named('raft'), 'real', ['survivors', ...ofOperations]],
  'a leaderless algorithm': [named('caspaxos'), 'sim', ['survivors', 'idle', ...ofOperations]],
  'a shipped server': [named('etcd'), 'real', []],
  'a server': [fullServer, 'sim real', []],
  'a server that declares nothing': [server({}), 'sim', ['idle', ...ofOperations]],
  'a Maelstrom node': [maelstrom, 'sim real', ofOperations],
  'stepped nodes': [stepped(), 'sim real', []],
  'stepped nodes without episodes': [stepped({}, { consistencyModels: ['sequential'] }), 'sim', []],
  'stepped nodes outside the loop': [stepped({}, { closedLoop: true }), 'sim', []],
  'stepped nodes without operations': [stepped(bare), 'sim', ofOperations],
  'stepped nodes that rotate': [stepped({ stableLeader: false }), 'sim', ['idle']],
  'leaderless nodes': [stepped({ ...bare, leaderless: true }), 'sim', ['idle', ...ofOperations]],
} as const;

/** The options of `sim.finalChecks` behind the rules that only an inspection can check. */
const inspections = {
  'state-is-bounded': ['bounded-state', 'state-probe'],
  'old-data-is-released': ['canary'],
  'catch-up-keeps-leader': ['catch-up'],
};

type Reaches = (spec) => boolean;

/** By check: whether a plan reaches it. Omits what `untested` leaves without a final check. */
function checksOf(sample, untested: readonly string[]): Map<string, Reaches> {
  const has = (name) => (spec) => finalChecksOf(spec).includes(name);
  const inspects = (name) => (spec) => spec.sim?.finalChecks?.includes(name) === true;
  const all = new Map<string, Reaches>();
  for (const name of finalChecks) if (!untested.includes(name)) all.set(name, has(name));
  for (const rule of rules) {
    if (rule.otherwise !== 'liveness failure') continue;
    // Only simulated built-in algorithms are inspected.
    const isInspected = sample.world === 'sim' && algorithmOf(sample.system) !== undefined;
    if (rule.needs?.includes('node memory') && !isInspected) continue;
    const needed = rule.finalChecks?.filter((name) => !untested.includes(name)).map(has);
    for (const name of inspections[rule.name] ?? []) all.set(name, inspects(name));
    if (needed?.length === 0) continue;
    all.set(rule.name, (spec) => needed?.some((one) => one(spec)) ?? true);
  }
  for (const name of ['log-pattern', 'invariants'])
    all.set(name, (spec) => checkersOf(workloadOf({ spec })).some((one) => one.name === name));
  return all;
}

/** The first seed of 100 that do not reach the check, if there are such. */
function gapIn(plans, reaches: Reaches): number | undefined {
  for (let last = -1; last + window < plans.length;) {
    const found = plans.slice(last + 1, last + 1 + window).findLastIndex(reaches);
    if (found < 0) return seeds[last + 1];
    last += found + 1;
  }
  return undefined;
}

describe('any 100 consecutive seeds reach every check', () => {
  for (const [way, [register, worlds, impossible]] of Object.entries(ways)) {
    for (const world of worlds.split(' ')) {
      it(`of ${way} (${world})`, () => {
        using _ = enterCommandScope();
        const subject = register();
        const plans = seeds.map((seed) =>
          strategyOf(subject.system, world).generate(subject, seed),
        );
        const gaps = [...checksOf(plans[0], impossible)].flatMap(([name, reaches]) => {
          const seed = gapIn(plans, reaches);
          return seed === undefined ? [] : `${name} from seed ${seed}`;
        });
        const untested = requiredClaims(subject, world).filter(({ kind }) => kind === 'liveness');
        assert.deepEqual(
          { gaps, untested: untested.map(({ name }) => name).toSorted() },
          { gaps: [], untested: impossible.toSorted() },
        );
      });
    }
  }
});
