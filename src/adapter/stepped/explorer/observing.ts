/**
 * Reports an episode to the observer of stepped nodes, which feeds the protocol rules and the logs.
 */

import type { EventRecorder } from '../../../system-kind/events/recorder.ts';
import type { Effect } from '../contract.ts';
import type { NodeObserver } from '../observer.ts';
import type { Message, WorldNode } from './node.ts';
import type { OperatorAction, Witness } from './witness.ts';

export type Reports = ReturnType<NodeObserver['started']>;

/**
 * The adversary may delay a write for any time. So no rule may assume that a node has persisted
 * something, only because time has passed.
 */
export const episodePersistMs = 1e12;

export class Observing implements Witness {
  /** By node: what its current incarnation reports to. */
  readonly reports = new Map<WorldNode, Reports>();
  readonly #observer: NodeObserver;
  readonly #recorder: EventRecorder;

  constructor(observer: NodeObserver, recorder: EventRecorder) {
    this.#observer = observer;
    this.#recorder = recorder;
  }

  started(node: WorldNode): void {
    this.reports.set(node, this.#observer.started(node.name));
  }

  effect(node: WorldNode, effect: Effect): void {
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
