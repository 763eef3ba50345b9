/**
 * Trigger events of real processes, read from the logs, traces and assertion files that the nodes
 * write into the run folder.
 */

import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { assertionFiles, reachedAssertionIn } from '#checkers/assertions';
import type { LogEvent } from '#checkers/invariants/log-event';
import type { Trigger, WatchEvents } from '#nemesis/schedule/trigger';
import { isRecord, parseJson } from '#reports/trace/message-text';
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

/** Runs each poll, and handles what it throws. */
type Guard = (poll: () => void) => void;

/**
 * Returns a function that reads the new lines of a run folder's files, with the node of each.
 * `startOf` gives the offset in each file that exists already.
 */
function linesIn(folder: string, files: Source['files'], startOf: (path: string) => number) {
  const tails = new Map<string, Tail>();
  let polls = 0;
  return function* (): Generator<{ readonly node: string; readonly line: string }> {
    const paths = polls % pollsPerListing === 0 ? files(folder) : [];
    for (const path of paths.map((file) => join(folder, file)))
      if (!tails.has(path)) tails.set(path, Tail.after(path, polls === 0 ? startOf(path) : 0));
    polls += 1;
    for (const [path, tail] of tails)
      for (const line of tail.linesAt(path)) yield { node: basename(dirname(path)), line };
  };
}

/** Returns a watcher that finds a trigger's events by polling the nodes' files in a run folder. */
export const fileEvents =
  (folder: string, guard: Guard): WatchEvents =>
  (on, listener) => {
    const { files, match } = sourceFor(on);
    const newLines = linesIn(folder, files, sizeOf);
    const poll = (): void => {
      for (const { node, line } of newLines()) {
        const text = match(line.slice(0, maxLineLength).replace(/\r$/, ''));
        if (text !== undefined) listener({ node, text });
      }
    };
    guard(poll);
    const timer = setInterval(() => guard(poll), pollMs);
    return () => clearInterval(timer);
  };

const tracePollMs = 100;

/**
 * Passes all protocol events of a run folder to the listener, in the order of their times. Each
 * waits for one more poll, because another node's trace may not have been flushed yet. Returns a
 * function that ends this.
 */
export function followTraces(
  folder: string,
  guard: Guard,
  listener: (event: LogEvent) => void,
): () => void {
  const newLines = linesIn(folder, named('trace.jsonl'), () => 0);
  const waiting: LogEvent[] = [];
  let polledNs = 0;
  const poll = (): void => {
    for (const { line } of newLines()) {
      const event = parseJson(line);
      if (isRecord(event)) waiting.push(event as unknown as LogEvent);
    }
    waiting.sort((a, b) => a.timeNs - b.timeNs);
    const due = waiting.findLastIndex(({ timeNs }) => timeNs <= polledNs) + 1;
    for (const event of waiting.splice(0, due)) listener(event);
    polledNs = Number(process.hrtime.bigint());
  };
  const timer = setInterval(() => guard(poll), tracePollMs);
  return () => clearInterval(timer);
}
