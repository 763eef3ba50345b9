/** Texts that the harness adds to a node's log or to the record of its exit, and reads back. */

import { stripVTControlCharacters } from 'node:util';
import { fatalKindOf, mayBeDeliberate } from './fatal-lines.ts';

export const isHarnessLine = (line: string): boolean => line.startsWith('dissent: ');

/** A file's name follows. */
export const logFileMark = 'dissent: reading the log file ';

export const stoppingMark = 'dissent: the node was being stopped or removed when it logged:';

/** A line of a node that is being stopped, as it goes into the log. */
export const whileStopping = (line: string): string =>
  mayBeDeliberate(fatalKindOf(stripVTControlCharacters(line.slice(0, 8192)).trimEnd()))
    ? `${stoppingMark}\n${line}`
    : line;

/** In stored logs, these lines enclose output that may come from the cleanup of a crashed node. */
export const cleanupMarks = {
  begin: 'dissent: a starting node or its crashed incarnation printed:',
  end: 'dissent: end of that step',
} as const;

/** Begins the last message of a real stepped node whose glue, not its algorithm, is at fault. */
export const contractViolationMark = 'stopped by Dissent:';

/** Begins that message if the node has exceeded a limit of its glue. */
export const unsupportedUseMark = `${contractViolationMark} unsupported:`;

/** Begin the history's record of a real node's exit. The signal or the exit code follows. */
export const exitMarks = { signal: 'it ended by ', code: 'it ended with ' } as const;

/** Follows the last words of a simulated program, and precedes its exit code. */
export const exitCodeMark = ' (exit code';
