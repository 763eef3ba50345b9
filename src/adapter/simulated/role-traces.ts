/** The role changes of simulated nodes, in the trace format from which reports draw leaderships and elections. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TraceLine } from '#packages/core/trace-writer';
import { roleEvents } from '../leaderships.ts';
import type { RoleChange } from '../system.ts';

export class RoleTraces {
  readonly #nowNs: () => number;
  readonly #lines = new Map<string, TraceLine[]>();

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  started(node: string): void {
    const lines = this.#lines.get(node) ?? [];
    const incarnation = (lines.at(-1)?.incarnation ?? 0) + 1;
    lines.push({ timeNs: this.#nowNs(), node, incarnation, seq: 1, ev: 'started' });
    this.#lines.set(node, lines);
  }

  /** Ignores a role that the node already has. */
  changed(node: string, { role, term, shard }: RoleChange): void {
    const lines = this.#lines.get(node);
    const last = lines?.at(-1);
    const ev = roleEvents[role];
    if (last === undefined || (last.ev === ev && last['term'] === term)) return;
    if (role === 'follower' && (last.ev === 'started' || last.ev === ev)) return;
    lines?.push({ ...last, timeNs: this.#nowNs(), seq: last.seq + 1, ev, term, shard });
  }

  electedNs(): number[] {
    return [...this.#lines.values()]
      .flat()
      .flatMap(({ ev, timeNs }) => (ev === roleEvents.leader ? [timeNs] : []));
  }

  write(folder: string, originNs: number): void {
    for (const [node, lines] of this.#lines) {
      const shifted = lines.map((line) => ({ ...line, timeNs: line.timeNs - originNs }));
      mkdirSync(join(folder, 'nodes', node), { recursive: true });
      const text = shifted.map((line) => `${JSON.stringify(line)}\n`).join('');
      writeFileSync(join(folder, 'nodes', node, 'trace.jsonl'), text);
    }
  }
}
