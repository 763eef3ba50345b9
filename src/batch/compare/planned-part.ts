/** The part of a run that a comparison measures: what its schedule planned for every system. */

import { faults as registry } from '#nemesis/index';
import type { Episode, EpisodeEvidence } from '#packages/core/metrics/episodes';
import type { TestSpec } from '../../run/spec/spec.ts';

/**
 * A run retries a fault that has missed, and extends its workload for that. Retries serve its
 * verdict, but they differ between systems and rounds, so the time after the plan is not measured.
 */
export function plannedPart(
  evidence: EpisodeEvidence,
  { schedule, time }: TestSpec,
): EpisodeEvidence {
  const planned = evidence.faults.filter(({ index = 0 }) => index < schedule.length);
  if (planned.length === evidence.faults.length) return evidence;
  const plannedEndNs = Math.max(time * 1e9, ...planned.map(({ endNs }) => endNs));
  const workloadEndNs = Math.min(evidence.workloadEndNs, plannedEndNs);
  const faults = evidence.faults.filter(({ startNs }) => startNs < workloadEndNs);
  return { ...evidence, workloadEndNs, faults };
}

/**
 * Returns the scheduled parameters of an entry, with their defaults. The recorded ones would not do
 * for grouping, because they include what each injection drew.
 */
export function scheduledParameters(
  kind: string,
  index: number,
  { schedule }: TestSpec,
): Pick<Episode, 'parameters'> {
  const fault = schedule[index]?.fault;
  if (fault?.kind !== kind) return {};
  const parsed: unknown = registry.get(kind)?.schema.safeParse(fault).data;
  return { parameters: { ...fault, ...Object(parsed) } };
}

export const withParameters = (episode: Episode, spec: TestSpec): Episode => ({
  ...episode,
  ...scheduledParameters(episode.fault, Number(episode.firing), spec),
});
