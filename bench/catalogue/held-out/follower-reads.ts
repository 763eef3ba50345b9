/** A correct extension of the README's Raft: any node takes reads, and the leader confirms them. */

import { member, onMessage, onRequest } from '../bugs/small-raft-designs.ts';
import type { Edit } from '../edited.ts';

export const uniqueContext = '++this.contexts';

/**
 * Appends carry the context of the newest read. A quorum for one read also releases those before
 * it. The node that took a read asks again every five ticks.
 */
export const followerReads: readonly Edit[] = [
  member(`contexts = 0;
  reads: { context: number; origin: string; request: Request; acks: Set<string> }[] = [];
  asked = new Map<number, { request: Request; ticks: number }>();

  ask(request: Request): void {
    const to = this.role === 'leader' ? this.io.name : this.leader;
    if (to) this.io.send(to, { type: 'Read', term: this.term, request });
  }

  read(origin: string, request: Request): void {
    if (this.role !== 'leader' || this.termAt(this.commit) !== this.term) return;
    const context = ${uniqueContext};
    if (this.reads.some((one) => one.context === context)) return;
    this.reads.push({ context, origin, request, acks: new Set() });
    this.broadcast();
  }

  confirm(from: string, context: number): void {
    const position = this.reads.findIndex((one) => one.context === context);
    if (position < 0 || !this.isQuorum(this.reads[position].acks.add(from).size)) return;
    for (const { origin, request } of this.reads.splice(0, position + 1)) {
      const respond = (id: number, value: unknown = null): void =>
        this.io.send(origin, { type: 'Value', term: this.term, id, value });
      this.store.apply({ respond }, request);
    }
  }`),
  [
    '  tick(): void {',
    `$&
    for (const [id, asked] of this.asked) {
      if (++asked.ticks > 20) this.asked.delete(id);
      else if (asked.ticks % 5 === 0) this.ask(asked.request);
    }`,
  ],
  ['this.role = role;', "$&\n    if (role !== 'leader') this.reads = [];"],
  ["type: 'Append', term,", '$& context: this.reads.at(-1)?.context ?? -1,'],
  ["type: 'Appended', term,", '$& context: m.term === term ? m.context : -1,'],
  onMessage(`if (m.type === 'Read') return this.read(from, m.request);
    if (m.type === 'Value') return void (this.asked.delete(m.id) && this.io.respond(m.id, m.value));
    if (m.type === 'Appended' && m.term === this.term) this.confirm(from, m.context);`),
  onRequest(`if (request.f === 'read' && this.peers.length > 0) {
      this.asked.set(request.id, { request, ticks: 0 });
      return this.ask(request);
    }`),
];
