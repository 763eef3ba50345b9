/**
 * Stores crash points in a corpus, so that later hunts continue the search. Each hunt replaces the
 * files that it has read by one of its own, so shards can share or merge folders.
 *
 * A crash point is a disk call or a log line at which tests crash a node, and a route is a test
 * that reached it. The corpus is the folder of `--corpus`, and shards are hunts that split the
 * seeds among them.
 */

import { hash } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { sourceOf, triggerSchema } from '#nemesis/schedule/trigger';
import { validateSchedule } from '#nemesis/schedule/validate';
import { BadInput } from '#packages/core/errors';
import { stamped } from '#packages/core/format';
import { formatFields } from '#packages/core/format-fields';
import { readDocument, validated } from '../../../run/folder/document.ts';
import { writeWhole } from '../../../run/folder/folder.ts';
import { targetableNodes, withDefaults } from '../../../run/spec/build-spec.ts';
import { specSchema, type TestSpec } from '../../../run/spec/spec.ts';
import { canObserve } from '../../../run/triggers/observable.ts';
import { corpusPathOf } from '../corpus.ts';
import type { HuntSubject } from '../subject.ts';
import type { CrashPoint } from './catalog.ts';

const kind = 'dissent-crash-points';
const amount = z.number().min(0);
const fileSchema = z.strictObject({
  ...formatFields,
  kind: z.literal(kind),
  tests: z.array(specSchema),
  points: z.array(
    z.strictObject({
      name: z.string(),
      on: triggerSchema,
      seen: amount,
      tries: z.record(z.string(), amount),
      covered: z.array(z.string()),
      misses: amount,
      /** The routes to the point. `test` is an index into `tests`. */
      routes: z.array(
        z.strictObject({ test: amount, node: z.string(), ms: amount, sinceMs: amount }),
      ),
    }),
  ),
});

/**
 * A point is dropped once this many tests in a row have missed it, because the program probably no
 * longer has it.
 */
const maxMisses = 3;

/**
 * Merges two records of one point. It takes the larger of two counts: shards start from the same
 * counts, which a sum would count twice.
 */
function merged(one: CrashPoint, other: CrashPoint): CrashPoint {
  const tries = { ...one.tries };
  for (const [fault, count] of Object.entries(other.tries))
    tries[fault] = Math.max(count, tries[fault] ?? 0);
  const covered = [...new Set([...one.covered, ...other.covered])];
  return {
    ...one,
    seen: Math.max(one.seen, other.seen),
    tries,
    covered,
    routes: [...one.routes, ...other.routes],
  };
}

export class PointStore {
  readonly #path: string;
  readonly #subject: HuntSubject;
  readonly #world: TestSpec['world'];
  readonly #suffix: string;
  readonly #onTrouble: (message: string) => void;
  #files: string[] = [];

  constructor(
    root: string,
    subject: HuntSubject,
    world: TestSpec['world'],
    onTrouble: (message: string) => void,
  ) {
    this.#path = corpusPathOf(root, subject);
    this.#subject = subject;
    this.#world = world;
    this.#suffix = `.${world}-points.json`;
    this.#onTrouble = onTrouble;
  }

  /**
   * Loads and merges the stored points. A file that cannot be used is reported and left in place.
   * `kinds` are the faults that this hunt allows.
   */
  load(kinds: readonly string[]): readonly CrashPoint[] {
    const names = readdirSync(this.#path).filter(
      (name) => name.endsWith(this.#suffix) && !name.startsWith('.'),
    );
    const points = names.toSorted().flatMap((name) => {
      try {
        const stored = this.#read(join(this.#path, name), kinds);
        this.#files.push(name);
        return stored;
      } catch (error) {
        if (!(error instanceof BadInput)) throw error;
        this.#onTrouble(`skipping a corpus file: ${error.message}`);
        return [];
      }
    });
    return [...Map.groupBy(points, ({ name }) => name).values()].map((same) => same.reduce(merged));
  }

  #read(file: string, kinds: readonly string[]): readonly CrashPoint[] {
    const { tests, points } = validated(fileSchema, readDocument(file), file);
    const { system, systemFile } = this.#subject;
    const specs = tests.map((test) => {
      if (!test.schedule.every(({ fault }) => kinds.includes(fault.kind))) return undefined;
      validateSchedule(test.schedule, { nodes: targetableNodes(test) }, file);
      return withDefaults(
        { ...test, system, world: this.#world, ...(systemFile && { systemFile }) },
        file,
      );
    });
    return points.map((point) => ({
      ...point,
      routes: point.routes.flatMap(({ test, ...where }) => {
        const spec = specs[test];
        return spec && canObserve(sourceOf(point.on), spec) ? [{ ...where, spec }] : [];
      }),
    }));
  }

  /**
   * Replaces the loaded files by one with these points. A failure to write is reported, and does
   * not end the hunt.
   */
  save(all: readonly CrashPoint[]): void {
    const indices = new Map<TestSpec, number>();
    const indexOf = (spec: TestSpec) =>
      indices.get(spec) ?? indices.set(spec, indices.size).size - 1;
    const points = all
      .filter(({ misses }) => misses < maxMisses)
      .map((point) => ({
        ...point,
        routes: point.routes
          .slice(-1)
          .map(({ spec, ...where }) => ({ ...where, test: indexOf(spec) })),
      }));
    const text = `${JSON.stringify(stamped({ kind, tests: [...indices.keys()], points }))}\n`;
    const name = `${hash('sha256', text).slice(0, 20)}${this.#suffix}`;
    try {
      writeWhole(this.#path, name, text);
      for (const old of this.#files)
        if (old !== name) rmSync(join(this.#path, old), { force: true });
      this.#files = [name];
    } catch (error) {
      this.#onTrouble(
        `the crash points were not saved in ${this.#path}: ${(error as Error).message}`,
      );
    }
  }
}
