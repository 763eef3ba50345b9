/** One episode of a search, with quick checks and without a record. */

import { type Assertion, isBroken } from '#checkers/assertions';
import type { Workload } from '#workloads/workload';
import type { Action } from '../../../system-kind/episode.ts';
import { Mistake } from '../../mistakes.ts';
import type { Effect, Input } from '../contract.ts';
import { Adversary } from './adversary.ts';
import { Calm } from './calm.ts';
import { type Branch, Continuation } from './continuation.ts';
import { EpisodeRun } from './episode.ts';
import { fatalOutputTest } from './fatal-output.ts';
import { absentIn } from './outage.ts';
import { replayOf } from './policy.ts';
import { drawProfile } from './profile.ts';
import { QuickChecks } from './quick-checks.ts';
import { type Rules, rulesWitness } from './rules.ts';
import type { Setup } from './setup.ts';
import type { Witness } from './witness.ts';
import { World } from './world.ts';

/** The suspicion of an episode whose calm phase made no progress, or left the voters in dispute. */
export const stall = 'stall';

/** The suspicion of an episode in which a node has printed or logged a fatal line. */
export const fatalLine = 'fatal line';

/** Begins the suspicion of an episode with a false assertion. Its ID follows. */
export const falseAssertion = 'assertion ';

/** Begins the suspicion of an episode that has a lead, and no failure. The rule's name follows. */
export const leadOnly = 'lead ';

/** What to run: these actions, or else the adversary's. */
export interface Task {
  readonly seed: number;
  readonly profile: number;
  readonly actions?: readonly Action[] | undefined;
  readonly absent?: readonly string[] | undefined;
  /** If omitted, the profile decides whether the protocol rules run. */
  readonly hasRules?: boolean | undefined;
  /** If omitted, the adversary decides whether a calm phase follows. */
  readonly endsCalm?: boolean | undefined;
  readonly measuresVariety?: boolean;
  /** With `actions`, which end at a lead: how an adversary continues them. */
  readonly branch?: Branch;
}

export interface Result {
  readonly inputs: number;
  /** With `measuresVariety`: how many kinds of effect it had. A second election counts as one. */
  readonly variety: number;
  /** With the actions that lead to it. Those of a stall end before the calm phase. */
  readonly suspect?: Pick<Task, 'seed' | 'profile'> & {
    readonly name: string;
    readonly actions: readonly Action[];
    readonly absent: readonly string[];
  };
  /** The first lead, with the number of actions up to its step. */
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

/** Whether a voter of the latest leader, which has caught up, reports other voters. */
function votersDisagree({ nodes, latestLeader, membership }: World): boolean {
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
  #calm:
    | { readonly policy: Calm; readonly from: number; readonly absent: readonly string[] }
    | undefined;

  constructor({ setup, workload, rules }: Shared, task: Task) {
    const checks = new QuickChecks(setup.workload, task.branch !== undefined);
    const log: Witness = { effect: (_, one) => one.type === 'log' && this.printed(one.text) };
    const witnesses: Witness[] = [checks, log];
    const world = new World(setup, task.seed, workload, witnesses);
    const profile = task.actions ? undefined : drawProfile(setup, task.profile);
    // A rule goes first, because it names the wrong step before a quick check sees its result.
    if (task.hasRules ?? profile?.hasRules)
      witnesses.unshift(
        rulesWitness(rules, setup, () => world.nowNs, {
          onViolation: (name) => checks.suspect(name),
          onLead: (name, culprit) => {
            this.#lead = { name, culprit, actions: world.trace.length };
          },
        }),
      );
    const adversary = profile && new Adversary(world, profile, task.seed, setup.episode.ms);
    const { actions = [], branch } = task;
    const policy =
      adversary ?? (branch ? new Continuation(world, actions, branch) : replayOf(actions));
    this.#isFatal = fatalOutputTest(setup);
    this.#task = task;
    this.#checks = checks;
    this.#run = new EpisodeRun(world, policy, () => checks.suspicion !== undefined);
    this.#endsCalm = () => task.endsCalm ?? adversary?.endsCalm ?? false;
  }

  /** Undefined at its end. */
  nextInputs(): readonly Input[] | undefined {
    const run = this.#run;
    try {
      const inputs = run.nextInputs();
      if (inputs || !this.#endsCalm() || this.#calm || this.#checks.suspicion) return inputs;
    } catch (error) {
      return this.#failOn(error);
    }
    const absent = this.#absent();
    this.#calm = { policy: new Calm(run.world, absent), from: run.world.trace.length, absent };
    run.policy = this.#calm.policy;
    return this.nextInputs();
  }

  take(effects: readonly Effect[]): void {
    if (this.#task.measuresVariety && this.#calm === undefined) this.#countKinds(effects);
    try {
      this.#run.take(effects);
    } catch (error) {
      this.#failOn(error);
    }
  }

  /** A test may excuse a fatal line, so the episode goes on. */
  printed(text: string): void {
    this.#hasFatalLine ||= this.#isFatal(text);
  }

  asserted(assertion: Assertion): void {
    if (isBroken(assertion)) this.#checks.suspect(falseAssertion + assertion.id);
  }

  /** The program has crashed or broken the contract. The episode's test will tell which. */
  fail(): void {
    this.#checks.suspect('crash');
  }

  result(): Result {
    const [suspect, { inputs }, lead] = [this.#suspect(), this.#run.world, this.#lead];
    return {
      inputs,
      variety: this.#kinds.size,
      ...(suspect && { suspect }),
      ...(lead && { lead }),
    };
  }

  #suspect(): Result['suspect'] {
    const [{ world }, calm, lead] = [this.#run, this.#calm, this.#lead];
    const { seed, profile } = this.#task;
    const upTo = (count: number, name: string, absent: readonly string[] = []) => ({
      seed,
      profile,
      name,
      actions: world.trace.slice(0, count),
      absent,
    });
    const name = this.#checks.suspicion ?? (this.#hasFatalLine ? fatalLine : undefined);
    if (name !== undefined) return upTo(Infinity, name);
    if (calm && (calm.policy.hasStalled || votersDisagree(world)))
      return upTo(calm.from, stall, calm.absent);
    return lead && upTo(lead.actions, leadOnly + lead.name);
  }

  #countKinds(effects: readonly Effect[]): void {
    if (this.#run.world.elections > 1) this.#kinds.add('election');
    for (const effect of effects)
      this.#kinds.add(effect.type === 'write' && effect.replace ? 'replace' : effect.type);
  }

  #failOn(error: unknown): undefined {
    if (!(error instanceof Mistake)) throw error;
    this.fail();
  }

  #absent(): readonly string[] {
    return this.#task.absent ?? absentIn(this.#run.world, this.#task.seed);
  }
}
