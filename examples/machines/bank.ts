/**
 * A bank, replicated by Raft or Multi-Paxos:
 *
 *     npx dissent test raft --machine ./bank.ts --nemesis kill,partition
 *     npx dissent hunt paxos --machine ./bank.ts
 */

import { bank as bankChecker } from 'dissent/checkers';
import { numbered } from 'dissent/generator';
import type { Machine, MachineWorkload, StateMachine } from 'dissent/state-machine';
import { z } from 'dissent/workloads';

type Command = {
  readonly f: 'transfer';
  readonly from: string;
  readonly to: string;
  readonly amount: number;
};
type Query = { readonly f: 'balances'; readonly accounts: readonly string[] };

/** The opening balance of every account. */
const initial = 10;

export function createBank(): StateMachine<Command, Query> {
  let balances = new Map<string, number>();
  const balanceOf = (account: string): number => balances.get(account) ?? initial;
  return {
    apply({ from, to, amount }) {
      // Validate first: a command that throws must leave the state unchanged.
      if (typeof from !== 'string' || typeof to !== 'string') throw new Error('name two accounts');
      if (!Number.isSafeInteger(amount) || amount < 1) throw new Error('move 1 or more');
      if (balanceOf(from) < amount) throw new Error('there is not enough');
      balances.set(from, balanceOf(from) - amount);
      balances.set(to, balanceOf(to) + amount);
      return balanceOf(from);
    },
    query: ({ accounts }) => accounts.map(balanceOf),
    snapshot: () => [...balances],
    restore(snapshot) {
      balances = new Map(snapshot as [string, number][]);
    },
  };
}

/** Unusual names exercise edge cases in encoding and key handling. */
const accounts = ['Ann', 'Zoë', '東京', '🏦', ' ', 'null', '__proto__', 'x'.repeat(300)];

const options = z.strictObject({ amountMax: z.number().int().min(1).default(5) });

const transfers: MachineWorkload<z.infer<typeof options>, Command | Query> = {
  name: 'transfers',
  summary: 'transfers between accounts, and reads of all of them',
  options,
  create: ({ amountMax }) => ({
    name: 'transfers',
    claim: 'Money is neither made nor lost, and no account owes any.',
    generator: numbered((_n, { random }) => {
      if (random.below(5) < 2) return { f: 'read', value: null };
      const from = random.below(accounts.length);
      const to = (from + 1 + random.below(accounts.length - 1)) % accounts.length;
      const amount = 1 + random.below(amountMax);
      return { f: 'transfer', value: { from: accounts[from], to: accounts[to], amount } };
    }),
    probe: { f: 'read', value: null },
    finalOperations: () => [{ f: 'read', value: null }],
    call: ({ f, value }) =>
      f === 'read'
        ? { f: 'balances', accounts }
        : { f: 'transfer', ...(value as object as Omit<Command, 'f'>) },
    completion({ f, value }, outcome) {
      if (outcome.kind !== 'ok') {
        const isKnown = outcome.kind === 'fail' || f === 'read';
        return { type: isKnown ? 'fail' : 'info', value, error: outcome.error };
      }
      if (f === 'transfer') return { type: 'ok', value };
      const shown = (outcome.result as number[]).map((balance, i) => [accounts[i], balance]);
      return { type: 'ok', value: Object.fromEntries(shown) };
    },
    checkers: [
      bankChecker({ initial: Object.fromEntries(accounts.map((name) => [name, initial])) }),
    ],
  }),
};

const bank: Machine<Command, Query> = {
  name: 'bank',
  summary: 'accounts between which money is moved',
  create: createBank,
  queries: ['balances'],
  workloads: [transfers],
};
export default bank;
