/**
 * The new nodes whose addition is not confirmed yet. Many servers give up if they cannot reach
 * their peers when they join, or reach one that lacks the change. That is no crash, and the
 * operator starts them again.
 */

import { stripVTControlCharacters } from 'node:util';
import type { Node } from '#nemesis/world/world';
import { fatalKindOf } from '#packages/core/fatal-lines';
import { isStackFrame, precedesExit } from '#packages/core/panic';

/** Panics and aborts have other codes. */
const errorExitCode = 1;

/**
 * Python, Java and Node exit with the error code after one. Its frames decide, because its first
 * line may be before the tail.
 */
function endsInException(lines: readonly string[]): boolean {
  // A Go panic has another exit code, so Go's frames are a logger's.
  const frame = lines.findLastIndex(
    (line) => isStackFrame(line) && !/\.go:\d|^goroutine /.test(line),
  );
  return frame >= 0 && precedesExit(lines, frame);
}

export class Joins {
  readonly #states = new Map<Node, 'started' | 'exited'>();
  readonly #lastLines = new Map<Node, string>();

  get exited(): readonly Node[] {
    return [...this.#states.keys()].filter((node) => this.#states.get(node) === 'exited');
  }

  get failures(): readonly { readonly node: Node; readonly line: string }[] {
    return this.exited.map((node) => ({ node, line: this.#lastLines.get(node) ?? '' }));
  }

  begin(node: Node): void {
    this.#states.set(node, 'started');
  }

  confirm(members: readonly Node[]): void {
    for (const node of members) if (this.#states.get(node) === 'started') this.#states.delete(node);
  }

  /**
   * Returns the explanation if the exit is a failed join. `lines` is the tail of the node's log.
   */
  onExit(node: Node, code: number | null, lines: readonly string[]): string | undefined {
    if (code !== errorExitCode || !this.#states.has(node)) return undefined;
    // Go's loggers append a stack, with each function above its place.
    const isFrame = (i: number): boolean => /^\t\S+\.go:\d/.test(lines[i] ?? '');
    const last =
      lines.findLast((line, i) => line.trim() !== '' && !isFrame(i) && !isFrame(i + 1)) ??
      'no output';
    const kind = fatalKindOf(stripVTControlCharacters(last).replace(/^fatal error/i, 'fatal'));
    if (endsInException(lines) || (kind !== undefined && kind !== 'level')) return undefined;
    this.#states.set(node, 'exited');
    this.#lastLines.set(node, last);
    // The log checker skips a line that equals the explanation.
    return kind === 'level' ? last : `it could not join: ${last}`;
  }
}
