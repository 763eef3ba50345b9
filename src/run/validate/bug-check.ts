/** Finds the failures in the validation's simulated tests that deserve a repro. */

import { BadInput, HarnessFailure } from '#packages/core/errors';
import { plain } from '#reports/kit/text';
import type { SystemKind } from '../../system-kind/system.ts';
import { programSimulatorOf } from '../../systems/index.ts';
import type { SimulatedRun } from '../execute/simulated-run.ts';
import { runInMemory } from '../run-in-memory.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { AdapterCheck } from './adapter-check.ts';

export interface FailedTest {
  readonly spec: TestSpec;
  /** The failure of a server may also be a mistake in its adapter. */
  readonly suspect: 'node' | 'server';
  readonly signature: string;
}

export interface Findings {
  readonly checks: readonly AdapterCheck[];
  readonly failed?: FailedTest | undefined;
}

/** Whether Dissent supplies the clients and the transport, as for stepped and Maelstrom nodes. */
export const isNode = ({ name, ownWorkloads }: SystemKind): boolean =>
  ownWorkloads !== undefined || programSimulatorOf(name)?.loop !== undefined;

/** A server that serves no client usually has a wrong adapter, for which the checks have advice. */
export async function failureIn(
  kind: SystemKind,
  spec: TestSpec,
  finished: SimulatedRun,
): Promise<FailedTest | undefined> {
  const suspect = isNode(kind) ? 'node' : 'server';
  const by = suspect === 'node' ? undefined : (['invariant', 'crash', 'checker'] as const);
  const { verdict } = await runInMemory(spec, { finished, by });
  if (verdict.kind !== 'failed') return undefined;
  return { spec, suspect, signature: plain(verdict.signature ?? verdict.name) };
}

/** Runs further checks. Once a test has failed, an error in them must not hide that failure. */
export async function afterFailure(
  failed: FailedTest | undefined,
  name: string,
  more: () => Promise<Findings>,
): Promise<Findings> {
  try {
    const found = await more();
    return { ...found, failed: failed ?? found.failed };
  } catch (error) {
    if (!failed || !(error instanceof BadInput || error instanceof HarnessFailure)) throw error;
    const details = error.message.split('\n', 1).map(plain);
    return { checks: [{ name, isOpen: true, details }], failed };
  }
}
