/** A log line without what every line repeats. */

import { withPlainValue } from '#checkers/invariants/applied-line';
import { shorten } from '../kit/text.ts';

const textMax = 260;

/** The process id and timestamp with which a line may begin. */
const routineStart = /^(?:\[\d+\] )?\d{4}[/-]\d\d[/-]\d\d[ T][\d:.,]+Z? +/;

/** Paths are quoted relative to the node's data directory. */
const dataDirectory = /(?<=^|[\s"'=])\/[^\s"']*?\/nodes\/\w+\/data\//g;

/** Fields of structured logs that repeat the time or name a place in the source. */
const routineField = /"(?:ts|time|timestamp|caller|logger)":(?:"[^"]*"|[\d.]+),|"t":\{[^}]*\},/g;

export const logText = (text: string): string =>
  shorten(
    withPlainValue(text)
      .replace(routineStart, '')
      .replace(routineField, '')
      .replace(dataDirectory, ''),
    textMax,
  );
