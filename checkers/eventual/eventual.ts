/**
 * Eventual consistency of registers: no value is invented, no acknowledged write is lost, and the
 * replicas converge. Any read may be stale, except the final reads after the replicas had time to
 * converge.
 *
 * A write is lost if its register ends with the initial value, or with a value that its process had
 * already written or read. If only real time orders it after the final value, a logical clock may
 * have ordered it first, and the history cannot tell.
 */

import type { History, Key } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { type CausalOptions, causalKind } from '../causal/causal.ts';
import type { CheckContext, CheckResult, ShippedChecker } from '../checker.ts';
import { isOk } from '../effects.ts';
import { Deadline, Found, verdict } from '../found.ts';
import { identity } from '../identity.ts';
import { type CheckerKind, flag } from '../kind.ts';
import { brief } from '../lists.ts';
import { keyTooLarge } from '../memory.ts';
import { counted } from '../observe.ts';
import { divergence, inventedValue, lostWrite, nameOf, valuesIn } from './anomalies.ts';
import { FinalReads, replicaOf } from './final-reads.ts';
import { readsOnlyFromLeader } from './leader-only.ts';
import { type Access, type Register, registersOf } from './registers.ts';

export interface EventualOptions extends CausalOptions {
  /**
   * Whether a write may be ordered before an earlier one that its process had not seen. Default
   * false: that is inconclusive.
   */
  readonly anyWriteOrder?: boolean;
  /** The size of a live test. Its nodes that never serve again are left to the liveness check. */
  readonly test?: { readonly nodes: number; readonly clients: number };
}

const differ = (reads: readonly Access[]): boolean =>
  new Set(reads.map(({ value }) => identity(value))).size > 1;

const lacksWrite = (register: Register, { value }: Access): boolean =>
  register.overwriteOf(value)?.isDependent === true;

/** The keys whose latest reads in the final phase differ, or lack an acknowledged write. */
export function unconvergedKeys(history: History, options: CausalOptions): readonly Key[] {
  const finalReads = new FinalReads(history);
  const keys: Key[] = [];
  for (const register of registersOf(history, options)) {
    const reads = finalReads.of(register);
    const isUnconverged = differ(reads) || reads.some((read) => lacksWrite(register, read));
    if (isUnconverged && register.key !== undefined) keys.push(register.key);
  }
  return keys;
}

class Analysis {
  readonly found = new Found();
  readonly counts = { keys: 0, acknowledged: 0, reads: 0, lost: 0, reordered: 0 };
  /** The nodes on which every written key must be read. */
  readonly nodes = new Set<string>();
  /** Then any node's final read will do. */
  readonly isLeaderOnly: boolean;
  /** The first final state that looks wrong without proof, and the first that is unknown. */
  doubt: string | undefined;
  unread: string | undefined;
  readonly #finalReads: FinalReads;
  readonly #options: EventualOptions;

  constructor(history: History, options: EventualOptions) {
    this.#options = options;
    this.#finalReads = new FinalReads(history);
    this.isLeaderOnly = readsOnlyFromLeader(history);
    for (const pair of this.isLeaderOnly ? [] : pairs(history)) {
      const node = pair.invoke.node ?? pair.completion?.node;
      if (node === undefined || pair.invoke.index < this.#finalReads.from) continue;
      if (options.test === undefined || isOk(pair)) this.nodes.add(node);
    }
  }

  add(register: Register): void {
    const reads = register.accesses.filter(({ isWrite }) => !isWrite);
    this.counts.keys += 1;
    this.counts.acknowledged += register.acknowledged.length;
    this.counts.reads += reads.length;
    const invented = reads.filter((read) => register.isInvented(read));
    for (const read of invented)
      this.found.add('garbage-read', () => inventedValue(register, read));
    if (invented.length === 0 && register.isWritten) this.#checkFinalState(register);
  }

  #checkFinalState(register: Register): void {
    const reads = this.#finalReads.of(register);
    const settled = reads.filter((read) => this.#finalReads.isSettled(read));
    const proof = settled.find((read) => lacksWrite(register, read));
    const lost = proof && register.overwriteOf(proof.value);
    if (proof && lost && reads.every((read) => lacksWrite(register, read))) {
      this.counts.lost += lost.survivor === undefined ? register.acknowledged.length : 1;
      this.found.add('lost-write', () => lostWrite(register, lost, proof, reads));
    } else if (proof !== undefined || differ(settled)) {
      this.found.add('divergent-replicas', () => divergence(register, reads));
    } else this.#noteDoubts(register, reads);
  }

  #noteDoubts(register: Register, reads: readonly Access[]): void {
    const [first] = reads;
    const unread = [...this.nodes.difference(new Set(reads.map(replicaOf)))].sort();
    if (first === undefined || unread.length > 0) {
      this.unread ??= `${nameOf(register)} has no final read${unread.length === 0 ? '' : ` on ${unread.join(', ')}`}, so its writes may be lost`;
    }
    const overwrite = first && register.overwriteOf(first.value);
    if (differ(reads) || overwrite?.isDependent === true) {
      const why =
        this.#finalReads.from < 0
          ? 'they may be stale: mark the reads that follow convergence with "final?": true'
          : 'the key could not be read again after a wait';
      this.doubt ??= `the last reads of ${nameOf(register)} ${differ(reads) ? 'differ' : 'lack an acknowledged write'} (${valuesIn(reads)}), but ${why}`;
    } else if (overwrite !== undefined) {
      this.counts.reordered += 1;
      if (this.#options.anyWriteOrder === true) return;
      this.doubt ??= `${nameOf(register)} ends as ${brief(first?.value)}, so the later write of ${brief(overwrite.write.value)} was lost, or ordered first as logical clocks allow (--any-write-order accepts that)`;
    }
  }
}

/** Why a history without anomalies and doubts is no evidence. */
function lackOfEvidence(
  { counts, unread }: Analysis,
  { test }: EventualOptions,
): string | undefined {
  if (counts.acknowledged === 0) return 'no write was acknowledged, so none could have been lost';
  if (test === undefined || test.clients >= test.nodes) return unread;
  return `only ${test.clients} of ${test.nodes} nodes have a client, so the others were not read: use --clients ${test.nodes} or more`;
}

function check({ history, timeLimitMs }: CheckContext, options: EventualOptions): CheckResult {
  const deadline = new Deadline(timeLimitMs);
  const analysis = new Analysis(history, options);
  let checkedUpTo = history.length;
  for (const register of registersOf(history, options)) {
    if (deadline.isPast(register.accesses.length)) {
      checkedUpTo = 0;
      break;
    }
    analysis.add(register);
  }
  const { found, counts, doubt, nodes, isLeaderOnly } = analysis;
  const reach = { history, checkedUpTo, answers: counts.reads, observations: 'read or cas' };
  const result = verdict(found, reach, { ...counts, nodes: isLeaderOnly ? 1 : nodes.size });
  if (result.valid !== true) return result;
  if (doubt !== undefined) return { ...result, valid: 'unknown', reason: doubt };
  const reason = lackOfEvidence(analysis, options);
  return reason === undefined
    ? result
    : { ...result, valid: 'unknown', reason, provesNothing: true };
}

/**
 * Checks `read`, `write` and `cas` for eventual consistency.
 *
 * `check` throws BadInput for other operations.
 */
export const eventual = (options: EventualOptions = {}): ShippedChecker => ({
  name: 'eventual',
  summary: 'no acknowledged write is lost, no value is invented, and the replicas converge',
  observationIn: counted('reads', 'reads checked'),
  check: (context) => keyTooLarge(context.history, 250) ?? check(context, options),
});

export const eventualKind: CheckerKind<Omit<EventualOptions, 'test'>> = {
  name: 'eventual',
  summary: 'registers: no write is lost, no value is invented, and the replicas converge',
  options: {
    init: causalKind.options.init,
    initFromFirstRead: causalKind.options.initFromFirstRead,
    anyWriteOrder: flag(
      'a write may be ordered before an earlier one that its process had not seen',
    ),
  },
  create: eventual,
};
