/** Tries each administrative operation of an adapter once, in a cluster without other faults. */

import { join } from 'node:path';
import type { FaultSpec } from '#nemesis/schedule/schedule';
import { timeoutTag } from '#packages/core/client/connection';
import { fieldOf } from '#packages/core/fields';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { FaultFigures } from '#packages/core/metrics/types';
import type { System } from '../../adapter/system.ts';
import { adapterOf } from '../../systems/index.ts';
import { readRecorded } from '../folder/recorded.ts';
import { type RunOptions, runTest } from '../run-test.ts';
import { buildSpec, type TestRequest } from '../spec/build-spec.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import type { AdapterCheck } from './adapter-check.ts';

interface Trial {
  /** The adapter's field. */
  readonly field: string;
  readonly fault: FaultSpec;
  readonly target: string;
}

/** Time for some writes, without which a snapshot may be refused. */
const startMs = 1000;
/** Keeps the order. The operator queues a request until the previous one has ended. */
const gapMs = 500;

function trialsOf(system: System, nodes: number): readonly Trial[] {
  const maintenance = Object.keys(system.maintenance ?? {}).map((operation) => ({
    field: `maintenance.${operation}`,
    fault: { kind: 'maintenance', operation },
    target: 'all',
  }));
  if (nodes < 3) return maintenance;
  const change = (field: keyof System, kind: string = field) => ({
    field,
    fault: { kind: 'membership', change: kind },
    // A system may refuse to remove its leader.
    target: system.leads === undefined ? `n${nodes}` : 'follower',
  });
  const changes = [
    change('add'),
    change('demote'),
    change('promote', 'restore'),
    ...(system.replace ? [change('replace', 'erase'), change('replace', 'restore')] : []),
    change('remove'),
    change('rejoin', 'restore'),
  ];
  const transfer = { field: 'transfer', fault: { kind: 'transfer' }, target: 'leader' } as const;
  const others = [...(system.add && system.remove ? changes : []), transfer];
  return [...maintenance, ...others.filter(({ field }) => system[field] !== undefined)];
}

/** The `ErrorCode` that the history has for the outcome of this schedule entry. */
const codeIn = (history: History, index: number): unknown =>
  history
    .filter(({ process, value }) => process === 'nemesis' && fieldOf(value, 'index') === index)
    .map(({ value }) => fieldOf(fieldOf(value, 'outcome'), 'code'))
    .find((code) => code !== undefined);

function adviceOn(reason: string, code: unknown, field: string): string {
  if (code === 'members-failed') return 'correct `members`';
  // "timed out" is the wording of execa and of most drivers, whose errors have no common type.
  if (reason.includes(timeoutTag) || reason.includes('timed out'))
    return `\`${field}\` hangs: check its address, and that the server responds to it`;
  if (code === 'no-effect' && field !== 'transfer')
    return `\`${field}\` succeeded without a visible effect: check it, and that \`members\` names the voters n1, n2 and so on`;
  if (code === 'no-effect')
    return '`transfer` succeeded without a visible effect: check how it names the new leader; if the server abandons a transfer, the request must fail, so that it is retried';
  return `correct \`${field}\`, or add \`ok\` if this response is a success`;
}

function checkOf(
  { field }: Trial,
  outcome: FaultFigures['outcome'] | undefined,
  code: unknown,
  folder: string,
): AdapterCheck {
  const name = `\`${field}\` takes effect`;
  if (outcome?.kind === 'installed') return { name };
  if (outcome === undefined || outcome.kind === 'skipped')
    return {
      name: `\`${field}\` was not tried: ${outcome?.reason ?? 'the test ended early'}`,
      isOpen: true,
    };
  const reason = outcome.kind === 'failed' ? outcome.error : outcome.reason;
  return {
    name,
    details: [
      reason,
      `if the request is right, the server may be wrong: see the logs in ${join(folder, 'nodes')}`,
    ],
    problem: adviceOn(reason, code, field),
    next: 'see docs/adapter-reference.md#operations',
  };
}

/**
 * Tries each administrative operation of the adapter in a test of its own, below `folder`, and
 * returns a check for each.
 */
export async function checkOperations(
  request: TestRequest & { readonly nodes: number },
  folder: string,
  options: Pick<RunOptions, 'signal' | 'network'>,
): Promise<readonly AdapterCheck[]> {
  const adapter = adapterOf(request.system);
  const trials = (adapter ? trialsOf(adapter, request.nodes) : []).filter(
    ({ fault }) => !isExcluded(fault.kind, [request.system]),
  );
  if (trials.length === 0) return [];
  const schedule = trials.map(({ fault, target }, i) => ({
    at: startMs + i * gapMs,
    for: 1,
    fault,
    target,
  }));
  const time = (startMs + trials.length * gapMs) / 1000;
  const spec = buildSpec({ ...request, name: 'operations', rate: 20, time, schedule }, 1);
  const run = await runTest(spec, { ...options, store: folder });
  options.signal?.throwIfAborted();
  const { history } = await readRecorded(run.folder);
  const windows = faultWindowsOf(history);
  const checks = trials.map((trial, i) =>
    checkOf(
      trial,
      windows.find(({ index }) => index === i)?.outcome,
      codeIn(history, i),
      run.folder,
    ),
  );
  if (run.results.valid !== false) return checks;
  return [
    ...checks,
    {
      name: 'the test with these operations passes',
      problem: `see ${join(run.folder, 'report.html')}`,
    },
  ];
}
