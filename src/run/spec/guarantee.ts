/**
 * The consistency models that a test checks: those that the user asked for, or else those that the
 * system declares for its options.
 */

import { implies, isOnlyEventual, modelsIn } from '#checkers/consistency';
import { BadInput } from '#packages/core/errors';
import { shippedWorkloads } from '#workloads/index';
import type { WorkloadKind } from '#workloads/workload';
import type { SystemKind } from '../../systems/index.ts';

type AnyWorkload = WorkloadKind<unknown, unknown>;

const linearizableOnly: WorkloadKind['consistency'] = { scope: 'objects', needs: 'linearizable' };

/** Undefined for a custom workload that declares none: its checkers are its author's choice. */
const consistencyOf = (workload: AnyWorkload): WorkloadKind['consistency'] =>
  workload.consistency ??
  (shippedWorkloads.get(workload.name) === workload ? linearizableOnly : undefined);

/** Whether the workload's checkers accept every history that the guarantee allows. */
export function canCheck(
  workload: AnyWorkload,
  guarantee: readonly string[] | undefined,
  system: SystemKind,
): boolean {
  const consistency = consistencyOf(workload);
  if (guarantee === undefined || consistency === undefined) return true;
  const models = modelsIn(consistency.scope, guarantee);
  if (consistency.needs !== undefined) return implies(models, consistency.needs);
  if (!isOnlyEventual(models)) return true;
  // On a key-value client, sets and logs are emulated with compare-and-sets, which must be atomic.
  const isEmulated =
    shippedWorkloads.get(workload.name) === workload &&
    system.algorithm === undefined &&
    system.nativeWorkloads?.includes(workload.name) !== true;
  return consistency.scope === 'objects' && !isEmulated;
}

/**
 * Whether the system has a client for the workload. An adapter's key-value client may still lack
 * requests that it needs.
 */
export const accepts = (system: SystemKind, { name, needsNativeClient }: AnyWorkload): boolean =>
  system.workloads?.includes(name) !== false &&
  (needsNativeClient !== true || system.nativeWorkloads?.includes(name) === true);

/**
 * Returns the consistency models that the system declares for these options; undefined if it
 * declares none, or the options are invalid.
 */
export function declaredBy(system: SystemKind, options: unknown): readonly string[] | undefined {
  const parsed = system.options.safeParse(options ?? {});
  return parsed.success ? system.consistencyModels?.(parsed.data) : undefined;
}

/**
 * The models to store with the test; undefined: the workload's strongest. Throws BadInput for an
 * unknown model, and for a workload that would report what the guarantee allows as a violation.
 */
export function modelsToCheck(
  asked: readonly string[] | undefined,
  system: SystemKind,
  systemOptions: unknown,
  workload: AnyWorkload,
): readonly string[] | undefined {
  if (asked?.length === 0) throw new BadInput('--consistency-model needs the name of a model');
  const guarantee = asked ?? declaredBy(system, systemOptions);
  if (guarantee === undefined) return undefined;
  const consistency = consistencyOf(workload);
  if (consistency === undefined) return guarantee;
  const models = modelsIn(consistency.scope, guarantee);
  if (canCheck(workload, guarantee, system)) return models;
  const others = [...shippedWorkloads.values()]
    .filter((one) => canCheck(one, guarantee, system) && accepts(system, one))
    .map(({ name }) => name);
  const { needs = 'causal' } = consistency;
  const source = asked === undefined ? `${system.name} guarantees` : '--consistency-model is';
  throw new BadInput(
    `the workload ${workload.name} needs a system that is at least ${needs}, but ${source} ${models.join(', ')}.\n` +
      `next: ${others.length === 0 ? '' : `choose another --workload (${others.join(', ')}), or `}test the stronger model with --consistency-model ${needs}`,
  );
}
