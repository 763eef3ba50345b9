/**
 * Reads a slot range from a majority of the disks. Majorities intersect, so every chosen command is
 * found. The highest ballot wins in each slot, because its processor adopted any command chosen
 * earlier.
 */

import { majorityOf } from '../../../packages/core/quorum.ts';
import type { DiskProgress, Page, Processor } from './core.ts';
import type { Block, Entry, MessageOf } from './messages.ts';

/** The `count` slots after `after`. */
export function newPage<C>(processor: Processor<C>, after: number, count: number): Page<C> {
  return { after, count, since: processor.stamp.number, answers: new Map() };
}

/** Records a response. Returns whether a majority has responded. */
export function take<C>(
  { disks }: Processor<C>,
  { since, after, answers }: Page<C>,
  { node, request }: DiskProgress<C>,
  message: MessageOf<'blocks', C>,
): boolean {
  const sent = request?.message;
  if (sent?.kind !== 'read' || sent.after !== after || sent.number <= since) return false;
  answers.set(node, message);
  return answers.size >= majorityOf(disks.length);
}

/**
 * For each slot of the page up to `end` the command of the highest ballot; undefined where no disk
 * of the majority has any.
 */
export function highest<C>({ after, answers }: Page<C>, end: number): (Entry<C> | undefined)[] {
  const found = Array.from({ length: end - after }, (): Block<C> | undefined => undefined);
  for (const { blocks } of answers.values()) {
    for (const block of blocks) {
      const at = block.slot - after - 1;
      if (at < found.length && block.term > (found[at]?.term ?? 0)) found[at] = block;
    }
  }
  return found.map((block) => block && entryOf(block));
}

function entryOf<C>(block: Block<C>): Entry<C> {
  const { slot: _, ...entry } = block;
  return entry;
}
