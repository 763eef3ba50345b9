/**
 * The nemesis: plays a test's fault schedule, and records each injection and heal in the history.
 */

import { faults } from '#nemesis/index';
import { failoverScenarios } from '#nemesis/scenario/failovers';
import { playScenarios } from '#nemesis/scenario/play';
import { scenarioRemark } from '#nemesis/scenario/record';
import {
  amendableEntriesMax,
  amendablePlayer,
  type FaultEvent,
  leastLeaderWaitMs,
  type PlayOptions,
  play,
} from '#nemesis/schedule/player';
import { type Playing, playWithRetries } from '#nemesis/schedule/retries';
import { validateSchedule } from '#nemesis/schedule/validate';
import type { PlayedEpisode } from '../../system-kind/stage.ts';
import { isLeaderless } from '../spec/build-spec.ts';
import { electionTimeoutOf } from '../spec/election-timeout.ts';
import { nodesByRegion } from '../spec/placement.ts';
import { rolesOf } from '../spec/roles.ts';
import { faultStreamIn, type TestSpec } from '../spec/spec.ts';
import type { RunningTest } from './running-test.ts';

/**
 * A randomized election timeout is up to twice the least one, and the election itself takes time.
 */
const electionsWaited = 3;

/** A fault schedule that is being played. */
export interface Nemesis extends Playing {
  /** Whether the schedule has been played to its end. */
  readonly isOver: () => boolean;
  /** Whether, besides, no membership change is pending. */
  readonly isHealed: () => boolean;
  /** Heals all faults, also those that were to last longer, and injects no more. */
  healNow(): void;
  /** The faults in effect, for the status line. */
  active(): readonly string[];
  /** The nodes that they are aimed at, or only those of some kinds. */
  readonly targets: (hasKind?: (kind: string) => boolean) => readonly string[];
  /** The factor by which a scenario currently raises the rate of the workload. */
  readonly speedup: () => number;
}

/** Starts playing the test's fault schedule, and records each injection and heal in the history. */
export function startNemesis(run: RunningTest): Nemesis {
  const { recorder, control } = run;
  const ended = new AbortController();
  run.stage.healEarly?.addEventListener('abort', () => ended.abort('the faults end early'));
  const active = new Map<number, { readonly f: string; readonly nodes: readonly string[] }>();
  let isOver = false;
  const report = ({ type, f, timeNs, value, error }: FaultEvent): void => {
    const failure = error === undefined ? {} : { error };
    control.guard(() =>
      recorder.record({ time: timeNs, type, process: 'nemesis', f, value, ...failure }),
    );
    if (type === 'invoke') return;
    if (f.startsWith('heal-')) active.delete(value.index);
    else if (value.outcome?.kind === 'installed') {
      active.set(value.index, { f, nodes: value.resolved ?? [] });
    }
    run.log?.(`nemesis ${f} ${JSON.stringify(value)}${error === undefined ? '' : ` ${error}`}`);
  };
  const signal = AbortSignal.any([control.signal, ended.signal]);
  const follow = (played: Playing['over']): Playing['over'] => {
    isOver = false;
    const followed = played.finally(() => {
      isOver ||= followed === over;
    });
    // It is awaited at the end of the run, perhaps long after it has rejected.
    followed.catch(() => undefined);
    return followed;
  };
  let speedup = 1;
  const { over: played, isOwing } = playSchedule(run, signal, report, {
    onAmended(amended) {
      over = follow(amended);
    },
    setSpeedup: (factor) => (speedup = factor),
  });
  let over = follow(played);
  const areMembersFinal = watchMembers(run, () => over, ended.signal);
  return {
    get over() {
      return over;
    },
    isOwing,
    isOver: () => isOver,
    speedup: () => speedup,
    isHealed: () => isOver && areMembersFinal(),
    // The default reason is an Error, whose stack trace costs more than many simulated messages.
    healNow: () => ended.abort('the faults are over'),
    active: () => [...active.values()].map(({ f, nodes }) => `${f} ${nodes.join(',')}`.trim()),
    targets: (hasKind = () => true) =>
      [...active.values()].flatMap(({ f, nodes }) => (hasKind(f) ? nodes : [])),
  };
}

/** The election timeouts for which an episode of a server's search awaits its last requests. */
const episodePatience = 2;

/** Returns whether the operator's last request has taken effect, once the faults have ended. */
function watchMembers(
  run: RunningTest,
  over: () => Playing['over'],
  ended: AbortSignal,
): () => boolean {
  const { operator } = run.stage.system.world;
  let isSettled = false;
  ended.addEventListener('abort', () => {
    const mayChange = run.spec.schedule.some(({ fault }) => faults.get(fault.kind)?.onRequest);
    isSettled = operator === undefined || !mayChange;
    if (isSettled) return;
    // A lost request would use up its patience, which takes longer than a whole episode.
    if (run.spec.sim?.minimalFinalPhase)
      operator?.giveUpAfter?.(episodePatience * electionTimeoutOf(run.spec));
    const settled = over().then(() => operator?.settled());
    void settled.catch(() => undefined).then(() => (isSettled = true));
  });
  return () => isSettled;
}

/** An episode has injected its faults itself, and leaves only their end to the nemesis. */
async function healedWhen(signal: AbortSignal, episode: PlayedEpisode): Playing['over'] {
  if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
  await episode.heal();
  return episode.faults;
}

const playScenariosOf = (
  { spec, stage, recorder, control }: RunningTest,
  options: PlayOptions,
  setSpeedup: PlayHooks['setSpeedup'],
): Playing['over'] =>
  playScenarios({
    ...options,
    ...(spec.scenarios ? { scenarios: spec.scenarios } : failoverScenarios(options.schedule)),
    history: recorder.operations,
    rate: spec.rate,
    outageThresholdMs: spec.outageThresholdMs,
    isLeaderless: isLeaderless(spec),
    statuses: () => stage.system.statuses(),
    sent: async () => (await stage.system.linkTraffic?.())?.sent,
    setSpeedup,
    record: (value) => control.remark({ f: scenarioRemark, value }),
  });

interface PlayHooks {
  readonly onAmended: (over: Playing['over']) => void;
  readonly setSpeedup: (factor: number) => void;
}

/**
 * Plays the schedule one scenario after another, with retries if it was generated, or else as
 * written.
 */
function playSchedule(
  run: RunningTest,
  signal: AbortSignal,
  report: PlayOptions['report'],
  { onAmended, setSpeedup }: PlayHooks,
): Playing {
  const { spec, stage } = run;
  if (stage.episode) return { over: healedWhen(signal, stage.episode), isOwing: () => false };
  const { world } = stage.system;
  const electionMs = electionTimeoutOf(spec);
  const firstNodes = [...world.nodes];
  const planned = ({ schedule }: TestSpec) =>
    validateSchedule(schedule, { nodes: firstNodes, faults });
  const options: PlayOptions = {
    schedule: planned(spec),
    world,
    clock: stage.clock,
    watchEvents: stage.watchEvents,
    seed: spec.seed,
    stream: faultStreamIn(spec),
    rolesOf(nodes) {
      const roles = rolesOf(spec, nodes);
      return spec.regions
        ? { ...roles, groups: { ...roles.groups, ...nodesByRegion(spec, nodes) } }
        : roles;
    },
    leaderWaitMs: Math.max(leastLeaderWaitMs, electionsWaited * electionMs),
    signal,
    report,
  };
  const isOwing = () => false;
  if (spec.inTurn) return { over: playScenariosOf(run, options, setSpeedup), isOwing };
  if (spec.nemesis.length > 0) return playWithRetries(options, spec.require);
  const { amendments } = stage;
  if (!amendments || spec.schedule.length > amendableEntriesMax)
    return { over: play(options), isOwing };
  const playAmended = amendablePlayer(options, amendments);
  amendments.subscribe((amended) => onAmended(playAmended(planned(amended))));
  return { over: playAmended(options.schedule), isOwing };
}
