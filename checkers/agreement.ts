/**
 * Black-box safety of consensus: each key has one decided value (agreement), and that value was
 * proposed (validity).
 */

import { BadInput } from '#packages/core/errors';
import type { Key, Operation } from '#packages/core/history/operation';
import { processOf } from '#packages/core/history/source';
import type { Anomaly, ShippedChecker } from './checker.ts';
import { nothingRead } from './found.ts';
import { textOf } from './identity.ts';
import type { CheckerKind } from './kind.ts';
import { counted } from './observe.ts';

/** The state of one key during the scan. */
interface Decision {
  /** The first completion that returned the decided value. */
  first: Operation | undefined;
  /** The values proposed so far, serialized. */
  readonly proposed: Set<string>;
}

/** A broken system has a violation for every key. */
const anomaliesMax = 20;

/**
 * Checks that all `decide` operations on a key return the same value, and that it was proposed. An
 * indeterminate proposal may be the decided one. Linear time.
 */
export const agreement = (): ShippedChecker => ({
  name: 'agreement',
  summary: 'all clients learn the same value for a key, and that value was proposed',
  observationIn: counted('decisions', 'decisions compared'),
  check({ history }) {
    const keys = new Map<Key | undefined, Decision>();
    const anomalies: Anomaly[] = [];
    let decisions = 0;
    /** A completion need not repeat the key. */
    const asked = new Map<Operation['process'], Key | undefined>();
    for (const op of history) {
      if (op.f !== 'decide' || op.process === 'nemesis') continue;
      const key = op.key ?? asked.get(op.process);
      asked.set(op.process, key);
      const known = keys.get(key) ?? { first: undefined, proposed: new Set<string>() };
      keys.set(key, known);
      if (op.type === 'invoke') known.proposed.add(textOf(op.value));
      if (op.type !== 'ok' || op.value === undefined) continue;
      decisions += 1;
      anomalies.push(...judge(op, key, known));
      known.first ??= op;
    }
    const decided = [...keys.values()].filter(({ first }) => first !== undefined).length;
    const counts = { keys: keys.size, keysDecided: decided, decisions };
    if (decisions === 0)
      return { valid: 'unknown', reason: nothingRead, provesNothing: true, ...counts };
    if (anomalies.length === 0) return { valid: true, ...counts };
    return {
      valid: false,
      reason: `${anomalies.length} responses contradict what was decided or proposed`,
      anomalies: anomalies.slice(0, anomaliesMax),
      ...counts,
    };
  },
});

function refuseOthers({ f, process, index }: Operation): void {
  if (f === 'decide' || process === 'nemesis') return;
  throw new BadInput(
    `operation ${index}: ${f} is not a consensus operation. Allowed: decide (proposes a value, returns the decided value). Choose the model that fits the history.`,
  );
}

export const agreementKind: CheckerKind = {
  name: 'agreement',
  summary: 'consensus: all clients learn the same proposed value for a key',
  options: {},
  create(_, alone) {
    const checker = agreement();
    if (alone === undefined) return checker;
    return {
      ...checker,
      check(context) {
        context.history.forEach(refuseOthers);
        return checker.check(context);
      },
    };
  },
};

function judge(op: Operation, key: Key | undefined, { first, proposed }: Decision): Anomaly[] {
  const value = textOf(op.value);
  const what = key === undefined ? '' : ` for ${key}`;
  if (!proposed.has(value)) {
    return [
      {
        name: 'validity',
        explanation: `process ${processOf(op)} learned that ${value} is decided${what}, but no process had proposed it by then`,
        operations: [op],
        impossible: op.index,
      },
    ];
  }
  if (first === undefined || textOf(first.value) === value) return [];
  return [
    {
      name: 'agreement',
      explanation: `process ${processOf(first)} learned that ${textOf(first.value)} is decided${what}, and process ${processOf(op)} that ${value} is`,
      operations: [first, op],
      impossible: op.index,
    },
  ];
}
