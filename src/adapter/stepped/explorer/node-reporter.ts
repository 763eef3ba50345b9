/**
 * Forwards what the nodes of an episode do to a `NodeObserver`, which writes their logs and derives
 * the protocol events that invariants check. So an episode is checked like any other run of stepped
 * nodes.
 */

import type { EventRecorder } from '../../../system-kind/events/recorder.ts';
import type { Effect } from '../contract.ts';
import type { NodeObserver } from '../observer.ts';
import type { EpisodeNode, Message } from './node.ts';
import type { Observer, OperatorAction } from './observer.ts';

export type Reports = ReturnType<NodeObserver['started']>;

/**
 * The time after which the protocol rules assume that a write is durable. It is practically
 * infinite, because the adversary may delay a write for any length of time.
 */
export const episodePersistMs = 1e12;

export class NodeReporter implements Observer {
  /** The callbacks to which the current incarnation of each node reports. */
  readonly reports = new Map<EpisodeNode, Reports>();
  readonly #observer: NodeObserver;
  readonly #recorder: EventRecorder;

  constructor(observer: NodeObserver, recorder: EventRecorder) {
    this.#observer = observer;
    this.#recorder = recorder;
  }

  started(node: EpisodeNode): void {
    this.reports.set(node, this.#observer.started(node.name));
  }

  effect(node: EpisodeNode, effect: Effect): void {
    const reports = this.reports.get(node);
    if (reports === undefined) return;
    const { type } = effect;
    if (type === 'role' || type === 'apply' || type === 'snapshot' || type === 'members')
      reports.onEvent(effect);
    else if (type === 'log' || type === 'panic')
      for (const line of effect.text.trimEnd().split(/\r?\n/)) reports.log(line);
    else if (type === 'write' && effect.replace) reports.onReplace();
    else if (type === 'stacks') reports.onStacks(effect.stacks);
    else if (type === 'stall') reports.onStall(effect.site, effect.ms);
  }

  sent(message: Message): void {
    message.onArrival = this.reports.get(message.from)?.onSend(message.to.name, message.body);
  }

  delivered(message: Message): void {
    message.onArrival?.();
  }

  requested({ f, subject }: OperatorAction): void {
    if (f !== 'transfer') this.#recorder.reconfigure(subject);
  }
}
