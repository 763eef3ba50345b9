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

/** Begins the last message of a real stepped node whose glue, not its algorithm, is at fault. */
export const contractViolationMark = 'stopped by Dissent:';

/** Begins that message if the node has exceeded a limit of its glue. */
export const unsupportedUseMark = `${contractViolationMark} unsupported:`;

/** Begin the history's record of a real node's exit. The signal or the exit code follows. */
export const exitMarks = { signal: 'it ended by ', code: 'it ended with ' } as const;

/** Follows the last words of a simulated program, and precedes its exit code. */
export const exitCodeMark = ' (exit code';

/**
 * Begins the line that the simulator adds to a Go server's log where a goroutine stalls. Its
 * function names are not the server's output.
 */
export const stallMarker = 'dissent: a goroutine stalls at';
export const threadStallMarker = 'dissent: a thread stalls at';

/** The log of an async node has this line for each stall. */
export const timedStallLine = (site: string, ms: number): string =>
  `${stallMarker} ${site} for ${ms} ms`;
export const timedStall = new RegExp(`${stallMarker} (.*) for (\\d+) ms$`);

/**
 * Whether Dissent has logged this line for a stall. In a run folder, a time precedes the marker.
 */
export const isStallLine = (line: string): boolean =>
  line.includes(stallMarker) || line.includes(threadStallMarker);

/** The key under which the settings of a report list the stalls that its failure needs. */
export const stallsLabel = 'the scheduler stalls at';
