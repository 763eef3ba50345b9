/**
 * Runs one episode of a search: an execution that has only cheap checks, and records no history. If
 * a check fires, the episode is a suspect, and the check's name is its suspicion. A suspect is no
 * verdict, since it must still fail as a full test.
 *
 * A lead is a violated protocol rule that may be harmless, so it does not end the episode.
 */

import { type Assertion, isBroken } from '#checkers/assertions';
import type { Workload } from '#workloads/workload';
import type { Action, Episode, Link } from '../../../system-kind/episode.ts';
import { Mistake } from '../../mistakes.ts';
import type { Effect, Input } from '../contract.ts';
import { Adversary } from './adversary.ts';
import { type Branch, Continuation } from './continuation.ts';
import { EpisodeRun } from './episode.ts';
import { fatalOutputTest } from './fatal-output.ts';
import { FaultFreePhase } from './fault-free-phase.ts';
import type { Observer } from './observer.ts';
import { absentIn } from './outage.ts';
import { losslessReplayOf, replayOf } from './policy.ts';
import { profileOf } from './profile.ts';
import { QuickChecks } from './quick-checks.ts';
import { type Rules, rulesObserver } from './rules.ts';
import type { Setup } from './setup.ts';
import { EpisodeState } from './state.ts';

/**
 * The suspicion of an episode whose fault-free phase made no progress, or ended with voters that
 * disagree about the membership.
 */
export const stall = 'stall';

/** The suspicion of an episode in which a node has printed or logged a fatal line. */
export const fatalLine = 'fatal line';

/** The prefix of the suspicion of an episode with a false assertion. The assertion's ID follows. */
export const falseAssertion = 'assertion ';

/**
 * The prefix of the suspicion of an episode with a lead but no failure. The rule's name follows.
 */
export const leadOnly = 'lead ';

/** One episode to run. It replays `actions` if they are given, and otherwise has an adversary. */
export interface Task {
  readonly seed: number;
  readonly profile: NonNullable<Episode['profile']>;
  readonly actions?: readonly Action[] | undefined;
  /** The nodes that stay down in the fault-free phase. If omitted, `absentIn` chooses them. */
  readonly absent?: readonly string[] | undefined;
  /**
   * The links that lose nothing in a replay of `actions`: a message that no action delivers arrives
   * at once.
   */
  readonly lossless?: readonly Link[];
  /** Whether the protocol rules run. If omitted, the profile decides. */
  readonly hasRules?: boolean | undefined;
  /** Whether a fault-free phase follows. If omitted, the adversary decides. */
  readonly endsCalm?: boolean | undefined;
  /** Whether the result's `variety` is counted. */
  readonly measuresVariety?: boolean;
  /** How a new adversary continues after `actions`, which must then end at a lead. */
  readonly branch?: Branch;
}

export interface Result {
  readonly inputs: number;
  /**
   * The number of kinds of effect in the episode, if the task has `measuresVariety`. Having a
   * second election counts as one more kind.
   */
  readonly variety: number;
  /**
   * The suspected failure, with the actions that reproduce it. For a stall, the actions end before
   * the fault-free phase.
   */
  readonly suspect?: Pick<Task, 'seed' | 'profile'> & {
    readonly name: string;
    readonly actions: readonly Action[];
    readonly absent: readonly string[];
  };
  /** The episode's first lead, with the number of actions up to the step that caused it. */
  readonly lead?: Lead | undefined;
}

interface Lead {
  readonly name: string;
  readonly culprit: string;
  readonly actions: number;
}

/** What the episodes of a search have in common. */
export interface Shared {
  readonly setup: Setup;
  readonly workload: Workload;
  readonly rules: Rules;
}

/**
 * Returns whether the latest leader's running voters report different sets of voters. Call it only
 * after they have caught up.
 */
function votersDisagree({ nodes, latestLeader, membership }: EpisodeState): boolean {
  if (!membership.hasRequests) return false;
  const voters = nodes.filter(({ name, isUp }) => isUp && latestLeader?.members?.includes(name));
  return new Set(voters.map(({ members }) => members?.toSorted().join())).size > 1;
}

export class QuickEpisode {
  readonly #task: Task;
  readonly #checks: QuickChecks;
  readonly #run: EpisodeRun;
  readonly #endsCalm: () => boolean;
  readonly #isFatal: (text: string) => boolean;
  #hasFatalLine = false;
  #lead: Lead | undefined;
  readonly #kinds = new Set<string>();
  #faultFree:
    | { readonly policy: FaultFreePhase; readonly from: number; readonly absent: readonly string[] }
    | undefined;

  constructor({ setup, workload, rules }: Shared, task: Task) {
    const checks = new QuickChecks(setup.workload, task.branch !== undefined);
    const log: Observer = { effect: (_, one) => one.type === 'log' && this.printed(one.text) };
    const observers: Observer[] = [checks, log];
    const state = new EpisodeState(setup, task.seed, workload, observers);
    const profile = task.actions ? undefined : profileOf(setup, task.profile);
    // The rules observe first, so that they name the wrong step before a quick check sees its
    // result.
    if (task.hasRules ?? profile?.hasRules)
      observers.unshift(
        rulesObserver(rules, setup, () => state.nowNs, {
          onViolation: (name) => checks.suspect(name),
          onLead: (name, culprit) => {
            this.#lead = { name, culprit, actions: state.trace.length };
          },
        }),
      );
    const adversary = profile && new Adversary(state, profile, task.seed, setup.episode.ms);
    const { actions = [], branch, lossless } = task;
    const replay = lossless ? losslessReplayOf(state, actions, lossless) : replayOf(actions);
    const policy = adversary ?? (branch ? new Continuation(state, actions, branch) : replay);
    this.#isFatal = fatalOutputTest(setup);
    this.#task = task;
    this.#checks = checks;
    this.#run = new EpisodeRun(state, policy, () => checks.suspicion !== undefined);
    this.#endsCalm = () => task.endsCalm ?? adversary?.endsCalm ?? false;
  }

  /** Returns the inputs of the next step, or undefined at the end of the episode. */
  nextInputs(): readonly Input[] | undefined {
    const run = this.#run;
    try {
      const inputs = run.nextInputs();
      if (inputs || !this.#endsCalm() || this.#faultFree || this.#checks.suspicion) return inputs;
    } catch (error) {
      return this.#failOn(error);
    }
    const absent = this.#absent();
    this.#faultFree = {
      policy: new FaultFreePhase(run.state, absent),
      from: run.state.trace.length,
      absent,
    };
    run.policy = this.#faultFree.policy;
    return this.nextInputs();
  }

  take(effects: readonly Effect[]): void {
    if (this.#task.measuresVariety && this.#faultFree === undefined) this.#countKinds(effects);
    try {
      this.#run.take(effects);
    } catch (error) {
      this.#failOn(error);
    }
  }

  /**
   * Checks the program's output. A fatal line does not end the episode, since a test may excuse it.
   */
  printed(text: string): void {
    this.#hasFatalLine ||= this.#isFatal(text);
  }

  asserted(assertion: Assertion): void {
    if (isBroken(assertion)) this.#checks.suspect(falseAssertion + assertion.id);
  }

  /**
   * Notes that the program has crashed or broken the contract. The episode's test will tell which.
   */
  fail(): void {
    this.#checks.suspect('crash');
  }

  result(): Result {
    const [suspect, { inputs }, lead] = [this.#suspect(), this.#run.state, this.#lead];
    return {
      inputs,
      variety: this.#kinds.size,
      ...(suspect && { suspect }),
      ...(lead && { lead }),
    };
  }

  #suspect(): Result['suspect'] {
    const [{ state }, faultFree, lead] = [this.#run, this.#faultFree, this.#lead];
    const { seed, profile } = this.#task;
    const upTo = (count: number, name: string, absent: readonly string[] = []) => ({
      seed,
      profile,
      name,
      actions: state.trace.slice(0, count),
      absent,
    });
    const name = this.#checks.suspicion ?? (this.#hasFatalLine ? fatalLine : undefined);
    if (name !== undefined) return upTo(Infinity, name);
    if (faultFree && (faultFree.policy.hasStalled || votersDisagree(state)))
      return upTo(faultFree.from, stall, faultFree.absent);
    return lead && upTo(lead.actions, leadOnly + lead.name);
  }

  #countKinds(effects: readonly Effect[]): void {
    if (this.#run.state.elections > 1) this.#kinds.add('election');
    for (const effect of effects)
      this.#kinds.add(effect.type === 'write' && effect.replace ? 'replace' : effect.type);
  }

  #failOn(error: unknown): undefined {
    if (!(error instanceof Mistake)) throw error;
    this.fail();
  }

  #absent(): readonly string[] {
    return this.#task.absent ?? absentIn(this.#run.state, this.#task.seed);
  }
}
