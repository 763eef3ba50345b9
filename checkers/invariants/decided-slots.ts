/**
 * An acceptor that knows a slot's chosen value may respond to any ballot, since ballots no longer
 * matter there. If that leads to a second value, `slot-agreement` is violated.
 */

import { getOrCreate } from '#packages/core/maps';
import type { Fact } from './facts.ts';
import type { LogEvent } from './log-event.ts';

interface Slot {
  chosen?: string | undefined;
  /** The nodes that may know the chosen value. */
  readonly learners: Set<string>;
  /** By ballot. */
  readonly proposed: Map<string | undefined, string | undefined>;
}

const responses = new Set(['promised', 'accepted']);

const keyOf = ({ message, group, index }: LogEvent): string =>
  `${message ? 's' : 'l'}${group ?? ''}\n${index}`;

/** A decision that was sent may spread through messages that are not mapped. */
const mayKnow = ({ chosen, learners }: Slot, { node, message }: LogEvent): boolean =>
  learners.has(node) || (message !== undefined && chosen !== undefined);

export class DecidedSlots {
  readonly #slots = new Map<string, Slot>();

  /** Call it after the event's own facts were checked. */
  observe(event: LogEvent): void {
    const { ev, message } = event;
    const isRelevant = ev === 'chosen' || (message && (ev === 'proposed' || responses.has(ev)));
    if (!isRelevant || event.index === undefined) return;
    const { node, ballot, value } = event;
    const slot = getOrCreate(
      this.#slots,
      keyOf(event),
      (): Slot => ({ learners: new Set(), proposed: new Map() }),
    );
    if (ev === 'chosen') {
      slot.chosen ??= value;
      slot.learners.add(node);
    } else if (ev === 'proposed') slot.proposed.set(ballot, value);
    // A proposer decides before it can announce that, and its own responses may tell others.
    else if (message && (ev === 'accepted' || mayKnow(slot, event))) slot.learners.add(message.to);
  }

  excuses({ rule, event }: Fact): boolean {
    if (rule.value !== 'ballot' || !responses.has(event.ev)) return false;
    const slot = this.#slots.get(keyOf(event));
    if (slot === undefined || !mayKnow(slot, event)) return false;
    // A response that carries the chosen value looks like an acceptance of the proposed one.
    if (event.message && rule.key.includes('index')) return true;
    const value = event.value ?? slot.proposed.get(event.ballot);
    return value === undefined || value === (slot.chosen ?? value);
  }
}
