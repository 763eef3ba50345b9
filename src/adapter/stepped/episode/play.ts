/**
 * Runs an episode as the main phase of a test. Its steps go through the round trips of the step
 * loop, so it has that loop's hosts of a program, its check of the contract and its traces.
 */

import { scriptOf } from '#packages/core/generator/script';
import type { History } from '#packages/core/history/operation';
import type { Episode } from '../../../system-kind/episode.ts';
import type { EventRecorder } from '../../../system-kind/events/recorder.ts';
import type { PlayedEpisode } from '../../../system-kind/stage.ts';
import type { LoopContext } from '../../../system-kind/step-loop.ts';
import type { ClientEvent } from '../clients/trail.ts';
import type { Effect, Input } from '../contract.ts';
import type { Exchange } from '../exchange.ts';
import { Adversary } from '../explorer/adversary.ts';
import { EpisodeRun } from '../explorer/episode.ts';
import { WorldClient, type WorldNode } from '../explorer/node.ts';
import { Observing } from '../explorer/observing.ts';
import { absentIn } from '../explorer/outage.ts';
import { replayOf } from '../explorer/policy.ts';
import { drawProfile } from '../explorer/profile.ts';
import { setupOf } from '../explorer/setup-of.ts';
import type { Witness } from '../explorer/witness.ts';
import { workloadIn } from '../explorer/workloads.ts';
import { World } from '../explorer/world.ts';
import type { RoundTrips } from '../loop/round-trips.ts';
import type { NodeObserver } from '../observer.ts';
import type { SteppedSystem } from '../system.ts';
import { Recording } from './recording.ts';

export interface PlayParts {
  readonly stepped: SteppedSystem;
  readonly context: LoopContext;
  readonly roundTrips: RoundTrips;
  readonly observer: NodeObserver;
  readonly recorder: EventRecorder;
}

/** The records of an episode, and the state in which it has left the nodes. */
export interface Played {
  readonly records: Omit<PlayedEpisode, 'heal'>;
  readonly world: World;
  readonly reports: Observing['reports'];
  readonly recording: Recording;
}

/** Connects the nodes of a world to their processes. */
class Processes implements Witness {
  readonly #roundTrips: RoundTrips;
  /** In the order of the nodes, whether or not they share a process. */
  readonly #effects: Effect[][] = [];
  readonly #exchanges = new Map<string, Exchange>();
  readonly #nodes: number;
  #clients = 0;

  constructor(roundTrips: RoundTrips, nodes: number) {
    this.#nodes = nodes;
    this.#roundTrips = roundTrips;
  }

  started({ name, index, options }: Pick<WorldNode, 'name' | 'index'> & Partial<WorldNode>): void {
    const [exchange, effects] = [this.#roundTrips.attach(name, options), [] as Effect[]];
    exchange.attach(name, { receive: (effect) => effects.push(effect), wake: () => undefined });
    this.#exchanges.set(name, exchange);
    this.#effects[index] = effects;
  }

  crashed({ name }: WorldNode): void {
    this.#roundTrips.detach(name);
  }

  /** The effects of clients follow those of all nodes. */
  client({ kind, client: name }: ClientEvent): void {
    if (kind === 'started') this.started({ name, index: this.#nodes + this.#clients++ });
    else if (kind === 'crashed') this.#roundTrips.detach(name);
  }

  effect(node: WorldNode, effect: Effect): void {
    if (node instanceof WorldClient && (effect.type === 'log' || effect.type === 'panic'))
      this.#roundTrips.output.log(effect);
  }

  async step(inputs: readonly Input[]): Promise<Effect[]> {
    this.#roundTrips.throwIfFailed();
    for (const input of inputs) this.#exchanges.get(input.node)?.submit(input);
    await this.#roundTrips.run(this.#roundTrips.due());
    return this.#effects.flatMap((effects) => effects.splice(0));
  }
}

/** Rejects with GlueFailure or Untestable if the program does not follow the wire format. */
export async function playEpisode(parts: PlayParts, episode: Episode): Promise<Played> {
  const { stepped, context, roundTrips, observer, recorder } = parts;
  const { seed, profile = seed, actions } = episode;
  const setup = setupOf(stepped, context);
  const processes = new Processes(roundTrips, setup.nodes.length + setup.spares.length);
  const observing = new Observing(observer, recorder);
  const witnesses: Witness[] = [
    { timed: (ns) => context.timeline.jumpTo(ns) },
    processes,
    observing,
  ];
  const world = new World(setup, seed, workloadIn(setup), witnesses);
  const recording = new Recording(world, observer, context.hash);
  witnesses.push(recording);
  const policy = actions
    ? replayOf(actions)
    : new Adversary(world, drawProfile(setup, profile), seed, 1000 * context.spec.time);
  const run = new EpisodeRun(world, policy, () => world.hasPanicked || context.isStopped());
  for (let inputs = run.nextInputs(); inputs; inputs = run.nextInputs())
    run.take(await processes.step(inputs));
  const absent = episode.absent ?? absentIn(world, seed);
  const { history, faults } = recording.finish();
  const { search: _, ...played } = { ...episode, profile, actions: world.trace, absent };
  const spec = {
    ...context.spec,
    time: Math.max(world.nowNs, 1e6) / 1e9,
    schedule: faults.map(({ entry }) => entry),
    operations: scriptOf(history as History, setup.clients),
    episode: played,
  };
  const { clients, inputs } = world;
  const records = { spec, history, faults, absent, processes: clients.processes, inputs };
  return { records, world, reports: observing.reports, recording };
}
