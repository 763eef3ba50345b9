/**
 * Reports the logs, events, messages and disk operations of simulated stepped nodes, in the same
 * form as those of any other simulated program.
 *
 * It feeds three consumers: `recorder` derives the protocol events that invariants check, `record`
 * writes the event log for reports, and `onNodeEvent` fires the triggers of faults. In this file a
 * stall is an injected delay of a goroutine.
 */

import { discardKindOf } from '#nemesis/world/discarded';
import { timedStallLine } from '#packages/core/stall-marks';
import { shorten } from '#reports/kit/text';
import type { NodeThreads } from '#reports/threads/types';
import type { Change } from '#reports/trace/change';
import { namedMessage } from '#reports/trace/message-text';
import type { SimEvent } from '../../sim/events.ts';
import type { RecordEvent } from '../../sim/runtime/kernel/event-logger.ts';
import type { NodeEvent } from '../../sim/runtime/kernel/simulation.ts';
import type { MessageCapture } from '../../sim/runtime/net/capture.ts';
import { SimLog } from '../../sim/runtime/node-log.ts';
import type { EventRecorder } from '../../system-kind/events/recorder.ts';
import { type MessageSink, type Receipt, unbatched } from '../../system-kind/messages/message.ts';
import { opened } from '../../system-kind/messages/values.ts';
import { ClientTrail } from './clients/trail.ts';
import { type EventEffect, eventLine, recordEffect, rejectedIn } from './events.ts';
import { type StackCounts, threadsOf } from './go/stacks.ts';
import { wireBytesOf } from './message-cost.ts';
import type { Payload } from './payload.ts';
import type { ReplicaParts } from './replica.ts';
import { StepDetector } from './step-detector.ts';

const loggedCharacters = 2000;
const noLine = { timeNs: 0, text: '' };

/**
 * Returns whether the site of a goroutine delay lies in the algorithm. Sites in `main.go` and the
 * state machine do not count, since they can be delayed even if the algorithm's library cannot.
 */
const isInAlgorithm = (site: string): boolean => /\((?!main\.go:)[^()]+:\d+\)/.test(site);

export interface ObserverParts {
  readonly recorder: EventRecorder;
  /** Receives each message for the protocol rules, if the adapter maps messages. */
  readonly sink: MessageSink | undefined;
  readonly roleIn?: ReplicaParts['roleIn'];
  readonly record: RecordEvent | undefined;
  /** Keeps the bytes of each message, for reports and for inferring a mapping. */
  readonly capture: MessageCapture | undefined;
  readonly spool?: string | undefined;
  /** Whether the program has its own clients. */
  readonly hasClients?: boolean;
  /** Whether the nodes' logs have a line for each event. */
  readonly printsEvents: boolean;
  readonly electionTimeoutMs: number;
  readonly nowNs: () => number;
  readonly onNodeEvent: (event: NodeEvent) => void;
  /**
   * Called with a description of each kind of effect and each type of message that a node produces.
   */
  readonly onActivity: ((node: string, what: string) => void) | undefined;
}

const changes: Partial<Record<SimEvent['kind'], Change>> = {
  started: { kind: 'start' },
  ended: { kind: 'exit' },
  paused: { kind: 'pause' },
  resumed: { kind: 'resume' },
  write: { kind: 'wal-write' },
  fsync: { kind: 'wal-sync' },
};

export class NodeObserver {
  /** The nodes that have written a record. */
  readonly writers = new Set<string>();
  /** How often the algorithm's goroutines have been delayed so far. */
  stalls = 0;
  /** Logs what a program's own clients do. It exists only if the run's event log is recorded. */
  readonly trail: ClientTrail | undefined;
  readonly #parts: ObserverParts;
  readonly #logs = new Map<string, SimLog>();
  readonly #applied = new Map<string, number>();
  readonly #stacks = new Map<string, StackCounts>();
  readonly #detector: StepDetector;
  #highestApplied = 0;

  constructor(parts: ObserverParts) {
    this.#parts = parts;
    this.trail = parts.hasClients && parts.record ? new ClientTrail(parts.record) : undefined;
    this.#detector = new StepDetector({
      ...parts,
      emit: (node, text) => parts.onNodeEvent({ node, source: 'event', text }),
    });
  }

  /**
   * The highest index that each node has applied or installed. A restart does not lower it, because
   * a node need not report what it has recovered.
   */
  get applied(): ReadonlyMap<string, number> {
    return this.#applied;
  }

  /** Returns the latest stacks of the running nodes that report them. */
  threads(): NodeThreads[] {
    return [...this.#stacks].map(([node, stacks]) => threadsOf(node, stacks));
  }

  logOf(node: string): SimLog {
    const log = this.#logs.get(node) ?? new SimLog(() => noLine, this.#parts.spool);
    this.#logs.set(node, log);
    return log;
  }

  /** Notes the start of a node, and returns the callbacks to which its new incarnation reports. */
  started(
    node: string,
  ): Required<Omit<ReplicaParts, 'exchange' | 'wake' | 'wakeAfter' | 'stalls' | 'reply'>> {
    const { recorder, printsEvents, onNodeEvent, onActivity } = this.#parts;
    this.logOf(node).startProcess();
    recorder.started(node);
    this.#detector.started(node);
    return {
      detector: this.#detector,
      roleIn: this.#parts.roleIn,
      log: (line) => {
        this.#print(node, line);
        onNodeEvent({ node, source: 'log', text: line });
        recorder.line(node, line);
      },
      onEvent: (effect) => {
        const line = eventLine(effect);
        if (printsEvents) this.#print(node, line);
        onNodeEvent({ node, source: 'log', text: line });
        onActivity?.(node, `the effect "${effect.type === 'role' ? effect.role : effect.type}"`);
        if (!rejectedIn(effect)) this.#noteProgress(effect);
        recordEffect(recorder, effect, line);
        if (effect.type === 'apply') this.trail?.applied(effect);
        this.#detector.reported(effect);
      },
      onReplace: () => onActivity?.(node, 'the effect "write" with `replace`'),
      onStacks: (stacks) => this.#stacks.set(node, stacks),
      onStall: (site, ms) => {
        if (isInAlgorithm(site)) this.stalls += 1;
        this.#print(node, timedStallLine(site, ms));
      },
      onSend: (to, body) => this.#onSend(node, to, body),
    };
  }

  /** Records an event of a node's process or disk. */
  witness(event: SimEvent): void {
    if (!('node' in event)) return;
    const { record, onNodeEvent } = this.#parts;
    const { node, kind } = event;
    if (kind === 'write') this.writers.add(node);
    if (kind === 'write' || kind === 'fsync' || kind === 'rename') {
      record?.(node, 'disk', `${kind} wal`, { change: changes[kind] });
      onNodeEvent({ node, source: 'disk', text: kind });
    } else if (kind === 'crash') {
      const { unsynced, discarded } = event;
      this.#stacks.delete(node);
      if (unsynced === 'kept') record?.(node, 'process', 'killed', { change: { kind: 'kill' } });
      else
        record?.(node, 'process', `lost power (${unsynced})`, { change: { kind: 'power-loss' } });
      if (!discarded) return;
      const change = { kind: discardKindOf(discarded) };
      record?.(node, change.kind === 'discard' ? 'discarded' : 'disk', discarded, { change });
    } else record?.(node, 'process', kind === 'ended' ? 'exited' : kind, { change: changes[kind] });
  }

  /**
   * Records a duplicate delivery as an event of its own, because a message's arrow in a report ends
   * at its first arrival.
   */
  redelivered(from: string, to: string, body: string): void {
    this.#parts.record?.(from, 'duplicate', shorten(body, loggedCharacters), { to });
  }

  #print(node: string, line: string): void {
    this.logOf(node).append(`${line}\n`, this.#parts.nowNs());
    this.#parts.record?.(node, 'stderr', `${line}\n`);
  }

  #noteProgress(effect: EventEffect): void {
    if (effect.type !== 'apply' && effect.type !== 'snapshot') return;
    const { node, index } = effect;
    if (effect.type === 'apply') this.#highestApplied = Math.max(this.#highestApplied, index);
    // The index is capped, because a snapshot may end in entries that no node reports as applied,
    // such as the no-ops of new leaders.
    const reached = Math.min(index, this.#highestApplied);
    if (reached >= (this.#applied.get(node) ?? 0)) this.#applied.set(node, reached);
  }

  #onSend(from: string, to: string, body: Payload): (() => void) | undefined {
    const { record, capture, sink, onActivity } = this.#parts;
    if (!sink && !record && !capture && !onActivity) return undefined;
    const receipts: Receipt[] = [];
    for (const fields of sink || onActivity ? unbatched(opened(body.value)) : []) {
      const named = namedMessage(fields);
      const label = named?.label ?? 'message';
      const message = { from, to, label, fields, ...named };
      if (label !== 'message') onActivity?.(from, `the message "${label}"`);
      if (sink) receipts.push(sink(message));
    }
    let delivered = (record ?? capture) && this.#record(from, to, body);
    return () => {
      for (const receipt of receipts) receipt.arrive('now');
      delivered?.();
      // A duplicate must not change the recorded arrival time of its original.
      delivered = undefined;
    };
  }

  /**
   * Records a message like a datagram of any other program, so that reports and proposed mappings
   * can decode it. Returns the function that records its arrival.
   */
  #record(from: string, to: string, body: Payload): () => void {
    const { text, value } = body;
    const { record, capture } = this.#parts;
    const binary = typeof value === 'string' ? Buffer.from(value, 'base64') : undefined;
    const bytes =
      binary && binary.toString('base64') === value
        ? binary
        : Buffer.from(typeof value === 'string' ? value : text);
    const captured = capture?.add({ from, to, wireBytes: wireBytesOf(body) }, bytes);
    const delivered = record?.(from, 'message', shorten(text, loggedCharacters), {
      to,
      ...captured,
    });
    const write = captured?.write;
    return () => {
      delivered?.();
      if (write !== undefined) capture?.delivered(write, bytes.length);
    };
  }
}
