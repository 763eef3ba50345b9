/** A node's own exception explains a cluster that does not work better than any advice. */

import { stripVTControlCharacters } from 'node:util';
import { plain } from 'porcupine-ts/plain';
import type { NodeLog } from '#checkers/checker';
import { fatalKindOf } from '#packages/core/fatal-lines';
import { panicsIn } from '#packages/core/panic';

const limits = { lines: 20_000, characters: 500 };

/** Nodes log these while their peers start, and after a peer has failed. */
const unreachable =
  /conn\w* ?(?:refused|reset)|ConnectException|RpcError|broken ?pipe|timed? ?out/i;

/** `logs` has the lines of each node. Failures to reach a peer are passed over. */
export function firstException(
  logs: Iterable<readonly [string, readonly string[]]>,
): string | undefined {
  for (const [node, printed] of logs) {
    const lines = printed
      .slice(0, limits.lines)
      .map((line) => stripVTControlCharacters(line.slice(0, limits.characters)).trimEnd());
    const panics = panicsIn(lines);
    const fatalAt = lines.findIndex((line) => fatalKindOf(line) !== undefined);
    const first = panics.find(
      ({ from, message }) => from === fatalAt || !unreachable.test(message),
    );
    const isEarlier = first !== undefined && (fatalAt === -1 || first.from <= fatalAt);
    const { from, message } = isEarlier ? first : { from: fatalAt, message: lines[fatalAt] };
    if (message !== undefined) return `${node} logged at line ${from + 1}: ${plain(message)}`;
  }
  return undefined;
}

export async function firstExceptionIn(
  logs: ReadonlyMap<string, NodeLog>,
): Promise<string | undefined> {
  for (const [node, log] of logs) {
    const lines: string[] = [];
    await log((text) => lines.push(text.slice(0, limits.characters)) < limits.lines);
    const found = firstException([[node, lines]]);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Puts the exception after the first line of an error's message, and so before its advice. */
export function withException<T>(error: T, exception: string | undefined): T {
  if (exception !== undefined && error instanceof Error) {
    // A colon introduces the indented lines that follow it.
    const head = /^.*:(?:\n {2,}(?! |next:).*)+|^.*/;
    error.message = error.message.replace(head, (text) => `${text}\n  ${exception}`);
  }
  return error;
}
