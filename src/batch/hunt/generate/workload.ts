/**
 * Chooses the workload of a seed, and its contention.
 *
 * The subject is the system under test, with the parts of its tests that the user has fixed. `test`
 * has the settings that the seed's `Plan` fixes.
 */

import { pick, type Random } from '#packages/core/random/random';
import { shippedWorkloads, workloads } from '#workloads/index';
import { accepts, canCheck, declaredBy } from '../../../run/spec/guarantee.ts';
import { known } from '../../../run/spec/known.ts';
import { systems } from '../../../systems/index.ts';
import type { HuntSubject, ProbedSubject } from '../subject.ts';
import type { Plan } from './plan.ts';

/**
 * Picks one of the `served` workloads. Sensitive workloads are those with a `sharpness`, which
 * reveal most bugs. Half of the tests pick among them by that weight, or all tests with
 * `prefersSensitive`.
 */
function pickWorkload(
  random: Random,
  served: readonly string[],
  prefersSensitive: boolean,
): string {
  const sensitive = served.flatMap((name) =>
    Array.from({ length: shippedWorkloads.get(name)?.sharpness ?? 0 }, () => name),
  );
  return pick(
    random,
    sensitive.length > 0 && (prefersSensitive || random.below(2) === 0) ? sensitive : served,
  );
}

const kindOf = (system: string) => known(systems, 'system', system);

/** Returns the workloads that seeds choose from. Throws BadInput for an unknown system. */
export function workloadChoices(subject: HuntSubject): readonly string[] {
  const { system, systemOptions, workloads: supported, consistencyModels } = subject;
  const kind = kindOf(system);
  const served =
    supported ??
    kind.workloads ??
    [...shippedWorkloads.values()].filter((one) => accepts(kind, one)).map(({ name }) => name);
  const registered = kind.ownWorkloads ?? workloads;
  const guarantee = consistencyModels ?? declaredBy(kind, systemOptions);
  const fitting = served.filter((one) => {
    const found = registered.get(one);
    return found === undefined || canCheck(found, guarantee, kind);
  });
  // If no workload can check the guarantee, all are kept, so that building the test reports why.
  return fitting.length > 0 ? fitting : served;
}

/** The user's workload, or else the system's default if it is among the choices. */
export function usualWorkload(subject: HuntSubject): string {
  const { defaults, workloads: declared } = kindOf(subject.system);
  const usual = defaults?.workload ?? declared?.[0] ?? 'register';
  const choices = workloadChoices(subject);
  return subject.workload ?? (choices.includes(usual) ? usual : (choices[0] ?? usual));
}

/** Whether the system is a program that does nothing but decide one value for each key. */
export function isSingleDecree({ system }: HuntSubject): boolean {
  const { algorithm, workloads: declared } = kindOf(system);
  return algorithm === undefined && declared?.length === 1 && declared[0] === 'consensus';
}

/**
 * Draws options with which consecutive proposals compete for one key. A key gets only a few, after
 * which it is decided anyway.
 */
export const competingProposals = (random: Random) => ({
  activeKeys: 1,
  proposalsPerKey: pick(random, [2, 3, 3, 5]),
});

/** Maps an operation to a workload whose reads show a request that was applied twice. */
const nonIdempotent = { add: 'counter', append: 'set-full' };
const nonIdempotentOneIn = 3;

/**
 * Draws a workload of `add` or `append` for some of the tests. An emulated operation does not
 * count, because its compare-and-set fails when it is applied again.
 */
function drawNonIdempotent(subject: ProbedSubject, random: Random): string | undefined {
  const declared = Object.entries(nonIdempotent).flatMap(([operation, name]) =>
    subject.ownOperations?.includes(operation) ? name : [],
  );
  if (declared.length === 0 || random.below(nonIdempotentOneIn) > 0) return undefined;
  const usable = workloadChoices(subject).filter((name) => declared.includes(name));
  return usable.length > 0 ? pick(random, usable) : undefined;
}

/** Draws the workload of a test, unless the user or the situation names it. Throws BadInput. */
export function drawWorkload(
  subject: HuntSubject,
  random: Random,
  { test, faults }: Pick<Plan, 'test' | 'faults'> = { test: {} },
) {
  const { workload: preferred, workloadName } = test;
  const { workload = workloadName, consistencyModels } = subject;
  const kind = kindOf(subject.system);
  const registered = kind.ownWorkloads ?? workloads;
  const choices = workloadChoices(subject);
  const isUsual = preferred === 'default' && (faults !== undefined || random.below(4) > 0);
  const prefersSensitive = preferred === 'sensitive';
  const name =
    workload ??
    (prefersSensitive ? drawNonIdempotent(subject, random) : undefined) ??
    (isUsual ? usualWorkload(subject) : pickWorkload(random, choices, prefersSensitive));
  return {
    workload: name,
    workloadOptions:
      name === 'consensus' && isSingleDecree(subject)
        ? competingProposals(random)
        : (registered.get(name)?.draw?.(random, kind.nativeWorkloads) ?? {}),
    consistencyModels,
  };
}
