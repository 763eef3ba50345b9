/**
 * Validates `--coverage` for a hunt, and reduces the line coverage that each job stores to what has
 * changed.
 */

import { isDeepStrictEqual } from 'node:util';
import { BadInput } from '#packages/core/errors';
import type { SourceCoverage } from '#packages/core/source-coverage';
import { plain } from '#reports/kit/text';
import { isGo } from './generate/program.ts';
import type { HuntSubject } from './subject.ts';

export const lcovFile = 'lcov.info';

/** Throws BadInput about `--coverage` unless the subject is a native executable. */
export function requireNative(subject: HuntSubject): void {
  if (subject.isNative) return;
  throw new BadInput(
    isGo(subject)
      ? `--coverage needs a native executable, and ${subject.system} is simulated as WebAssembly.\n` +
          "next: set `runtime: native` in the adapter's `go`, or name a binary from `go build`"
      : `--coverage is for executables built from Rust, Go, C or C++, and ${subject.system} is not one`,
  );
}

/** Throws BadInput if the coverage of the hunt's first test has no source file. */
export function requireLines(source: SourceCoverage | undefined): void {
  if (source === undefined || source.files.length > 0) return;
  throw new BadInput(`--coverage: ${source.notes.map((note) => plain(note)).join('\n')}`);
}

/**
 * Returns `now` with only the files whose coverage has changed. That saves space, because every
 * job's result is stored, and most jobs reach nothing new.
 */
export function changesOf(before: SourceCoverage | undefined, now: SourceCoverage): SourceCoverage {
  const known = new Map(before?.files.map((file) => [file.path, file]));
  return {
    ...now,
    files: now.files.filter((file) => !isDeepStrictEqual(file, known.get(file.path))),
  };
}
