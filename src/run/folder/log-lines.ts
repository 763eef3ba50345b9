/** Reads a node's log with the time of each line on the clock of the run, whatever its format. */

import { createReadStream, existsSync, readFileSync } from 'node:fs';
import { logTimesOf } from '../../cluster/log-times.ts';

export interface TimedLine {
  readonly timeMs: number;
  /** From 1. */
  readonly line: number;
  readonly text: string;
}

/** The rest of a longer line is skipped. */
const lineBytesMax = 2000;

/** At the beginning of the line, or in a JSON field near it. */
const isoTime = /^.{0,60}?(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d))/;

/**
 * A line's own timestamp is more exact than its arrival, unless they are further apart than this:
 * then the node's clock is off.
 */
const agreementMs = 50;

/** The logs of simulated programs count from the Unix epoch; no run is this long. */
const epochMs = 1e11;

/** Visits the lines, with the offset of the first byte of each, until `visit` returns false. */
async function readLines(
  path: string,
  visit: (text: string, offset: number) => boolean,
): Promise<void> {
  let [head, start, position]: [Buffer, number, number] = [Buffer.alloc(0), 0, 0];
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    for (let from = 0; from < chunk.length;) {
      const end = chunk.indexOf('\n', from);
      const part = chunk.subarray(
        from,
        Math.min(end === -1 ? chunk.length : end, from + lineBytesMax - head.length),
      );
      head = head.length === 0 ? part : Buffer.concat([head, part]);
      if (end === -1) break;
      if (!visit(head.toString(), start)) return;
      from = end + 1;
      [head, start] = [head.subarray(0, 0), position + from];
    }
    position += chunk.length;
  }
  if (head.length > 0) visit(head.toString(), start);
}

/**
 * Gives the arrival time of the byte at each offset, for ascending offsets. Undefined if none was
 * recorded.
 */
function arrivalsOf(path: string): (offset: number) => number | undefined {
  const text = existsSync(logTimesOf(path)) ? readFileSync(logTimesOf(path), 'latin1') : '';
  const samples = text.matchAll(/^(\d+) (\d+)\n/gm);
  let sample = samples.next().value;
  return (offset) => {
    while (sample !== undefined && Number(sample[1]) <= offset) sample = samples.next().value;
    return sample && Number(sample[2]);
  };
}

/**
 * Visits the non-empty lines until `visit` returns false. `startMs` is the wall time at time 0 of
 * the run. Where no arrival was recorded, a line has its ISO 8601
 * timestamp or that of the line before it; without either it is skipped.
 */
export async function readTimedLines(
  path: string,
  startMs: number,
  visit: (line: TimedLine) => boolean,
): Promise<void> {
  if (!existsSync(path)) return;
  const arrivalAt = arrivalsOf(path);
  let [line, timeMs] = [0, Number.NEGATIVE_INFINITY];
  await readLines(path, (raw, offset) => {
    line += 1;
    const [own, arrival] = [Date.parse(isoTime.exec(raw)?.[1] ?? ''), arrivalAt(offset)];
    const wallMs =
      arrival === undefined || (own <= arrival && arrival - own <= agreementMs) ? own : arrival;
    if (!Number.isNaN(wallMs))
      timeMs = Math.max(timeMs, wallMs < epochMs ? wallMs : wallMs - startMs);
    const text = raw.replace(/^\d\S+Z\s+/, '').trimEnd();
    return text === '' || !Number.isFinite(timeMs) || visit({ timeMs, line, text });
  });
}
