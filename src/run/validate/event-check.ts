/** Shows what the patterns of `events` matched. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckResult } from '#checkers/checker';
import { isMessageKey } from '#checkers/invariants/message-observations';
import { ranksOf } from '#checkers/invariants/rank';
import { logsInFolder } from '#checkers/log-pattern';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import { plain, plural } from '#reports/kit/text';
import type { EventOffer, PatternMatches } from '../../system-kind/protocol.ts';
import { checkInvariants, type RunningSystem, type SystemKind } from '../../systems/index.ts';
import type { AdapterCheck } from './adapter-check.ts';
import { logChecks } from './log-check.ts';

type Declared = EventOffer['declared'][number];

/** A preset also covers other versions and log formats. */
const isRequired = ({ key, isPreset, isOptional }: Declared): boolean =>
  !isOptional && (!isPreset || key === 'leader');

function checkOf(declared: Declared, found: PatternMatches | undefined): AdapterCheck {
  const field = `events.${declared.key}`;
  if (found === undefined) {
    const name = `${field} matches no line`;
    const problem =
      'Compare the pattern with the logs. A node must flush each line to stdout, stderr or a file in logs.files.';
    return isRequired(declared)
      ? { name, problem }
      : { name: `${name} of this short run`, isOpen: true };
  }
  const { node, line, ballot, candidate, index, key, value, group, rule } = found.first;
  const isPaxos = ['promise', 'accept', 'decide'].includes(declared.key);
  const place = isPaxos ? { ballot, slot: index } : { term: ballot, index };
  const captures = Object.entries({ group, candidate, ...place, key, value }).flatMap(
    ([name, text]) => (text === undefined ? [] : `${name}=${text}`),
  );
  const ordered = rule === 'monotonic' ? value : ballot;
  return {
    name: `${field} matches ${plural(found.count, 'line')}`,
    details: [`${node}: ${line}`, captures.join(' ')].filter(Boolean).map(plain),
    ...(ordered !== undefined &&
      ranksOf(ordered).length === 0 && { problem: `"${plain(ordered)}" contains no number.` }),
  };
}

/** Returns one check for each declared log event, which says whether its pattern matched. */
export const eventChecks = (
  offer: EventOffer | undefined,
  matches: ReadonlyMap<string, PatternMatches> | undefined,
): AdapterCheck[] =>
  matches && offer
    ? offer.declared
        .filter(({ key }) => !isMessageKey(key))
        .map((one) => checkOf(one, matches.get(one.event)))
    : [];

/** Returns the check that the declared invariants hold, if there are any, or else their leads. */
export function invariantChecks(result: CheckResult | undefined): AdapterCheck[] {
  const names = (result?.['invariants'] ?? []) as readonly string[];
  if (result?.leads && result.valid !== false)
    return result.leads.map(({ explanation }) => {
      const [name = '', ...details] = explanation.split('\n');
      return { name, details, isOpen: true, isLead: true };
    });
  if (names.length === 0 && result?.valid !== false) return [];
  const name = `the invariants hold: ${names.map(withoutInvariantId).join(', ')}`;
  const details = result?.anomalies?.[0]?.explanation.split('\n');
  const problem = `This is a bug, or a ${result?.['messages'] ? 'mapping also matches other messages' : 'pattern also matches other lines'}, such as pre-votes.`;
  return [{ name, ...(details && { details, problem }) }];
}

/** How long a check keeps the leader away so that another is elected, in election timeouts. */
export const deposeTimeouts = 6;
const pollMs = 50;

/**
 * Some lines appear only when a leader is deposed, so it is paused if a pattern has yet to match.
 */
async function provokeEvents(
  system: RunningSystem,
  offer: EventOffer | undefined,
  electionTimeoutMs: number,
): Promise<void> {
  const { world } = system;
  const isComplete = () =>
    eventChecks(offer, system.patternMatches?.()).every(({ problem }) => !problem);
  const until = async (holds: () => boolean | Promise<boolean>): Promise<void> => {
    const deadlineMs = performance.now() + deposeTimeouts * electionTimeoutMs;
    while (!(await holds()) && performance.now() < deadlineMs) await sleep(pollMs);
  };
  const [leader] = isComplete() ? [] : await world.leaders();
  if (leader !== undefined) {
    await world.processes.pause('check', leader);
    await until(async () => (await world.leaders()).some((node) => node !== leader));
    await world.processes.release('check');
  }
  await until(isComplete);
}

/**
 * Provokes protocol events in a real cluster, and checks its logs, event patterns and invariants.
 * Call it after the other checks, whose requests and restart produce the lines.
 */
export async function checkRealEvents(
  kind: SystemKind,
  options: unknown,
  system: RunningSystem,
  folder: string,
): Promise<AdapterCheck[]> {
  const offer = kind.events?.(options);
  await provokeEvents(system, offer, kind.electionTimeoutMs(options));
  // The logs are polled, and the traces are buffered.
  await sleep(pollMs);
  const startNs = Number(process.hrtime.bigint()) - system.world.nowNs();
  const result = checkInvariants({ history: [], folder, timeLimitMs: Infinity }, startNs);
  return [
    ...(await logChecks(logsInFolder(folder), kind.logRules?.(options))),
    ...eventChecks(offer, system.patternMatches?.()),
    ...invariantChecks(result),
  ];
}
