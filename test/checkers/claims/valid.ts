/** Generates valid histories by running any workload against the built-in state machine. */

import type { Call, Outcome } from '#packages/core/client/connection';
import { clients, limit } from '#packages/core/generator/index';
import { simulate } from '#packages/core/generator/simulate';
import type { History, Operation } from '#packages/core/history/operation';
import { createKv } from '#packages/core/kv/kv';
import type { Random } from '#packages/core/random/random';
import { workloads } from '#workloads/index';
import type { Workload } from '#workloads/workload';
import { Broker } from '../ack-queue/broker.ts';
import { Table } from '../predicate/table.ts';
import { Feed } from '../watch/feed.ts';

export interface Shape {
  readonly operations: number;
  readonly concurrency: number;
  /** One in this many operations fails, and as many are indeterminate; 0 for none. */
  readonly troubleOneIn: number;
  readonly options?: object;
  /** The change feed for the `watch` workload. Default: a correct one. */
  readonly feed?: Feed;
}

export function workloadNamed(name: string, options: object = {}): Workload {
  const kind = workloads.get(name);
  if (kind === undefined) throw new Error(`no workload ${name}`);
  return kind.create(kind.options.parse(options), { concurrency: 5, nodes: ['n1'] });
}

/** The state machine behind a connection's interface. */
function store() {
  const kv = createKv();
  return (call: Call): Outcome => {
    const answer = call.f === 'read' || call.f === 'read-many' ? kv.query(call) : kv.apply(call);
    return answer.kind === 'ok'
      ? { kind: 'ok', result: answer.result }
      : { kind: 'fail', error: answer.code };
  };
}

/**
 * Operations take effect at invocation, and their intervals are widened afterwards. Indeterminate
 * ones take effect immediately, later or never.
 */
export function validHistory(name: string, random: Random, shape: Shape): History {
  const workload = workloadNamed(name, shape.options);
  const native = {
    watch: shape.feed ?? new Feed(),
    predicate: new Table(),
    'ack-queue': new Broker(),
  }[name];
  const execute = native
    ? (call: Call): Outcome => ({ kind: 'ok', result: native.invoke(call) })
    : store();
  const late: Call[] = [];
  const { events } = simulate(limit(shape.operations, clients(workload.generator)), {
    concurrency: shape.concurrency,
    random,
    operationsMax: shape.operations,
    answer(op) {
      const afterNs = 1 + random.below(10_000_000);
      const fate = shape.troubleOneIn === 0 ? 9 : random.below(2 * shape.troubleOneIn);
      const ghost = random.below(10) === 0 ? late.shift() : undefined;
      if (ghost !== undefined) execute(ghost);
      const call = workload.call(op);
      if (fate === 0) {
        const outcome = { kind: 'fail', error: 'refused' } as const;
        return { afterNs, completion: workload.completion(op, outcome) };
      }
      if (fate === 1) {
        const when = random.below(3);
        if (when === 0) execute(call);
        if (when === 1) late.push(call);
        const outcome = { kind: 'unknown', error: 'timeout' } as const;
        return { afterNs, completion: workload.completion(op, outcome) };
      }
      return { afterNs, completion: workload.completion(op, execute(call)) };
    },
  });
  return widened(
    events.map(({ operation }) => operation),
    random,
  );
}

/**
 * Moves invocations earlier, past other processes' events. Each interval keeps its linearization
 * point.
 */
function widened(history: History, random: Random): History {
  const lines = [...history];
  for (let i = 1; i < lines.length; i += 1) {
    for (let at = i; at > 0 && random.below(3) > 0; at -= 1) {
      const [before, line] = [lines[at - 1] as Operation, lines[at] as Operation];
      if (line.type !== 'invoke' || before.process === line.process) break;
      lines[at - 1] = line;
      lines[at] = before;
    }
  }
  return renumbered(lines);
}

export const renumbered = (lines: History): History =>
  lines.map((op, index) => ({ ...op, index, time: index * 1000 }));
