/**
 * Builds a test from what a seed has generated and what the user has fixed, and chooses cluster
 * sizes that the system supports.
 *
 * The subject is the system under test, with the parts of its tests that the user has fixed.
 */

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

/**
 * Drops the fault kinds that do not fit: the user's `--time` may be too short for one fault of each
 * kind that the seed has chosen.
 */
function withFittingKinds(request: TestRequest): TestRequest {
  const { nemesis, schedule, time = Infinity } = request;
  if (nemesis === undefined || schedule !== undefined) return request;
  const pace = paceOf(intensities.find((one) => one === request.intensity) ?? 'normal');
  const fits = (count: number): boolean => count === 1 || shortestMs(pace, count) <= time * 1000;
  return { ...request, nemesis: nemesis.filter((_, i) => fits(i + 1)) };
}

/**
 * Returns the workload's options that no seed varies: the user's, and the adapter's defaults, which
 * may declare a limit.
 */
export const fixedOptions = (
  subject: HuntSubject,
  { workload = '' }: Pick<TestRequest, 'workload'>,
): Readonly<Record<string, unknown>> => ({
  ...defaultsOf(subject)?.workloadOptions?.[workload],
  ...subject.workloadOptions,
});

/**
 * Builds the test of a seed. The parts that the user has fixed override the generated ones; options
 * of the workload and the simulator are merged by name. Throws BadInput for an invalid test.
 */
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
  // Every test of a program writes a key before its faults (`sentinel`), because the faults and
  // final checks that may need it are added only later.
  const isProgram = algorithmOf(system) === undefined;
  return {
    ...spec,
    independentDraws: true,
    ...(isProgram && { sentinel: true }),
    ...(inferred && { inferred }),
  };
}

/**
 * Returns the cluster size: the user's, else the preferred one, else the first common size that the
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

/** Returns an even cluster size above 2 that the user and the adapter allow, if there is one. */
export function evenSize(subject: HuntSubject): number | undefined {
  const sizes = (declaredSpace(subject)?.nodes ?? [4]).map((one) => fittingNodes(subject, one));
  return sizes.find((count) => count > 2 && count % 2 === 0);
}

/**
 * Whether tests may use odd (long, empty or non-ASCII) keys and values. Custom workloads and state
 * machines define their own data, which must not be replaced.
 */
export const takesOddValues = ({ system, workloadFile }: HuntSubject): boolean =>
  workloadFile === undefined &&
  systems.get(system)?.ownWorkloads === undefined &&
  (systems.get(system)?.maxValueSize ?? Infinity) >= oddValueSizeMax;
