/**
 * Single-decree consensus: several clients propose a value for each key, and each learns the
 * decided one.
 */

import { z } from 'zod';
import { agreement } from '#checkers/agreement';
import { keyName } from '#checkers/identity';
import type { Call } from '#packages/core/client/connection';
import { numbered } from '#packages/core/generator/index';
import type { History, Invocation, Key } from '#packages/core/history/operation';
import { activeKeysOption, integerOption } from './key-options.ts';
import { completing } from './keyed.ts';
import type { Marker } from './native.ts';
import type { Workload, WorkloadKind } from './workload.ts';

export const consensusOptions = z.strictObject({
  activeKeys: activeKeysOption(3),
  proposalsPerKey: integerOption(12, 1, 1_000_000, 'proposals for a key before it is retired'),
});
type Options = z.infer<typeof consensusOptions>;

/**
 * The `n`th proposal of the run proposes n + 1, so that a decided value identifies its proposal.
 */
function proposal(n: number, { activeKeys, proposalsPerKey }: Options): Invocation {
  // Keys are retired in groups.
  const group = Math.floor(n / (activeKeys * proposalsPerKey));
  return { f: 'decide', key: `d${group * activeKeys + (n % activeKeys)}`, value: n + 1 };
}

/** No client proposes this value during the workload. It fits every type of 32 bits. */
const lateValue = 1_000_000_000;

/** Reads a decided key. */
export const lateProposal = (key: Key): Invocation => ({ f: 'decide', key, value: lateValue });

const call = ({ key, value }: Invocation): Call => ({ f: 'decide', key: keyName(key), value });

/**
 * Late proposals for decided keys, which must still return the decided value. No client has
 * proposed their values before.
 */
function finalOperations(history: History, count: number): readonly Invocation[] {
  const keys = new Set<Key>();
  for (let i = history.length - 1; i >= 0 && keys.size < count; i -= 1) {
    const op = history[i];
    if (op?.type === 'ok' && op.key !== undefined) keys.add(op.key);
  }
  return [...keys].map((key, i) => ({ f: 'decide', key, value: lateValue + i }));
}

/** A request for a key that no test reaches. It has the form of the workload's own keys. */
const reserved = (n: number, value: number): Call & Invocation => ({
  f: 'decide',
  key: `d${9_000_000 + n}`,
  value,
});

/** Decides each value on a key of its own, and reads it by proposing another value. */
export const decisionMarker: Required<Marker<Call & Invocation>> = {
  write: (value) => reserved(value, value),
  read: reserved(1, lateValue),
  readOf: (value) => reserved(value, lateValue),
  shows: (result, value) => result === value,
};

export const consensus: WorkloadKind<Options> = {
  name: 'consensus',
  summary: 'several clients propose a value for each key; all must learn the same proposed value',
  options: consensusOptions,
  magnitudes: {
    activeKeys: { min: 1, max: 300, scales: 'keys' },
    proposalsPerKey: { min: 10, max: 1000, scales: 'lifetime' },
  },
  // A node may serve a decided key from memory, where a replicated log orders every request.
  fixedMix: { proposalsPerKey: 1 },
  create: (options): Workload => ({
    name: 'consensus',
    claim: 'All processes learn the same value for each key, and that value was proposed.',
    generator: numbered((n) => proposal(n, options)),
    probe: { f: 'decide', key: 'd0', value: 0 },
    repeatableWrites: ['decide'],
    finalOperations: (history) => finalOperations(history, 2 * options.activeKeys),
    finalReads: { read: lateProposal },
    call,
    completion: completing(
      () => false,
      (_, value) => ({ type: 'ok', value }),
    ),
    checkers: [agreement()],
  }),
};
