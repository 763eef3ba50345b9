/** The protocol events of programs in the simulated runtime. */

import type { LogEvent } from '#checkers/invariants/log-event';
import { outside } from '../../sim/runtime/kernel/running.ts';
import { sourcesWith } from '../messages/inferred.ts';
import type { MessageSink } from '../messages/message.ts';
import type { SimulatedContext } from '../simulated-system.ts';
import { batchGapNsOf, persistMsOf } from './allowances.ts';
import { EventList } from './event-list.ts';
import { hasPattern } from './patterns.ts';
import { EventRecorder, type EventSources } from './recorder.ts';
import { SentVotes } from './sent-votes.ts';

export class SimulatedEvents {
  readonly recorder: EventRecorder;
  readonly #list: EventList;
  /** Undefined if no messages are mapped. */
  readonly sink: MessageSink | undefined;
  readonly #undecoded: (() => readonly string[]) | undefined;
  readonly #context: SimulatedContext;
  readonly #votes: SentVotes | undefined;
  readonly #stoppedNs = new Map<string, number>();

  /** Create it before the nodes start. */
  constructor(context: SimulatedContext, options: EventSources, electionTimeoutMs: number) {
    const { simulation } = context;
    this.#context = context;
    const hasVotes =
      hasPattern(options.patterns, 'vote') || hasPattern(options.patterns, 'promise');
    this.#votes = hasVotes ? this.#watchVotes() : undefined;
    const persistMs = persistMsOf(simulation.environment, electionTimeoutMs);
    const nowNs = (): number => simulation.timeline.nowNs();
    this.#list = new EventList({
      nowNs,
      spool: simulation.spool,
      lateNs: () => batchGapNsOf(simulation.environment),
      onEvent: (event) => {
        if (!('message' in event)) this.#votes?.observe(event);
        context.onEvent?.(event);
      },
    });
    const openTrace = (node: string, incarnation: number) =>
      this.#list.openTrace(
        node,
        incarnation,
        this.#votes?.sentBy(node, this.#stoppedNs.get(node) ?? 0),
      );
    this.recorder = new EventRecorder({
      ...sourcesWith(options, context.inferred),
      persistMs,
      nowNs,
      openTrace,
    });
    this.sink = this.recorder.readMessages();
    this.#undecoded = this.sink && context.watchMessages?.(this.sink);
  }

  /** Call it once, when the run has ended. */
  finish(): Iterable<LogEvent> {
    outside(() => this.recorder.endMessages(this.#undecoded?.()));
    return this.#list.all;
  }

  /** The node's process has ended. It last ran at `timeNs`. */
  stopped(node: string, timeNs: number): void {
    this.#stoppedNs.set(node, timeNs);
  }

  hasStoppedWithin(node: string, ms: number): boolean {
    return (
      this.#context.simulation.timeline.nowNs() <=
      (this.#stoppedNs.get(node) ?? -Infinity) + ms * 1e6
    );
  }

  write(folder: string, originNs: number): void {
    this.#list.write(folder, originNs);
  }

  #watchVotes(): SentVotes {
    const { simulation, nodes, spares = [] } = this.#context;
    const votes = new SentVotes({
      nowNs: () => simulation.timeline.nowNs(),
      sentBytes(node) {
        const peers = [...nodes, ...spares].filter((peer) => peer !== node);
        return peers.reduce(
          (sum, peer) => sum + (simulation.network.existingLink(node, peer)?.sentBytes ?? 0),
          0,
        );
      },
      batchGapNs: batchGapNsOf(simulation.environment),
    });
    const { onNodeEvent } = simulation;
    simulation.onNodeEvent = (event) => {
      if (event.source === 'disk') votes.disk(event.node, event.text);
      onNodeEvent?.(event);
    };
    return votes;
  }
}
