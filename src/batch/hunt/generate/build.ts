/** Combines what a seed generates with what the user has fixed. */

import { intensities, paceOf, shortestMs } from '#nemesis/schedule/slots';
import { timeoutAcross } from '#packages/core/regions';
import { oddValueSizeMax } from '#workloads/odd-values';
import {
  buildGeneratedSpec,
  misfitIn,
  nodeNames,
  type TestRequest,
} from '../../../run/spec/build-spec.ts';
import { mergedSimOptions, warnOfIgnoredOptions } from '../../../run/spec/sim-options.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { adapterOf, algorithmOf, systems } from '../../../systems/index.ts';
import { defaultsOf, fixedPartsOf, type HuntSubject, type ProbedSubject } from '../subject.ts';
import { declaredSpace } from './declared.ts';

/** The user's `--time` may be too short for one fault of each kind that the seed has chosen. */
function withFittingKinds(request: TestRequest): TestRequest {
  const { nemesis, schedule, time = Infinity } = request;
  if (nemesis === undefined || schedule !== undefined) return request;
  const pace = paceOf(intensities.find((one) => one === request.intensity) ?? 'normal');
  const fits = (count: number): boolean => count === 1 || shortestMs(pace, count) <= time * 1000;
  return { ...request, nemesis: nemesis.filter((_, i) => fits(i + 1)) };
}

/** The workload's options that no seed varies. An adapter may declare a limit in its own. */
export const fixedOptions = (
  subject: HuntSubject,
  { workload = '' }: Pick<TestRequest, 'workload'>,
): Readonly<Record<string, unknown>> => ({
  ...defaultsOf(subject)?.workloadOptions?.[workload],
  ...subject.workloadOptions,
});

/** Fixed parts win. Options of the workload and the simulator merge by name. Throws BadInput. */
export function buildTest(
  subject: ProbedSubject,
  seed: number,
  generated: Omit<TestRequest, 'system'>,
): TestSpec {
  const { system, sim, inferred } = subject;
  const request = {
    ...generated,
    ...(generated.opTimeoutMs !== undefined && {
      opTimeoutMs: timeoutAcross(subject.regions, generated.opTimeoutMs),
    }),
    ...fixedPartsOf(subject),
    system,
    workloadOptions: { ...generated.workloadOptions, ...fixedOptions(subject, generated) },
    ...(sim !== undefined && { sim: mergedSimOptions(generated.sim, sim) }),
  };
  const { independentFaults: _, ...spec } = buildGeneratedSpec(withFittingKinds(request), seed);
  warnOfIgnoredOptions(sim, spec);
  // The faults and final checks are added later.
  const isProgram = algorithmOf(system) === undefined;
  return {
    ...spec,
    independentDraws: true,
    ...(isProgram && { sentinel: true }),
    ...(inferred && { inferred }),
  };
}

/**
 * The cluster size: the user's, else the preferred one, else the first common size that the
 * system's options allow.
 */
export function fittingNodes(
  { system, systemOptions, nodes }: HuntSubject,
  preferred: number,
): number {
  const kind = systems.get(system);
  // A built-in system generates its options to fit the nodes; an adapter keeps its defaults.
  const given = systemOptions ?? (adapterOf(system) && {});
  const options = given && kind?.options.safeParse(given);
  if (nodes !== undefined) return nodes;
  if (kind === undefined || options?.success !== true) return preferred;
  const fits = (count: number) => misfitIn(kind, nodeNames(count), options.data) === undefined;
  const usual = kind.defaultNodes?.(options.data, 3) ?? preferred;
  return [preferred, 5, 3, 4, 7, 6, 1, 2, usual].find(fits) ?? preferred;
}

/** An even cluster size that the user and the adapter allow. */
export function evenSize(subject: HuntSubject): number | undefined {
  const sizes = (declaredSpace(subject)?.nodes ?? [4]).map((one) => fittingNodes(subject, one));
  return sizes.find((count) => count > 2 && count % 2 === 0);
}

/**
 * Custom workloads and state machines define their own data, which must not be replaced by odd
 * values.
 */
export const takesOddValues = ({ system, workloadFile }: HuntSubject): boolean =>
  workloadFile === undefined &&
  systems.get(system)?.ownWorkloads === undefined &&
  (systems.get(system)?.maxValueSize ?? Infinity) >= oddValueSizeMax;
