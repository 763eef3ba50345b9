/**
 * Causal convergence (CCv, see `order.ts`): a process that observes a write also observes its
 * causal past, and all processes agree on one order of concurrent writes. It is checked across all
 * keys, for reads, writes and compare-and-sets of registers with unique values.
 */

import { callText } from 'porcupine-ts/call-text';
import { BadInput } from '#packages/core/errors';
import type { History, Operation } from '#packages/core/history/operation';
import { processOf, show } from '#packages/core/history/source';
import type { CheckContext, CheckResult, ShippedChecker } from '../checker.ts';
import { isOk, type ReductionRule, tag } from '../effects.ts';
import { Found, verdict } from '../found.ts';
import type { GrowthCycle } from '../growth/order.ts';
import { type CheckerKind, initFromFirstRead } from '../kind.ts';
import { withinMemory } from '../memory.ts';
import { counted } from '../observe.ts';
import { type Accesses, accessesOf } from './accesses.ts';
import { type CausalOrder, causalOrder, causes } from './order.ts';

export interface CausalOptions {
  /** The initial value of each register. Default nil. */
  readonly init?: unknown;
  /**
   * Infers each register's initial value as the one that was read and never written. Default false.
   */
  readonly initFromFirstRead?: boolean;
}

/** `write k1 3 by process 2 (operation 17)`. */
function called({ invoke, completion }: { invoke: Operation; completion?: Operation | undefined }) {
  const key = invoke.key === undefined ? '' : String(invoke.key);
  const isRead = invoke.f === 'read' || invoke.f === 'get';
  const what = isRead
    ? callText([invoke.f, key], show(completion?.value ?? null))
    : callText([invoke.f, key, show(invoke.value)]);
  return `${what} by process ${processOf(invoke)} (operation ${invoke.index})`;
}

/**
 * Named after the bad patterns of Bouajjani et al., "On verifying causal consistency" (POPL 2017).
 */
function nameOf(cycle: GrowthCycle): string {
  const conflicts = cycle.filter(({ kind }) => kind === causes.conflict).length;
  if (conflicts === 0) return 'cyclic-co';
  return conflicts === 1 ? 'write-co-read' : 'cyclic-cf';
}

const morals: Readonly<Record<string, string>> = {
  'cyclic-co': 'The causal order has a cycle.',
  'write-co-read':
    'So the value that was read had been overwritten in the causal past of the read.',
  'cyclic-cf': 'The order has a cycle: no order of these writes is consistent with all reads.',
};

function tellCycle(cycle: GrowthCycle, { all }: Accesses, found: Found): void {
  const pairOf = (at: number) => (all[at] as Accesses['all'][number]).pair;
  const name = nameOf(cycle);
  found.add(name, () => {
    const lines = cycle.map(({ from, to, kind, about }) => {
      const [a, b] = [called(pairOf(from)), called(pairOf(to))];
      if (kind === causes.process) return `${a} came before ${b}: the same process.`;
      if (kind === causes.reads) return `${a} came before ${b}, which read it.`;
      return `${a} came before ${b}: ${called(pairOf(about))} had it in its causal past and read the latter.`;
    });
    const involved = cycle.flatMap(({ from, kind, about }) =>
      kind === causes.conflict ? [from, about] : [from],
    );
    return {
      operations: involved.flatMap((at) => [pairOf(at).invoke, pairOf(at).completion]),
      explanation: [...lines, morals[name] ?? ''].join('\n'),
    };
  });
}

function tellReads(accesses: Accesses, order: CausalOrder, found: Found): void {
  for (const { reader, failed } of accesses.thinAir) {
    const why =
      failed === undefined ? 'no operation wrote that value' : 'the write of that value failed';
    found.add('thin-air-read', () => ({
      operations: [reader.invoke, reader.completion, failed?.invoke, failed?.completion],
      explanation: `${called(reader)}: ${why}.`,
      impossible: reader.completion?.index,
    }));
  }
  for (const { reader, write } of order.initialReads) {
    const [read, written] = [accesses.all[reader]?.pair, accesses.all[write]?.pair];
    if (read === undefined || written === undefined) continue;
    found.add('write-co-init-read', () => ({
      operations: [written.invoke, written.completion, read.invoke, read.completion],
      explanation: `${called(read)} returned the initial value, although ${called(written)} was in its causal past.`,
      impossible: read.completion?.index,
    }));
  }
}

/** Throws BadInput for a history in which a read does not identify its writer. */
export function requireAccesses(history: History, options: CausalOptions, model: string): Accesses {
  const accesses = accessesOf(
    history,
    options.initFromFirstRead ? 'as-read' : [options.init ?? null],
  );
  if (!('kind' in accesses)) return accesses;
  throw new BadInput(
    `${model} consistency cannot be checked: ${accesses.reason}. Allowed: read, write and cas, with values that are written to a key once and differ from the initial value.`,
  );
}

function check({ history, timeLimitMs }: CheckContext, options: CausalOptions): CheckResult {
  const endMs = performance.now() + timeLimitMs;
  const accesses = requireAccesses(history, options, 'causal');
  const found = new Found();
  const order = causalOrder(accesses, endMs);
  if ('kind' in order) {
    return {
      valid: 'unknown',
      reason: `checked up to operation 0: ${order.reason}`,
      anomalies: [],
    };
  }
  tellReads(accesses, order, found);
  for (const cycle of order.cycles) tellCycle(cycle, accesses, found);
  const checkedUpTo = order.exhausted && order.components > 0 ? 0 : history.length;
  return verdict(
    found,
    {
      history,
      checkedUpTo,
      observations: 'read or cas',
      answers: accesses.all.filter(({ source }) => source !== undefined).length,
    },
    { accesses: accesses.all.length, keys: accesses.keys },
  );
}

export const registerEffects: ReductionRule = {
  leaves: ({ invoke: { f, key, value } }) =>
    f === 'read' ? [] : [tag(key, f === 'cas' && Array.isArray(value) ? value[1] : value)],
  observes(pair) {
    const { f, key, value } = pair.invoke;
    if (f === 'cas') return [tag(key, Array.isArray(value) ? value[0] : undefined)];
    return f === 'read' && isOk(pair) ? [tag(key, pair.completion?.value)] : [];
  },
};

/**
 * Checks `read`, `write` and `cas` for causal consistency.
 *
 * `check` throws BadInput for other operations and for values that are written twice.
 */
export const causal = (options: CausalOptions = {}): ShippedChecker => ({
  name: 'causal',
  summary: 'causal consistency with convergence: a reader of a write also sees its dependencies',
  reduction: registerEffects,
  distinct: registerEffects,
  observationIn: counted('accesses', 'operations checked'),
  check: withinMemory({ line: 400 }, (context) => check(context, options)),
});

export const causalKind: CheckerKind<CausalOptions> = {
  name: 'causal',
  summary: 'registers: causal consistency',
  options: {
    init: {
      about: 'the initial value of each register (default: nil)',
      allowed: 'any value that is never written',
      accepts: () => true,
    },
    initFromFirstRead,
  },
  create: causal,
};
