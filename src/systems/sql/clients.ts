/** The workloads as SQL transactions, with one statement per step. */

import {
  type At,
  aborted,
  type Clients,
  type Connect,
  type Element,
  type Op,
  type OpResult,
  type Run,
  type Step,
  type WorkloadClient,
  type WorkloadName,
} from '../../adapter/system.ts';
import type { Dialect, IsolationLevel, PredicateStep, SqlConnection } from './dialect.ts';
import { createRows } from './predicates.ts';

/** Executes a step in the open transaction, and returns the text that it read. */
type Execute = (step: Step) => Promise<string | undefined>;

type Transact = <T>(isReadOnly: boolean, body: (execute: Execute) => Promise<T>) => Promise<T>;

/** The level of a transaction on this node. Throws `refused()` if the node cannot run it. */
export type LevelAt = (at: At, isReadOnly: boolean) => IsolationLevel;

const abortedBy = (error: unknown): Error =>
  aborted(error instanceof Error ? error.message : String(error));

/** A failure is definite only if the server confirms the rollback. */
export async function transaction<T>(
  dialect: Dialect,
  { send }: SqlConnection,
  level: IsolationLevel,
  body: () => Promise<T>,
): Promise<T> {
  let result: T;
  try {
    for (const statement of dialect.begin(level)) await send(statement);
    result = await body();
  } catch (error) {
    // Some errors undo only the statement, and leave the transaction open.
    await send({ text: 'ROLLBACK' }).catch(() => Promise.reject(error));
    throw abortedBy(error);
  }
  try {
    await send({ text: 'COMMIT' });
  } catch (error) {
    throw dialect.isRollback(error) ? abortedBy(error) : error;
  }
  return result;
}

const numberIn = (text: string | undefined): number | null =>
  text === undefined ? null : Number(text);

/** A padded value is returned whole, so that it is verified. */
const elementOf = (text: string): Element => (/^-?\d+$/.test(text) ? Number(text) : text);

const elementIn = (text: string | undefined) => (text === undefined ? null : elementOf(text));

const listIn = (text: string | undefined): Element[] | null =>
  text?.split(',').map(elementOf) ?? null;

const steps =
  (parse: (text: string | undefined) => unknown) =>
  (transact: Transact, { value }: { readonly value: readonly Step[] }): Promise<Step[]> =>
    transact(
      value.every(([f]) => f === 'r'),
      async (execute) => {
        const done: Step[] = [];
        for (const step of value) {
          const text = await execute(step);
          done.push(step[0] === 'r' ? ['r', step[1], parse(text)] : step);
        }
        return done;
      },
    );

/** Balances are computed in the client, so that only the isolation level protects a transfer. */
const bank = (transact: Transact, op: Op<'bank'>, run: Run): Promise<OpResult<'bank'>> =>
  transact(op.f === 'read', async (execute) => {
    const balances: Record<string, number | null> = {};
    for (const key of op.f === 'read' ? run.keys : [op.value.from, op.value.to]) {
      balances[key] = numberIn(await execute(['r', key, null]));
    }
    if (op.f === 'read') return balances;
    const { from, to, amount } = op.value;
    const left = Number(balances[from]) - amount;
    if (left < 0 && run.options['negativeBalances'] !== true) return false;
    await execute(['w', from, left]);
    await execute(['w', to, Number(balances[to]) + amount]);
    return true;
  });

const set = (transact: Transact, { f, key, value }: Op<'set-full'>) =>
  transact(f === 'read', async (execute) =>
    listIn(await execute([f === 'read' ? 'r' : 'append', key, value])),
  );

function predicateResult(step: PredicateStep, text: string | undefined): PredicateStep {
  if (step[0] === 'select') return ['select', step[1], listIn(text)?.map(Number) ?? []];
  if (step[0] === 'count') return ['count', step[1], Number(text)];
  if (step[0] === 'delete' && Number(text) !== 1) throw new Error('the row to delete is missing');
  return step;
}

const predicateClient =
  (dialect: Dialect, levelAt: LevelAt): Connect<WorkloadClient<'predicate'>> =>
  async (address, at, { prefix: table, options, external }) => {
    const connection = await dialect.open(address, at);
    async function execute(step: PredicateStep): Promise<PredicateStep> {
      let text: string | undefined;
      for (const one of dialect.predicateStatements(table, step)) text = await connection.send(one);
      return predicateResult(step, text);
    }
    return {
      async setup() {
        const padding = Number(options['rowPadding']);
        for (const statement of createRows(table, padding)) await connection.send(statement);
        // With asynchronous commits, a crash could otherwise lose the table itself.
        for (const statement of external ? [] : dialect.flush) await connection.send(statement);
      },
      invoke: async ({ f, value }) =>
        transaction(dialect, connection, levelAt(at, f === 'query'), async () => {
          const done: PredicateStep[] = [];
          for (const step of value) done.push(await execute(step));
          return done;
        }),
      ...(external && {
        teardown: () => connection.send({ text: `DROP TABLE IF EXISTS ${table}` }),
      }),
      close: () => connection.close(),
    };
  };

/** Each run has a table of its own, named after its prefix. */
export function sqlClients(dialect: Dialect, levelAt: LevelAt): Clients {
  const client =
    <Name extends WorkloadName>(
      invoke: (transact: Transact, op: Op<Name>, run: Run) => Promise<OpResult<Name>>,
    ): Connect<WorkloadClient<Name>> =>
    async (address, at, run) => {
      const { prefix: table, keys, options, external } = run;
      const connection = await dialect.open(address, at);
      const execute: Execute = (step) => connection.send(dialect.statement(table, step));
      const transact: Transact = async (isReadOnly, body) =>
        transaction(dialect, connection, levelAt(at, isReadOnly), () => body(execute));
      return {
        async setup() {
          for (const statement of dialect.create(table, !external))
            await connection.send(statement);
          for (const key of keys) await execute(['w', key, options['initial']]);
        },
        invoke: (op) => invoke(transact, op, run),
        ...(external && {
          teardown: () => connection.send({ text: `DROP TABLE IF EXISTS ${table}` }),
        }),
        close: () => connection.close(),
      };
    };
  return {
    'list-append': client<'list-append'>(steps(listIn)),
    'rw-register': client<'rw-register'>(steps(elementIn)),
    'long-fork': client<'long-fork'>(steps(numberIn)),
    bank: client<'bank'>(bank),
    'set-full': client<'set-full'>(set),
    predicate: predicateClient(dialect, levelAt),
  };
}
