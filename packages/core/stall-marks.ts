/** The texts by which logs and reports name the stalls of goroutines and threads. */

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
