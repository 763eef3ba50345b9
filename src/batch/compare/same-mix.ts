/**
 * Latency and cost are comparable only if all systems get the same requests, and do the same work.
 */

import type { Attempts } from '#packages/core/metrics/attempts';
import type { EpisodeEvidence } from '#packages/core/metrics/episodes';
import { isAnswer } from '#packages/core/metrics/outcome-codes';
import { meanOf } from '#packages/core/metrics/student';
import { listed } from '#reports/kit/text';
import { workloadsOf } from '../../run/spec/known.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

/**
 * The workload of this test, with options under which its mix does not depend on response times.
 * The user's options take precedence.
 */
export function withFixedMix(
  { system, workload }: TestSpec,
  options: Readonly<Record<string, unknown>> | undefined,
): Pick<TestSpec, 'workload' | 'workloadOptions'> {
  const { fixedMix } = workloadsOf(system).get(workload) ?? {};
  return { workload, workloadOptions: { ...fixedMix, ...options } };
}

/** Read fractions that are further apart are not due to sampling. */
const tolerance = 0.1;

/**
 * A warning if the mix differed, as it may in stored runs and in workloads with dedicated
 * consumers.
 */
export function mixWarning(
  runs: readonly { readonly system: string; readonly readShare: number }[],
): string | undefined {
  const bySystem = [...Map.groupBy(runs, ({ system }) => system)];
  const shares = bySystem.map(([, own]) => meanOf(own.map(({ readShare }) => readShare)));
  if (!(Math.max(...shares) - Math.min(...shares) > tolerance)) return undefined;
  const each = bySystem.map(([system], i) => `${system} ${Math.round(100 * (shares[i] ?? 0))} %`);
  return `The fraction of reads differed (${each.join(', ')}), so latency and cost are not ranked.`;
}

/**
 * A warning if different systems got several proposals for a key, as they do in stored runs or at
 * the user's request.
 */
export function workWarning(runs: readonly { readonly spec: TestSpec }[]): string | undefined {
  const isRepeated = runs.some(({ spec }) => Number(spec.workloadOptions['proposalsPerKey']) > 1);
  if (!isRepeated || new Set(runs.map(({ spec }) => spec.system)).size < 2) return undefined;
  return 'Keys were proposed repeatedly, and a system may serve a decided key from memory, so nothing is ranked. Compare with proposalsPerKey 1.';
}

/** Fewer reads could not be told from the entries of elections and sessions. */
const readsMin = 30;

/** Retries and failed writes make the log's length uncertain by this fraction of the reads. */
const entriesTolerance = 0.35;

type LogEvidence = Pick<EpisodeEvidence, 'samples' | 'milestones' | 'workloadEndNs'>;

/**
 * The growth of the log in the second half of the workload, when clients have opened their
 * sessions. It has no entries if neither a status nor an event shows an index.
 */
function growthOf({ samples, milestones, workloadEndNs }: LogEvidence) {
  const { commitsNs = [], commitIndices = [] } = milestones ?? {};
  const points = [
    ...samples.map(({ timeNs, commitIndex = 0 }) => ({ timeNs, index: commitIndex })),
    ...commitIndices.map((index, at) => ({ timeNs: commitsNs[at] ?? 0, index })),
  ].filter(({ index }) => index > 0);
  const highestAt = (ns: number) =>
    points
      .filter(({ timeNs }) => timeNs <= ns)
      .reduce((a, b) => (b.index > a.index ? b : a), { timeNs: 0, index: 0 });
  const [from, to] = [highestAt(workloadEndNs / 2), highestAt(workloadEndNs)];
  return { fromNs: from.timeNs, toNs: to.timeNs, entries: to.index - from.index };
}

/**
 * Whether the log has an entry for each read besides those of the writes. It is undefined if the
 * log's growth is unknown or fits neither case, as with batches.
 */
export function logsReads(attempts: Attempts, evidence: LogEvidence): boolean | undefined {
  const { length, isRead, outcome, completionNs } = attempts;
  const { fromNs, toNs, entries } = growthOf(evidence);
  let [reads, writes] = [0, 0];
  for (let at = 0; at < length; at += 1) {
    const ns = completionNs[at] as number;
    if (!isAnswer(outcome[at]) || ns <= fromNs || ns > toNs) continue;
    if (isRead[at]) reads += 1;
    else writes += 1;
  }
  if (reads < readsMin) return undefined;
  const perRead = (entries - writes) / reads;
  if (Math.abs(perRead - 1) <= entriesTolerance) return true;
  // A compare-and-set that fails may have no entry.
  return perRead <= entriesTolerance && entries >= writes / 2 ? false : undefined;
}

/**
 * A warning if only some systems put their reads into the log. Options of one system are exempt,
 * because their user compares the ways to read on purpose.
 */
export function readsWarning(
  runs: readonly { system: string; spec: TestSpec; logsReads?: boolean | undefined }[],
): string | undefined {
  const [logging = [], others = []] = [true, false].map((answer) =>
    [...Map.groupBy(runs, ({ system }) => system).values()].flatMap((own) => {
      const known = own.filter((run) => run.logsReads !== undefined);
      return known.every((run) => run.logsReads === answer) ? known.slice(0, 1) : [];
    }),
  );
  if (!logging.some((one) => others.some(({ spec }) => spec.system !== one.spec.system)))
    return undefined;
  const [some, rest] = [logging, others].map((own) => listed(own.map(({ system }) => system)));
  return `Reads add entries to the log of ${some}, but not of ${rest}, so latency, throughput and cost are not ranked.`;
}
