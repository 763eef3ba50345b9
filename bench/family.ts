/**
 * Compares the built-in algorithms by downtime in each leader failure mode, and by cost per
 * operation. It uses five nodes in deterministic simulation.
 *
 *     npm run bench -- family [--seeds 10]
 */

import { parseArgs } from 'node:util';
import type { Schedule } from '#nemesis/schedule/schedule';
import { entriesOf, validateSchedule } from '#nemesis/schedule/validate';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { quantileOf } from '#packages/core/metrics/quantile-bounds';
import { Outages } from '#packages/core/metrics/waits';
import { duration } from '#reports/kit/text';
import { type Simulated, simulate } from '#src/run/public/simulate';
import { buildSpec, nodeNames } from '#src/run/spec/build-spec';
import { systems } from '#src/systems/index';

const algorithms = [
  'raft',
  'paxos',
  'omni-paxos',
  'viewstamped',
  'disk-paxos',
  'caspaxos',
  'pbft',
] as const;

/** Each fault lasts for the rest of the run. */
const failureModes = {
  'leader killed': { kind: 'kill', toAnother: false },
  'leader cut off': { kind: 'partition', toAnother: false },
  'leader paused': { kind: 'pause', toAnother: false },
  'leader and another killed': { kind: 'kill', toAnother: true },
} as const;
type FailureMode = (typeof failureModes)[keyof typeof failureModes];

const nodes = 5;
/** Enough that some clients are free while others wait for the failed leader. */
const clients = 100;
const fromMs = 3000;
const holdMs = 12_000;

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '10' } } });
const seeds = Array.from({ length: Number(values.seeds) }, (_, i) => i + 1);

/** In a leaderless system, two fixed nodes replace the leader and the follower. */
function scheduleOf(system: string, { kind, toAnother }: FailureMode): Schedule {
  const [leader, follower] =
    systems.get(system)?.leaderless === true ? ['n1', 'n2'] : ['leader', 'follower'];
  const targets = toAnother ? [leader, follower] : [leader];
  const entries = targets.map((target) => ({ at: fromMs, for: holdMs, fault: kind, target }));
  return entriesOf(validateSchedule(entries, { nodes: nodeNames(nodes) }));
}

/** Runs with this failure mode, or without faults. */
async function run(system: string, seed: number, mode?: FailureMode): Promise<Simulated> {
  const schedule = mode === undefined ? [] : scheduleOf(system, mode);
  const time = (fromMs + holdMs) / 1000;
  const size = { nodes, clients, time };
  const result = await simulate(buildSpec({ system, world: 'sim', ...size, schedule }, seed));
  const missed = result.faults.find(({ outcome }) => outcome.kind !== 'installed');
  if (missed !== undefined) {
    throw new Error(`${system}, seed ${seed}: ${JSON.stringify(missed.outcome)}`);
  }
  return result;
}

const median = (values: readonly number[]): number =>
  quantileOf(
    values.toSorted((a, b) => a - b),
    0.5,
  );

/** The median of the longest outage, or "stops" if the cluster does not recover. */
async function downtime(system: string, mode: FailureMode): Promise<string> {
  const ms: number[] = [];
  for (const seed of seeds) {
    const { history } = await run(system, seed, mode);
    const held = { fromNs: fromMs * 1e6, toNs: (fromMs + holdMs) * 1e6 };
    const outages = new Outages(attemptsOf(history), 0);
    const hasStopped = outages.downtimeMs({ ...held, fromNs: held.toNs - 3e9 }) === 3000;
    ms.push(hasStopped ? Number.POSITIVE_INFINITY : outages.longestMs(held));
  }
  const typical = median(ms);
  return typical === Number.POSITIVE_INFINITY ? 'stops' : duration(typical);
}

/** Messages and fsyncs per successful operation, without faults. */
async function cost(system: string): Promise<readonly string[]> {
  const { history, counters } = await run(system, 1);
  const succeeded = history.filter(({ type }) => type === 'ok').length;
  return [counters.messages, counters.fsyncs].map((count) => (count / succeeded).toFixed(1));
}

const line = (cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);

line(['', ...Object.keys(failureModes), 'messages', 'syncs']);
line(['---', ...Array.from({ length: Object.keys(failureModes).length + 2 }, () => '---:')]);
for (const system of algorithms) {
  const cells: string[] = [];
  for (const mode of Object.values(failureModes)) cells.push(await downtime(system, mode));
  line([`\`${system}\``, ...cells, ...(await cost(system))]);
}
