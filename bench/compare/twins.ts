/** Twins of the TypeScript Raft of `examples/libraries`, each with one planted difference. */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { EpisodeMetric } from '#packages/core/metrics/episodes';

export interface Twin {
  readonly name: string;
  readonly edits: readonly (readonly [from: string, to: string])[];
  /** The metric that must differ, and the parts to which that may be attributed. */
  readonly metric: EpisodeMetric;
  readonly parts: readonly string[];
}

const commit = 'this.termAt(index) === this.term) this.commitTo(index);';
const receive = 'const { term, log } = this;';

export const twins: readonly Twin[] = [
  {
    name: 'longer-timeout',
    edits: [['10 + 10 * Math.random()', '20 + 10 * Math.random()']],
    metric: 'lostMs',
    parts: ['detection'],
  },
  {
    name: 'slower-first-commit',
    edits: [
      ['ticksLeft = 0;', 'ticksLeft = 0; heldTicks = 0;'],
      ['tick(): void {', 'tick(): void { this.heldTicks -= 1;'],
      ['this.broadcast({ term: this.term });', 'if (this.commit > 0) this.heldTicks = 10; $&'],
      [commit, `this.heldTicks <= 0 && ${commit}`],
    ],
    metric: 'lostMs',
    parts: ['commit'],
  },
  {
    name: 'extra-round-trip',
    edits: [
      [
        "if (this.role === 'leader') this.broadcast({ term: this.term, request });",
        "if (this.role === 'leader') this.io.send(this.peers[request.id % 2], { type: 'Probe', term: this.term, request });",
      ],
      [
        receive,
        `${receive}
        if (m.type === 'Probe') return this.io.send(from, { ...m, type: 'Probed' });
        if (m.type === 'Probed' && this.role === 'leader') return this.broadcast({ term, request: m.request });`,
      ],
    ],
    metric: 'messagesPerOp',
    parts: ['Probe', 'Probed'],
  },
  {
    name: 'extra-sync',
    edits: [
      [
        commit,
        'this.termAt(index) === this.term && index > this.commit) { this.save({}); this.commitTo(index); }',
      ],
    ],
    metric: 'fsyncsPerOp',
    parts: ['Appended'],
  },
];

const example = fileURLToPath(new URL('../../examples/libraries/typescript', import.meta.url));

/** Returns its adapter file. */
export function writeTwin(parent: string, { name, edits }: Pick<Twin, 'name' | 'edits'>): string {
  const folder = join(parent, name);
  cpSync(example, folder, { recursive: true });
  const edit = (file: string, from: string, to: string): void => {
    const text = readFileSync(join(folder, file), 'utf8');
    if (!text.includes(from)) throw new Error(`${name}: ${file} no longer contains ${from}`);
    writeFileSync(join(folder, file), text.replace(from, to));
  };
  for (const [from, to] of edits) edit('raft.ts', from, to);
  edit('dissent.yaml', 'name: small-raft', `name: ${name}`);
  return join(folder, 'dissent.yaml');
}
