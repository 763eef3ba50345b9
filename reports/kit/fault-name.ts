/** What a fault and its recovery are called in every report. */

import type { FaultFigures } from '#packages/core/metrics/types';
import type { Results } from '../run/results.ts';
import { duration } from './text.ts';

/** `kill`, `kill (rolling)`, `partition (halves)`. The default shape is omitted. */
export function nameOf({ kind, parameters }: Pick<FaultFigures, 'kind' | 'parameters'>): string {
  const of = (name: string): unknown =>
    typeof parameters === 'object' && parameters !== null
      ? Reflect.get(parameters, name)
      : undefined;
  const shape = of('shape') ?? of('pattern');
  const isUsual = typeof shape !== 'string' || shape === 'isolate' || shape === 'once';
  const details = [
    ...(isUsual ? [] : [shape]),
    ...(kind === 'kill' && of('graceMs') ? ['SIGTERM'] : []),
  ];
  return details.length === 0 ? kind : `${kind} (${details.join(', ')})`;
}

/**
 * A fault can have effects from the start of its injection, which may take long on a real cluster.
 */
export const onsetMs = ({ begunMs, startMs }: Pick<FaultFigures, 'begunMs' | 'startMs'>): number =>
  begunMs ?? startMs;

/** What the name of an injected fault depends on. Both its figures and its window have this. */
export interface Injection
  extends Pick<
    FaultFigures,
    'kind' | 'target' | 'resolved' | 'leader' | 'diskCalls' | 'parameters' | 'observation'
  > {
  readonly strikes?: readonly Pick<
    NonNullable<FaultFigures['strikes']>[number],
    'kind' | 'node' | 'outcome'
  >[];
}

/**
 * The affected nodes. If a partition targets a majority, the others are isolated. Without
 * `strikes`, the targets count as affected.
 */
export const hitOf = ({
  resolved,
  strikes,
}: Pick<Injection, 'resolved' | 'strikes'>): readonly string[] =>
  strikes === undefined ? resolved : [...new Set(strikes.map(({ node }) => node))];

/** A safety violation may end a run at once, and shrinking may leave it without operations. */
export const showsOutages = ({ failure, counts }: Pick<Results, 'failure' | 'counts'>): boolean =>
  counts.ok + counts.fail + counts.info > 0 && (failure === undefined || failure.by === 'liveness');

/** A repro may end before any client was served, and that is no outage. */
export const showsAvailability = (results: Pick<Results, 'failure' | 'counts'>): boolean =>
  results.counts.ok > 0 || showsOutages(results);

/** `274 ms`; `274 ms without n3` if that node was permanently lost; `never`; `not observed`. */
export function recoveryOf(
  { recoveryMs, givenUp = [] }: FaultFigures,
  results: Pick<Results, 'failure' | 'counts'>,
): string {
  if (recoveryMs === null) return showsOutages(results) ? 'never' : 'not observed';
  const without = givenUp.length === 0 ? '' : ` without ${givenUp.join(', ')}`;
  return `${duration(recoveryMs)}${without}`;
}

/** `latencyMs: 20` is `latency 20 ms`; pairs of nodes are `n1–n3`. */
function parameterOf(name: string, value: unknown): string {
  const words = name
    .replace(/Ms$/, '')
    .replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    .trim();
  return `${words} ${worded(value)}${name.endsWith('Ms') ? ' ms' : ''}`;
}

function worded(value: unknown): string {
  if (!Array.isArray(value)) return typeof value === 'string' ? value : JSON.stringify(value);
  return value
    .map((one: unknown) => (Array.isArray(one) ? one.map(worded).join('–') : worded(one)))
    .join(', ');
}

/** Parameters but for the kind: `shape isolate, style hold`. */
export function parametersOf({ parameters }: Pick<FaultFigures, 'parameters'>): string {
  if (typeof parameters !== 'object' || parameters === null) return '';
  return Object.entries(parameters)
    .filter(([name]) => name !== 'kind')
    .map(([name, value]) => parameterOf(name, value))
    .join(', ');
}

/** Nodes in the order given, three or more in a row as one: `n1–n3`, `n5`. */
export function rangesOf(nodes: readonly string[]): string[] {
  const runs: string[][] = [];
  for (const node of nodes) {
    const run = runs.at(-1);
    const last = run?.at(-1);
    if (run !== undefined && last !== undefined && follows(last, node)) run.push(node);
    else runs.push([node]);
  }
  return runs.flatMap((run) => (run.length < 3 ? run : [`${run[0] ?? ''}–${run.at(-1) ?? ''}`]));
}

/** `n3` after `n2`. */
const follows = (node: string, next: string): boolean =>
  next !== node && next === node.replace(/\d+$/, (number) => String(Number(number) + 1));
