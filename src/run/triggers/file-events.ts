/**
 * Trigger events of real processes, read from the logs, traces and assertion files that the nodes
 * write into the run folder.
 */

import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { assertionFiles, reachedAssertionIn } from '#checkers/assertions';
import type { Trigger, WatchEvents } from '#nemesis/schedule/trigger';
import { sizeOf, Tail } from '../../cluster/tail.ts';

const pollMs = 10;

/** Listing the files costs more than reading them, and new ones appear only when a node starts. */
const pollsPerListing = 10;

/** Only the start of a longer line is matched. */
const maxLineLength = 64 * 1024;

interface Source {
  /** Relative to the run folder. */
  readonly files: (folder: string) => readonly string[];
  /** The text of the occurrence, if the line is one. */
  readonly match: (line: string) => string | undefined;
}

const named = (name: string) => (folder: string) => fs.globSync(`nodes/*/${name}`, { cwd: folder });

function sourceFor({ log, assertion, event }: Trigger): Source {
  if (log !== undefined) {
    const pattern = new RegExp(log);
    const match = (line: string): string | undefined => {
      const plain = stripVTControlCharacters(line);
      return pattern.test(plain) ? plain : undefined;
    };
    return { files: named('log'), match };
  }
  if (assertion !== undefined) {
    return {
      files: assertionFiles,
      match: (line) => (reachedAssertionIn(line) === assertion ? assertion : undefined),
    };
  }
  // Quotes inside JSON strings are escaped, so this matches only the field itself.
  const field = `"ev":${JSON.stringify(event)}`;
  return {
    files: named('trace.jsonl'),
    match: (line) => (line.includes(field) ? event : undefined),
  };
}

/**
 * Returns a watcher that finds a trigger's events by polling the nodes' files in a run folder.
 * `guard` runs each poll and handles what it throws.
 */
export const fileEvents =
  (folder: string, guard: (poll: () => void) => void): WatchEvents =>
  (on, listener) => {
    const { files, match } = sourceFor(on);
    const tails = new Map<string, Tail>();
    const list = (startOf: (path: string) => number): void => {
      for (const path of files(folder).map((file) => join(folder, file))) {
        if (!tails.has(path)) tails.set(path, Tail.after(path, startOf(path)));
      }
    };
    let polls = 0;
    const poll = (): void => {
      polls += 1;
      if (polls % pollsPerListing === 0) list(() => 0);
      for (const [path, tail] of tails) {
        for (const line of tail.linesAt(path)) {
          const text = match(line.slice(0, maxLineLength).replace(/\r$/, ''));
          if (text !== undefined) listener({ node: basename(dirname(path)), text });
        }
      }
    };
    guard(() => list(sizeOf));
    const timer = setInterval(() => guard(poll), pollMs);
    return () => clearInterval(timer);
  };
