/** Correct extensions of the README's Raft, in which bugs are then planted. */

import type { Edit } from '../edited.ts';

export const member = (text: string): Edit => ['  tick(): void {', `  ${text}\n\n$&`];
export const onRequest = (text: string): Edit => [
  'request(request: Request): void {',
  `$&\n    ${text}`,
];
export const onMessage = (text: string): Edit => [
  'receive(from: string, m: Message): void {',
  `$&\n    ${text}`,
];

export const withoutClockFaults: Edit = ['\nhunt:', '\nexcludeFaults: [clock]$&'];

/** Followers echo a stamp of each append, so the leader knows since when a quorum follows it. */
const stamps = (stamp: string): Edit[] => [
  ['type Message = { term: number', '$&; stamp?: number'],
  member(`stamps = new Map<string, number>();
  isConfirmedAfter = (stamp: number): boolean =>
    this.isQuorum([...this.stamps.values()].filter((one) => one > stamp).length);`),
  ['this.votes.clear();', '$&\n    this.stamps.clear();'],
  ["type: 'Append', term,", `$& stamp: ${stamp},`],
  ["type: 'Appended', term,", '$& ...(m.term === term && { stamp: m.stamp }),'],
  onMessage(`if (m.type === 'Appended' && m.term === this.term && m.stamp !== undefined)
      this.stamps.set(from, Math.max(m.stamp, this.stamps.get(from) ?? -Infinity));`),
];

/** A leader that has committed in its term serves reads from its own state. */
export const readsLocally = (condition: string): Edit =>
  onRequest(`const isReady = this.role === 'leader' && this.termAt(this.commit) === this.term;
    if (request.f === 'read' && ${condition}) return this.store.apply(this.io, request);`);

/**
 * Lease reads, which are correct without clock faults. A follower does not vote for 800 ms after an
 * append or its start, and the leader relies on that for 600 ms.
 */
export const lease: readonly Edit[] = [
  ...stamps('this.leaseClock()'),
  member(`leaseMs = 600;
  heardAt = 0;
  leaseClock = (): number => this.io.now;`),
  ['for (const record of records) this.load(record);', '$&\n    this.heardAt = io.now;'],
  ['this.leader = from;', '$&\n    this.heardAt = this.io.now;'],
  onMessage("if (m.type === 'RequestVote' && Math.abs(this.io.now - this.heardAt) < 800) return;"),
  readsLocally('isReady && this.isConfirmedAfter(this.leaseClock() - this.leaseMs)'),
];

export const awaitsFirstCommit = 'if (this.termAt(this.commit) !== this.term) return;';

/** ReadIndex: a read waits for the term's first commit, and for a round of appends to a quorum. */
export const readIndex: readonly Edit[] = [
  ...stamps('this.round'),
  member(`round = 0;
  reads: { request: Request; round: number }[] = [];

  flush(): void {
    ${awaitsFirstCommit}
    while (this.reads[0] && this.isConfirmedAfter(this.reads[0].round)) {
      this.store.apply(this.io, this.reads[0].request);
      this.reads.shift();
    }
  }`),
  [
    'this.role = role;',
    `$&
    if (role !== 'leader') for (const { request } of this.reads.splice(0)) this.io.refuse(request.id);`,
  ],
  onRequest(`if (this.role === 'leader' && request.f === 'read') {
      this.reads.push({ request, round: this.round++ });
      return this.broadcast();
    }`),
];

/** Timers follow the clock instead of counting ticks. */
export const clockTimers: readonly Edit[] = [
  ['ticksLeft = 0;', 'due = 0;'],
  [
    "this.ticksLeft = role === 'leader' ? 3 : 10 + 10 * Math.random();",
    "this.due = this.io.now + (role === 'leader' ? 250 : 1000 + 1000 * Math.random());",
  ],
  [
    'if (--this.ticksLeft > 0) return;',
    'if (this.io.now < this.due && this.due <= this.io.now + 2000) return;',
  ],
];

/** An adapter with only a register and no varied options, for which a hunt draws other tests. */
export const plainAdapter: readonly Edit[] = [
  [', delete, add, append]', ']'],
  ['hunt:\n  options: { batch: [2, 64] }\n', ''],
];

/** Every twentieth write replaces all records with one. */
export const compaction: readonly Edit[] = [
  member('writes = 0;'),
  [
    'this.io.write(record);\n    this.load(record);',
    `$&
    if (++this.writes % 20 === 0) this.io.replace({ ...record, after: 0, entries: log });`,
  ],
];
