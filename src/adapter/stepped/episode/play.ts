/**
 * Runs an episode, which is a stored list of actions or the choices of a random adversary, as the
 * main phase of a full test. It exchanges inputs and effects with the program through the
 * `RoundTrips` of the step loop, the scheduler that runs the final phase. So both phases use the
 * same processes, and check the node contract in the same way.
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
import { EpisodeClient, type EpisodeNode } from '../explorer/node.ts';
import { NodeReporter } from '../explorer/node-reporter.ts';
import type { Observer } from '../explorer/observer.ts';
import { absentIn } from '../explorer/outage.ts';
import { replayOf } from '../explorer/policy.ts';
import { drawProfile, profileOf } from '../explorer/profile.ts';
import { setupOf } from '../explorer/setup-of.ts';
import { EpisodeState } from '../explorer/state.ts';
import { workloadIn } from '../explorer/workloads.ts';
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
  readonly state: EpisodeState;
  readonly reports: NodeReporter['reports'];
  readonly recording: Recording;
}

/** Connects the nodes of an episode to their processes. */
class Processes implements Observer {
  readonly #roundTrips: RoundTrips;
  /**
   * The received effects by node index, so that their order is the same whether or not the nodes
   * share a process.
   */
  readonly #effects: Effect[][] = [];
  readonly #exchanges = new Map<string, Exchange>();
  readonly #nodes: number;
  #clients = 0;

  constructor(roundTrips: RoundTrips, nodes: number) {
    this.#nodes = nodes;
    this.#roundTrips = roundTrips;
  }

  started({
    name,
    index,
    options,
  }: Pick<EpisodeNode, 'name' | 'index'> & Partial<EpisodeNode>): void {
    const [exchange, effects] = [this.#roundTrips.attach(name, options), [] as Effect[]];
    exchange.attach(name, { receive: (effect) => effects.push(effect), wake: () => undefined });
    this.#exchanges.set(name, exchange);
    this.#effects[index] = effects;
  }

  crashed({ name }: EpisodeNode): void {
    this.#roundTrips.detach(name);
  }

  /**
   * Attaches or detaches one of the program's own clients. Its effects follow those of all nodes.
   */
  client({ kind, client: name }: ClientEvent): void {
    if (kind === 'started') this.started({ name, index: this.#nodes + this.#clients++ });
    else if (kind === 'crashed') this.#roundTrips.detach(name);
  }

  effect(node: EpisodeNode, effect: Effect): void {
    if (node instanceof EpisodeClient && (effect.type === 'log' || effect.type === 'panic'))
      this.#roundTrips.output.log(effect);
  }

  async step(inputs: readonly Input[]): Promise<Effect[]> {
    this.#roundTrips.throwIfFailed();
    for (const input of inputs) this.#exchanges.get(input.node)?.submit(input);
    await this.#roundTrips.run(this.#roundTrips.due());
    return this.#effects.flatMap((effects) => effects.splice(0));
  }
}

/**
 * Runs and records the episode. Rejects with GlueFailure or Untestable if the program does not
 * follow the wire format.
 */
export async function playEpisode(parts: PlayParts, episode: Episode): Promise<Played> {
  const { stepped, context, roundTrips, observer, recorder } = parts;
  const { seed, actions } = episode;
  const setup = setupOf(stepped, context);
  const profile = drawProfile(setup, episode.profile ?? seed);
  const processes = new Processes(roundTrips, setup.nodes.length + setup.spares.length);
  const reporter = new NodeReporter(observer, recorder);
  const observers: Observer[] = [
    { timed: (ns) => context.timeline.jumpTo(ns) },
    processes,
    reporter,
  ];
  const state = new EpisodeState(setup, seed, workloadIn(setup), observers);
  const recording = new Recording(state, observer, context.hash);
  observers.push(recording);
  const policy = actions
    ? replayOf(actions)
    : new Adversary(state, profileOf(setup, profile), seed, 1000 * context.spec.time);
  const run = new EpisodeRun(state, policy, () => state.hasPanicked || context.isStopped());
  for (let inputs = run.nextInputs(); inputs; inputs = run.nextInputs())
    run.take(await processes.step(inputs));
  const absent = episode.absent ?? absentIn(state, seed);
  const { history, faults } = recording.finish();
  const { search: _, ...played } = { ...episode, profile, actions: state.trace, absent };
  const spec = {
    ...context.spec,
    time: Math.max(state.nowNs, 1e6) / 1e9,
    schedule: faults.map(({ entry }) => entry),
    operations: scriptOf(history as History, setup.clients),
    episode: played,
  };
  const { clients, inputs } = state;
  const records = { spec, history, faults, absent, processes: clients.processes, inputs };
  return { records, state, reports: reporter.reports, recording };
}
