/** The verdict of a run as text, the same in the terminal, HTML, Markdown and JUnit. */

import { isMissed } from '#packages/core/claim';
import { downtimeText, throughputText } from '../kit/availability-text.ts';
import { outcomesInWords } from '../kit/outcomes.ts';
import { duration, percent, plural } from '../kit/text.ts';
import type { Results } from '../run/results.ts';
import type { Verdict, VerdictKind } from '../run/types.ts';
import { reasonWithCulprit } from './culprit.ts';
import {
  crashHeadline,
  type Headline,
  propertyHeld,
  stallHeadline,
  violationHeadline,
} from './headline.ts';
import { traitLines } from './traits.ts';

/** Exit code of a system that did not recover. */
const notRecovered = 3;

/** Whether a checker found a violation. */
const contradicted = (results: Results): boolean =>
  Object.values(results.checkers).some((checker) => checker.valid === false);

function kindOf(results: Results): VerdictKind {
  if (results.exitCode === notRecovered && !contradicted(results)) return 'not-recovered';
  if (results.valid === false) return 'violation';
  // The verdict and the exit code must agree.
  return results.valid === true && results.exitCode === 0 ? 'valid' : 'unknown';
}

const installed = (results: Results): number =>
  results.faults.filter((fault) => fault.outcome.kind === 'installed').length;

/** `no anomalies in 1 500 operations under 8 faults`. */
function extent(results: Results): string {
  const { ok, fail, info } = results.counts;
  const faults = installed(results);
  const under = faults === 0 ? 'without faults' : `under ${plural(faults, 'fault')}`;
  return `no anomalies in ${plural(ok + fail + info, 'operation')} ${under}`;
}

/**
 * Below this availability, the headline mentions it: correct responses alone do not make a good
 * run.
 */
const lowAvailability = 0.5;

/** A workload without operations has the fraction 0, but no outage. */
const hardlyAvailable = ({ availability: { fraction, longestOutageMs } }: Results): string =>
  fraction < lowAvailability && (fraction > 0 || longestOutageMs > 0)
    ? `, but available only ${Math.floor(fraction * 100)} % of the time`
    : '';

function evidence(results: Results): string[] {
  // Without traces of built-in nodes, the invariants checked nothing.
  const looked = Object.entries(results.checkers).filter(([, result]) => result['checked'] !== 0);
  const missed = new Set(results.claims?.filter(isMissed).map(({ name }) => name));
  const checkers = looked.map(([name]) => name).filter((name) => !missed.has(name));
  const lines = [
    `Operations: ${outcomesInWords(results)}.`,
    `${plural(checkers.length, 'checker')} found no anomalies: ${checkers.join(', ')}.`,
  ];
  if (results.faults.length > 0) {
    lines.push(
      `Availability was ${percent(results.availability.fraction)}; the longest outage was ${downtimeText(results.availability.longestOutageMs, results.availability)}.`,
    );
  }
  return [...lines, ...traitLines(results, 'Traits').map((line) => `${line}.`)];
}

/** Skipped faults that are listed individually. */
const listedMax = 4;

/** The planned faults that did not take effect, even if others of their kind did. */
export function ineffectiveFaults({ faults }: Results): string[] {
  const others = faults.filter(({ outcome }) => outcome.kind !== 'installed');
  if (others.length === 0) return [];
  const listed = others.slice(0, listedMax).map(({ kind, target, startMs, outcome }) => {
    const why =
      'reason' in outcome
        ? outcome.reason
        : outcome.kind === 'failed'
          ? `failed: ${outcome.error}`
          : '';
    return `${kind} on ${target} at ${duration(startMs)} (${why})`;
  });
  const rest = others.length - listed.length;
  const more = rest === 0 ? '' : `; and ${rest} more, see the table of faults`;
  const isDefinite = others.every(({ outcome }) => outcome.kind !== 'aborted');
  const effect = isDefinite ? 'did not take effect' : 'had no confirmed effect';
  return [
    `${others.length} of ${plural(faults.length, 'planned fault')} ${effect}: ${listed.join('; ')}${more}.`,
  ];
}

/** Below this fraction of the offered rate, a run is a much weaker test than was requested. */
const lowThroughput = 0.5;

/** What weakens a valid verdict. */
export function caveats(results: Results): string[] {
  const { load, claims = [] } = results;
  const isSlow = load !== undefined && load.throughput < lowThroughput * (load.offered ?? 0);
  return [
    ...ineffectiveFaults(results),
    ...claims
      .filter(isMissed)
      .filter(({ kind }) => kind === 'fault')
      .map(({ name, observation }) => `This run is no evidence for ${name}: ${observation.cause}.`),
    ...(isSlow ? [`Throughput was only ${throughputText(load)}.`] : []),
  ];
}

/** Each reason, and with that of a checker the operation that it blames. */
const reasonsOf = (results: Results): string[] =>
  results.reasons.map((reason) => {
    const found = Object.values(results.checkers).find(
      (checker) => checker.valid === false && checker.reason === reason,
    );
    return found === undefined ? reason : reasonWithCulprit(found, results);
  });

/**
 * A likely cause, or else the model to try after a stale read. Built-in algorithms promise
 * linearizability.
 */
function adviceOf({ checkers, evidence: found }: Results): string[] {
  if (found?.advice !== undefined) return [found.advice];
  const advice = checkers['linearizable']?.['advice'];
  const applies = found?.harm.kind === 'stale-read' && !checkers['invariants']?.['corners'];
  return applies && typeof advice === 'string' ? [advice] : [];
}

/** By the name of the liveness property. */
const stalls = (when: string, stopped: string): ReadonlyMap<string, string> =>
  new Map([
    ['healed-cluster-serves', `did not recover ${when}`],
    ['data-is-readable', `could not read some keys ${when}`],
    ['calm-majority-serves', `${stopped} although a quorum was healthy`],
    ['requests-are-answered', `left requests without a response ${when}`],
    ['nodes-end-alike', `has replicas that did not converge ${when}`],
    ['calm-leader-stays', `kept changing its leader ${when}`],
    ['majority-serves', `${stopped} during an outage that it should tolerate`],
    ['returning-node-recovers', 'did not recover when a node returned'],
    ['leases-expire', 'kept a lock held after its lease had ended'],
    ['traffic-is-bounded', 'exceeded the limit on traffic between nodes'],
    ['state-is-bounded', 'has state that grows without bound'],
    ['transfer-completes', 'did not complete a leadership transfer in a healthy cluster'],
    ['membership-change-completes', 'did not complete a membership change in a healthy cluster'],
    ['old-data-is-released', 'keeps overwritten data in memory'],
    ['follower-catches-up', 'has a follower that did not catch up under load'],
    ['catch-up-keeps-leader', 'lost its leader whenever a follower caught up'],
  ]);

function stallOf({ system, workload, failure, faults }: Results): string {
  if (failure?.by !== 'liveness') return `${system} stopped making progress`;
  const when = faults.length > 0 ? 'after all faults were healed' : 'after the workload';
  // A system that only elects gets no requests.
  const stopped = workload === 'election' ? 'had no working leader' : 'stopped serving requests';
  return `${system} ${stalls(when, stopped).get(failure.name) ?? `violated the property ${failure.name}`}`;
}

function headlineOf(kind: VerdictKind, results: Results): Headline {
  const crash = results.evidence?.harm.crash;
  if (crash !== undefined) return crashHeadline(crash, contradicted(results), results.faults);
  switch (kind) {
    case 'valid':
      return {
        word: propertyHeld(results.checkers),
        sentence: `${extent(results)}${hardlyAvailable(results)}`,
      };
    case 'violation':
      return (
        violationHeadline(results.checkers, results.faults, results.evidence?.harm) ?? {
          word: 'Node crash',
          sentence: `a node of ${results.system} exited, and no fault explains it`,
        }
      );
    case 'not-recovered':
      if (results.evidence?.harm.wasNeverWritable) {
        const sentence = `no write to ${results.system} ever succeeded, even without faults`;
        return { word: 'Unavailable', sentence };
      }
      return stallHeadline(stallOf(results), results.evidence?.harm, results.faults);
    case 'unknown':
      return {
        word: 'Inconclusive',
        sentence: `no anomaly was found, but this run does not show that ${results.system} is correct`,
      };
  }
}

/** The strings are not escaped, and may contain untrusted names. */
export function verdictOf(results: Results): Verdict {
  const kind = kindOf(results);
  const advice = adviceOf(results).concat(results.evidence?.exclusion ?? []);
  const why = [
    ...(kind === 'valid' ? evidence(results) : reasonsOf(results)),
    ...(kind === 'valid' ? caveats(results) : ineffectiveFaults(results)),
    ...advice,
  ];
  return { kind, ...headlineOf(kind, results), why, ...(advice.length > 0 && { advice }) };
}
