/**
 * Jepsen's bank test. Transfers conserve money, so every read of all accounts shows the same total;
 * an omitted account holds nothing. Each balance is also bounded by the transfers: those that
 * completed before the read began must count, and those invoked before it completed may.
 *
 *     initial + (certain transfers) + (possible debits)  <=  balance  <=  initial + (certain transfers) + (possible credits)
 *
 * If an account's initial balance is not given, one amount must fit all reads.
 */

import { BadInput } from '#packages/core/errors';
import type { History, Operation } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { describeOperation, processOf, show } from '#packages/core/history/source';
import { isLargeInteger, isNumeric } from '#packages/core/large-integers';
import { sum } from '#packages/core/sum';
import type { CheckContext, CheckResult, ShippedChecker } from '../checker.ts';
import { isOk, type ReductionRule } from '../effects.ts';
import { phaseIndex } from '../final-phase.ts';
import { Deadline, Found, verdict, when } from '../found.ts';
import { type CheckerKind, flag, initFromFirstRead } from '../kind.ts';
import { counted } from '../observe.ts';
import { accountFlows, isClose } from './flows.ts';

export interface BankOptions {
  /** The sum of all balances. Default: that of the first read. */
  readonly total?: number;
  /** The initial balances; an omitted account holds nothing. Default: inferred from the reads. */
  readonly initial?: Readonly<Record<string, number>>;
  /** Whether a balance may be negative. Default false. */
  readonly negativeBalances?: boolean;
  /**
   * Whether a read may miss acknowledged transfers, except for the last read of each node. Default
   * false.
   */
  readonly mayBeStale?: boolean;
}

/** The result of a read: balances by account. */
type Balances = Readonly<Record<string, unknown>>;

interface Rules {
  readonly accounts: ReadonlySet<string>;
  readonly total: number;
  readonly negativeBalances: boolean;
}

const allowed =
  'read (an object from accounts to balances) and transfer of {"from": account, "to": account, "amount": number}';

export const wrongOperation = (op: Operation): BadInput =>
  new BadInput(
    `operation ${op.index}, ${describeOperation(op)}: not a bank operation. Allowed: ${allowed}. Choose the model that fits the history.`,
  );

function balancesOf(op: Operation): Balances {
  // A read of nil found no account.
  const value = op.value ?? {};
  if (typeof value !== 'object' || Array.isArray(value)) throw wrongOperation(op);
  return value as Balances;
}

const isNumberAsText = (value: unknown): boolean =>
  typeof value === 'string' && value.trim() !== '' && Number.isFinite(Number(value));

/** Checks one read by itself. */
function checkRead(op: Operation, rules: Rules, invoke: Operation, found: Found): void {
  const balances = balancesOf(op);
  const operations = [invoke, op];
  const add = (name: string, explanation: () => string): void =>
    found.add(name, () => ({ operations, explanation: explanation(), impossible: op.index }));
  const who = `The read of process ${processOf(op)} (completed at ${when(op)})`;
  const names = Object.keys(balances);
  const strange = names.filter((name) => !isNumeric(balances[name] ?? 0));
  if (strange.some((name) => isNumberAsText(balances[name]))) {
    throw new BadInput(
      `operation ${op.index}, ${describeOperation(op)}: balances are strings. Allowed: numbers, without quotation marks.`,
    );
  }
  if (strange.length > 0) {
    add(
      'missing-balance',
      () =>
        `${who} shows ${show(balances[strange[0] ?? ''])} in ${strange[0]}, which is not a balance.`,
    );
    // The total of incomplete balances is meaningless.
    return;
  }
  const amounts = names.map((name) => Number(balances[name]));
  const total = sum(amounts);
  const isRight = isClose(total, rules.total, [rules.total, ...amounts]);
  // A wrapped unsigned balance is wrong by far more than rounding could hide.
  const large = isRight ? Object.values(balances).find(isLargeInteger) : undefined;
  if (large !== undefined) {
    throw new BadInput(
      `operation ${op.index}: the balance ${show(large)} is beyond the limit of 2^53 - 1.`,
    );
  }
  if (!isRight) {
    const unseen = [...rules.accounts].filter((name) => (balances[name] ?? null) === null);
    const missing = unseen.length === 0 ? '' : `, without a balance of ${unseen.join(', ')}`;
    add(
      unseen.length === 0 ? 'wrong-total' : 'missing-balance',
      () =>
        `${who} shows ${show(balances)}${missing}: the sum is ${total}, but transfers must preserve the total of ${rules.total}.`,
    );
  }
  const owing = rules.negativeBalances ? [] : names.filter((name) => Number(balances[name]) < 0);
  if (owing.length > 0) {
    add(
      'negative-balance',
      () =>
        `${who} shows ${owing.map((n) => `${n}: ${Number(balances[n])}`).join(', ')}, but negative balances are not allowed.`,
    );
  }
}

const isAnsweredRead = ({ type, f, value }: Operation): boolean =>
  type === 'ok' && f === 'read' && value !== undefined;

function rulesOf(history: History, options: BankOptions): Rules | undefined {
  const { initial, negativeBalances = false } = options;
  const first = history.find(
    (op) => op.process !== 'nemesis' && isAnsweredRead(op) && op.value !== null,
  );
  const balances = initial ?? (first && balancesOf(first));
  if (balances === undefined) return undefined;
  const total = options.total ?? sum(Object.values(balances).map(Number));
  return { accounts: new Set(Object.keys(balances)), total, negativeBalances };
}

/** The `index` of the last successful read of each node. */
const lastReads = (history: History): ReadonlySet<number> => {
  const byNode = new Map<string | undefined, number>();
  for (const { invoke, completion } of pairs(history)) {
    if (completion && isAnsweredRead(completion)) byNode.set(invoke.node, completion.index);
  }
  // In a run, a node that served nothing after the faults has no read that had to be fresh.
  const finalFrom = phaseIndex(history, 'final') ?? -1;
  return new Set(byNode.values().filter((index) => index > finalFrom));
};

/** Whether the latest balances do not fit the acknowledged transfers yet. */
export const lagsBehind = (history: History, options: BankOptions): boolean =>
  check({ history, timeLimitMs: Infinity }, options).anomalies?.some(
    ({ name }) => name === 'impossible-balance',
  ) === true;

function check({ history, timeLimitMs }: CheckContext, options: BankOptions): CheckResult {
  const deadline = new Deadline(timeLimitMs);
  const found = new Found();
  const rules = rulesOf(history, options);
  const { initial, negativeBalances = false } = options;
  const flows = accountFlows(history, {
    initial,
    negativeBalances,
    freshReads: options.mayBeStale === true ? lastReads(history) : undefined,
  });
  const open = new Map<Operation['process'], Operation>();
  // Until an operation has found the accounts, they may not have been created.
  const createdBy =
    history.find(({ type, value = null }) => type === 'ok' && value !== null)?.index ?? Infinity;
  let reads = 0;
  let at = 0;
  for (; at < history.length && !deadline.isPast(); at += 1) {
    const op = history[at] as Operation;
    if (op.process === 'nemesis') continue;
    if (op.f !== 'read' && op.f !== 'transfer') throw wrongOperation(op);
    const isEarly = (open.get(op.process) ?? op).index < createdBy;
    if (isAnsweredRead(op) && op.value === null && isEarly) continue;
    flows.see(op, found);
    if (op.type === 'invoke') open.set(op.process, op);
    if (!isAnsweredRead(op) || rules === undefined) continue;
    reads += 1;
    checkRead(op, rules, open.get(op.process) ?? op, found);
  }
  const reach = { history, checkedUpTo: at, answers: reads, observations: 'read' };
  return verdict(found, reach, { reads, total: rules?.total ?? null });
}

/**
 * A balance depends on every transfer of its account, even if the read omits the account, so none
 * of them may be removed.
 */
const transfers: ReductionRule = {
  leaves: ({ invoke }) => (invoke.f === 'transfer' ? ['money'] : []),
  observes: (pair) => (pair.invoke.f === 'read' && isOk(pair) ? ['money'] : []),
};

/**
 * Checks that `read` and `transfer` operations preserve the total. Linear time.
 *
 * `check` throws BadInput for other operations.
 */
export const bank = (options: BankOptions = {}): ShippedChecker => ({
  name: 'bank',
  summary: 'every read shows the same total, and no balance is negative',
  reduction: transfers,
  observationIn: counted('reads', 'reads checked'),
  check: (context) => check(context, options),
});

type Asked = Pick<BankOptions, 'negativeBalances'> & {
  readonly init?: unknown;
  readonly initFromFirstRead?: boolean;
};

const isAmount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isFinite(value);

const isBalances = (value: unknown): value is Readonly<Record<string, number>> =>
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  Object.values(value).length > 0 &&
  Object.values(value).every(isAmount);

export const bankKind: CheckerKind<Asked> = {
  name: 'bank',
  summary: 'bank transfers: the total is constant, and reads are consistent with the transfers',
  options: {
    init: {
      about: 'the total, or the initial balance of each account (default: inferred from the reads)',
      allowed:
        'the total of all accounts, or what each holds, such as {"a": 10, "b": 10}; an account that is not named holds nothing',
      accepts: (value) => isAmount(value) || isBalances(value),
    },
    initFromFirstRead,
    negativeBalances: flag('balances may be negative; the total must still be constant'),
  },
  create: ({ init, negativeBalances = false }) =>
    bank({
      negativeBalances,
      ...(isAmount(init) ? { total: init } : {}),
      ...(isBalances(init) ? { initial: init } : {}),
    }),
};
