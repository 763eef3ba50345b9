/**
 * An output mark is a line on stderr with which a process that hosts several nodes says which of
 * them prints the following output.
 */

const marks = /dissent: output of (\w+|a crashed node|any node)\n/g;

export const crashedNode = 'a crashed node';

/** Returns the line that attributes the output after it to this node. */
export const outputMark = (node: string): string => `dissent: output of ${node}\n`;

/** Removes the lines of `outputMark` from a program's output. */
export const withoutMarks = (text: string): string => text.replace(marks, '');

/** Returns whether the end of a program's output comes from the cleanup of a crashed node. */
export const endsInCleanup = (output: string): boolean =>
  [...output.matchAll(marks)].at(-1)?.[1] === crashedNode;

/** A part of a program's output, and the node that printed it. */
export interface Printed {
  /** The node that printed the text, or undefined if no mark names one. */
  readonly node: string | undefined;
  readonly text: string;
}

/**
 * Splits a program's output by the node that printed it. Omits what the destructors of a crashed
 * node print, because a real crash runs none.
 */
export function splitAtMarks(output: string): Printed[] {
  const parts = ['any node', ...output.split(marks)];
  const printed: Printed[] = [];
  for (let i = 0; i < parts.length; i += 2) {
    const [source, text] = [parts[i], parts[i + 1]];
    if (text && source !== crashedNode)
      printed.push({ node: source === 'any node' ? undefined : source, text });
  }
  return printed;
}
