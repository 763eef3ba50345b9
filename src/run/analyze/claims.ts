/** The claims of one run, each with its evidence (docs/verdicts.md). */

import type { Checker, CheckResult } from '#checkers/checker';
import { isOfDelivery } from '#checkers/invariants/deliveries';
import { applyOrder } from '#checkers/invariants/facts';
import { appliedOnce } from '#checkers/invariants/repeats';
import { observationOf } from '#checkers/observe';
import { messageTypeIn } from '#nemesis/message-type';
import {
  asOptional,
  type Claim,
  combined,
  gapsOfRun,
  isExcused,
  isMissed,
} from '#packages/core/claim';
import { fieldOf } from '#packages/core/fields';
import type { History } from '#packages/core/history/operation';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { missed, type Observation } from '#packages/core/observation';
import { gapTexts } from '#reports/kit/claim-text';
import type { FoundBy } from '#reports/run/results';
import { hasOwnIo, systems } from '../../systems/index.ts';
import { rules } from '../rules/all.ts';
import { claimsOfStage } from '../rules/stage-claims.ts';
import type { TestSpec } from '../spec/spec.ts';

function eventClaims({
  observations = {},
  eventCounts,
  messages,
  unmatched,
}: CheckResult): Claim[] {
  const claims = Object.entries(observations).map(
    ([name, observation]): Claim => ({
      kind: 'invariant',
      name: withoutInvariantId(name),
      observation,
      tests: 1,
    }),
  );
  const installed = fieldOf(eventCounts, 'snapshotInstalled');
  // A pattern without a match shows that no delivered snapshot was installed.
  const hasPattern = installed !== undefined || [unmatched].flat().includes('snapshot');
  const snapshots = hasPattern ? installed : fieldOf(messages, 'snapshots');
  const unit = hasPattern ? 'snapshots installed' : 'snapshot messages delivered';
  if (typeof snapshots !== 'number') return claims;
  const observation = { kind: 'observed', counts: { [unit]: snapshots } } as const;
  return [...claims, { kind: 'scenario', name: 'snapshot', observation, tests: 1 }];
}

/**
 * Returns the claim that says what a checker has observed. A checker of declared invariants has one
 * claim for each of them, instead of its own.
 */
export function checkerClaims(checker: Checker, result: CheckResult, history: History): Claim[] {
  const { name } = checker;
  if (name === 'invariants' && (result.observations || result['checked'] === 0)) {
    return eventClaims(result);
  }
  const observation = observationOf(checker, result, history);
  const chance = result.valid === 'unknown' && ({ mayBeChance: true } as const);
  return [{ kind: 'checker', name, observation, tests: 1, ...chance }];
}

const notInjected = (name: string, cause: string): Claim => ({
  kind: 'fault',
  name,
  observation: missed({ cause, remedy: 'give it more time or another target, or leave it out' }),
  tests: 1,
  mayBeChance: true,
});

/** The evidence of an installed fault that states no observation, as a user's fault may. */
const injected: Observation = { kind: 'observed', counts: { injections: 1 } };

function injectionClaim({ kind: name, outcome, observation }: FaultWindow): Claim {
  if (outcome.kind === 'installed') {
    const mayBeChance = observation?.kind === 'missed' && observation.mayBeChance;
    return {
      kind: 'fault',
      name,
      observation: observation ?? injected,
      tests: 1,
      ...(mayBeChance && { mayBeChance }),
    };
  }
  return notInjected(name, outcome.kind === 'failed' ? outcome.error : outcome.reason);
}

/** A fault on one type of message has its own claim, so that no other fault hides a wrong type. */
function claimName(kind: string, parameters: unknown): string {
  const type = messageTypeIn(kind, parameters);
  return type === undefined ? kind : `${kind} of ${type}`;
}

/**
 * On real processes a jump may take effect where a drift does not, and would hide that. The claim
 * of the kind decides the verdict, and this one says whether the drifts were tested too.
 */
function driftClaims(windows: readonly FaultWindow[]): Claim[] {
  const drifts = windows.filter(
    ({ kind, parameters }) => kind === 'clock' && fieldOf(parameters, 'mode') === 'drift',
  );
  if (drifts.length === 0) return [];
  const all = drifts.map(injectionClaim).reduce(combined);
  return [asOptional({ ...all, name: 'clock drift', tests: 1 })];
}

/** One claim for each planned kind. It is tested if any of its injections observed an effect. */
export function faultClaims(
  { schedule, world }: Pick<TestSpec, 'schedule' | 'world'>,
  windows: readonly FaultWindow[],
): Claim[] {
  const byName = Map.groupBy(windows, ({ kind, parameters }) => claimName(kind, parameters));
  const names = new Set(schedule.map(({ fault }) => claimName(fault.kind, fault)));
  const planned = [...names].map((name) => {
    const all = byName.get(name)?.map(injectionClaim).reduce(combined);
    return all
      ? { ...all, name, tests: 1 }
      : notInjected(name, 'the run ended before its scheduled start');
  });
  return world === 'real' ? [...planned, ...driftClaims(windows)] : planned;
}

/** Why a run with these claims could not have shown this failure; undefined if it could. */
export function whyUnchecked(
  { by, name }: { readonly by: FoundBy; readonly name: string },
  claims: readonly Claim[],
): string | undefined {
  const named = (kind: Claim['kind'], wanted: string) =>
    claims.find((one) => one.kind === kind && one.name === wanted);
  if (by === 'invariant') {
    // A state machine checks its deliveries itself, whenever it applies entries.
    const claimed = isOfDelivery(name) || name === appliedOnce ? applyOrder : name;
    // The invariants of a built-in algorithm are checked together.
    const claim = named(by, withoutInvariantId(claimed)) ?? named('checker', 'invariants');
    // The bug may have been that a node applied an index again.
    if (claim && isMissed(claim) && claim.observation.lacksRepeat) return undefined;
    if (claim !== undefined) return gapTexts([claim].filter(isMissed))[0];
    return `the invariant ${withoutInvariantId(name)} is no longer declared; restore its pattern in \`events\`, or delete the repro`;
  }
  if (by === 'liveness') {
    const checks = rules.find((rule) => rule.name === name)?.finalChecks ?? [];
    const own = checks.flatMap((check) => named(by, check) ?? []);
    return own.every(isMissed) ? gapTexts(own)[0] : undefined;
  }
  // A fix may remove all that these saw, such as a failed assertion or a wrong refusal.
  if (by !== 'checker' || name === 'assertions') return undefined;
  const claim = named(by, name);
  if (claim !== undefined) return gapTexts(gapsOfRun([claim]))[0];
  return `the checker ${name} did not run; restore it, or delete the repro`;
}

const ownIo = missed({
  cause: "your own I/O, because these nodes run on Dissent's network, disk and clock",
  remedy: 'test your server too, once there is one',
  isOptional: true,
});

/** A mapping may show the leaders, but most faults of a hunt wait for a reported one. */
const noReportedLeader = missed({
  cause: 'no node reported that it leads',
  remedy: 'return a `role` effect when a node leads, or declare `leaderless: true`',
});

/** The invariants that lack evidence because no node reported the event of this key. */
function lackingEvent(
  key: string,
  { system, systemOptions, world }: TestSpec,
  invariants?: CheckResult,
) {
  const { declared = [] } = systems.get(system)?.events?.(systemOptions, world) ?? {};
  const own = declared.find((one) => one.key === key);
  return own && !fieldOf(invariants?.['eventCounts'], own.event) ? own.invariants : [];
}

/**
 * Gives the claims the remedies of their kind of system. A node without I/O of its own need not
 * log, and its pass says nothing about the server that will run it.
 */
export function claimsOfSystem(
  claims: readonly Claim[],
  spec: TestSpec,
  invariants: CheckResult | undefined,
): Claim[] {
  const remedy = systems.get(spec.system)?.remedies?.progress;
  const lacking = remedy === undefined ? [] : lackingEvent('apply', spec, invariants);
  const lackingLeader = hasOwnIo(spec.system) ? [] : lackingEvent('leader', spec, invariants);
  const remedied = claims.map((claim) => {
    if (lackingLeader.includes(claim.name) && !isExcused(claim))
      return { ...claim, observation: noReportedLeader };
    const isLacking = lacking.includes(claim.name) && !isExcused(claim);
    if (!remedy || !isLacking || !isMissed(claim) || !claim.observation.isOptional) return claim;
    const cause = 'no node reported an applied entry';
    return { ...claim, observation: { ...claim.observation, cause, remedy } };
  });
  const own = claimsOfStage(remedied, systems.get(spec.system)?.implemented);
  if (hasOwnIo(spec.system)) return own;
  return [
    ...own.filter(
      (one) =>
        isExcused(one) ||
        !(one.name === 'log-pattern' && isMissed(one) && one.observation.isOptional),
    ),
    { kind: 'scenario', name: 'own-io', observation: ownIo, tests: 1 },
  ];
}
