/** Compares a checker with the isolation level definitions on one random history. */

import assert from 'node:assert/strict';
import type { CheckResult } from '#checkers/checker';
import { listAppend } from '#checkers/list-append';
import { rwRegister } from '#checkers/rw-register';
import type { TransactionsResult } from '#checkers/transactions/judge';
import { consistencyModel, isAtLeast } from '#checkers/transactions/models';
import { parseHistory } from '#packages/core/history/index';
import type { History } from '#packages/core/history/operation';
import { pick, type Random } from '#packages/core/random/random';
import { definedLevels, type Kind, levelsByDefinition } from './definitions.ts';
import { isPossible, type Semantics } from './oracle.ts';
import { randomHistory, show } from './random.ts';

/** Levels with operational semantics, whose executions can also be enumerated. */
const executions: readonly (readonly [name: string, semantics: Semantics])[] = [
  ['serializable', { isolation: 'serializable', order: 'none' }],
  ['strong-session-serializable', { isolation: 'serializable', order: 'process' }],
  ['strict-serializable', { isolation: 'serializable', order: 'realtime' }],
  ['prefix', { isolation: 'prefix', order: 'none' }],
  ['strong-session-prefix', { isolation: 'prefix', order: 'process' }],
  ['snapshot-isolation', { isolation: 'snapshot', order: 'none' }],
  ['strong-session-snapshot-isolation', { isolation: 'snapshot', order: 'process' }],
  ['strong-snapshot-isolation', { isolation: 'snapshot', order: 'realtime' }],
];

/** Per level, the number of histories that satisfy and violate it. */
export type Tally = Map<string, { held: number; not: number }>;

/** The brute-force definitions are too slow beyond this many writes. */
const writesMax = 8;

const countWrites = (history: History): number =>
  history
    .filter((op) => op.type === 'invoke')
    .flatMap((op) => op.value as readonly (readonly unknown[])[])
    .filter(([f]) => f !== 'r').length;

/**
 * Round-trips the history through a file without indices, where equal times are concurrent.
 * Undefined if that makes the order ambiguous.
 */
function asRead(history: History): History | undefined {
  const text = history.map((op) => `${JSON.stringify({ ...op, index: undefined })}\n`).join('');
  const read = parseHistory(text, { format: 'jsonl' });
  return read.coarse === undefined ? read.history : undefined;
}

function draw(random: Random, kind: Kind): History {
  for (;;) {
    const history = randomHistory(random, {
      kind,
      transactions: 2 + random.below(3),
      keys: 1 + random.below(3),
      spoilOneIn: pick(random, [0, 0, 4, 12]),
      outcomes: random.below(2) === 0,
      readsAll: random.below(2) === 0,
      isolation: pick(random, ['serial', 'snapshot', 'none', 'loose']),
      equalTimesOneIn: pick(random, [0, 2, 4]),
    });
    const read = countWrites(history) <= writesMax ? asRead(history) : undefined;
    if (read !== undefined) return read;
  }
}

function check(
  history: History,
  kind: Kind,
  models?: readonly string[],
  focusFrom = Infinity,
): TransactionsResult {
  const options = models === undefined ? {} : { consistencyModels: models, focusFrom };
  const checker = kind === 'list' ? listAppend(options) : rwRegister(options);
  return checker.check({ history, timeLimitMs: 60_000 }) as TransactionsResult;
}

const explained = ({ anomalies = [] }: CheckResult): string =>
  anomalies.map((one) => `${one.name}: ${one.explanation}`).join('\n\n');

/**
 * Generates a history and compares the excluded levels, the possible levels and the verdict for one
 * model.
 */
export function compare(random: Random, kind: Kind, tally: Tally): void {
  const history = draw(random, kind);
  const right = levelsByDefinition(history, kind);
  const result = check(history, kind);
  const out = new Set([...result.not, ...result.alsoNot]);
  const possible = result.possible.map(consistencyModel);
  for (const name of definedLevels) {
    const isRight = right.has(name);
    const count = tally.get(name) ?? { held: 0, not: 0 };
    tally.set(name, count);
    count[isRight ? 'held' : 'not'] += 1;
    const model = consistencyModel(name);
    const reported = {
      out: out.has(name),
      possible: possible.some((one) => isAtLeast(one, model)),
    };
    const about = `${name}: ${isRight}\n${show(history)}\n${JSON.stringify(result.anomalyCounts)}\n${explained(result)}`;
    assert.deepEqual(reported, { out: !isRight, possible: isRight }, about);
  }
  const requested = pick(random, definedLevels);
  // focusFrom 0 takes the long-history path, which does only the work that this model needs.
  for (const focusFrom of [Infinity, 0]) {
    const verdict = check(history, kind, [requested], focusFrom);
    if (verdict.provesNothing === true) continue;
    assert.equal(
      verdict.valid,
      right.has(requested),
      `${requested}\n${show(history)}\n${explained(verdict)}`,
    );
  }
}

/** Cross-checks the definitions against exhaustive execution. */
export function compareExecutions(random: Random, kind: Kind): void {
  const history = draw(random, kind);
  const right = levelsByDefinition(history, kind);
  for (const [name, semantics] of executions) {
    // A commit replaces the whole value, which would drop a concurrent append.
    if (kind === 'list' && semantics.isolation === 'prefix') continue;
    assert.equal(right.has(name), isPossible(history, semantics), `${name}\n${show(history)}`);
  }
}
