/**
 * A corpus on disk: one file per test, named by its content, so that copying folders into each
 * other merges them.
 */

import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { refuseNewer, stamped } from '#packages/core/format';
import { formatFields } from '#packages/core/format-fields';
import { readUserJson } from '#packages/core/user-files/json';
import { validated } from '../../../run/folder/document.ts';
import { writeWhole } from '../../../run/folder/folder.ts';
import { withDefaults } from '../../../run/spec/build-spec.ts';
import { known } from '../../../run/spec/known.ts';
import { specSchema, type TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { refuseUnobservable } from '../../../run/triggers/observable.ts';
import { systems } from '../../../systems/index.ts';
import { askedOf } from '../../formats/hunt-result.ts';
import { fixedPartsOf, type HuntSubject } from '../subject.ts';

/**
 * The most tests that a corpus keeps. Every stored test runs once per hunt, so a larger corpus
 * would leave little time for new ones.
 */
export const corpusTestsMax = 1000;

const kind = 'dissent-corpus-test';
const suffix = '.test.json';
const fileSchema = z.strictObject({ ...formatFields, kind: z.literal(kind), spec: specSchema });

const hashOf = (value: unknown, length: number): string =>
  hash('sha256', JSON.stringify(value)).slice(0, length);

/**
 * Creates and returns the subject's folder below `root`, or throws BadInput. Each set of options
 * has its own, because tests suit only the options that they were drawn for.
 */
export function corpusPathOf(root: string, subject: HuntSubject): string {
  const path = join(
    root,
    `${subject.system}-${hashOf(askedOf(subject, fixedPartsOf(subject)), 8)}`,
  );
  try {
    mkdirSync(path, { recursive: true });
  } catch (error) {
    throw new BadInput(`--corpus ${root}: cannot make a folder there: ${String(error)}`);
  }
  return path;
}

export class CorpusFolder {
  readonly #path: string;
  readonly #subject: HuntSubject;
  readonly #onTrouble: (message: string) => void;
  /** The files that this hunt has read or written. It deletes no others. */
  readonly #files = new Map<TestSpec, string>();

  constructor(root: string, subject: HuntSubject, onTrouble: (message: string) => void) {
    this.#path = corpusPathOf(root, subject);
    this.#subject = subject;
    this.#onTrouble = onTrouble;
  }

  /**
   * A file that cannot be used is reported and left in place. `systemFile`: where the adapter is on
   * this machine.
   */
  load(systemFile: string | undefined): readonly TestSpec[] {
    const names = readdirSync(this.#path).filter((name) => name.endsWith(suffix));
    for (const name of names.filter((one) => !one.startsWith('.')).toSorted()) {
      try {
        const spec = this.#read(join(this.#path, name));
        this.#files.set({ ...spec, ...(systemFile && { systemFile }) }, name);
      } catch (error) {
        if (!(error instanceof BadInput)) throw error;
        this.#onTrouble(`skipping a corpus file: ${error.message}`);
      }
    }
    return [...this.#files.keys()];
  }

  #read(file: string): TestSpec {
    const input = readUserJson(file, 'the corpus test');
    refuseNewer(input, file);
    const { spec } = validated(fileSchema, input, file);
    const system = known(systems, 'system', this.#subject.system);
    if (spec.system !== system.name || worldKindOf(spec).simulatorOf(system) === undefined) {
      throw new BadInput(`${file} is not a simulated test of ${this.#subject.system}`);
    }
    try {
      refuseUnobservable(spec);
    } catch (error) {
      throw new BadInput(`${file}: ${(error as Error).message}`, { cause: error });
    }
    return withDefaults(spec, file);
  }

  /**
   * Stores the best of the tests that a search keeps and those that it has not run yet, and deletes
   * the stored tests that they supersede. Returns how many there are. A failure to write is
   * reported, and does not end the hunt.
   */
  save(best: readonly TestSpec[], pending: readonly TestSpec[]): number {
    const room = Math.max(corpusTestsMax / 2, corpusTestsMax - pending.length);
    const tests = [...best.slice(0, room), ...pending].slice(0, corpusTestsMax);
    try {
      const kept = new Set(tests.map((spec) => this.#write(spec)));
      for (const [spec, name] of this.#files) {
        if (kept.has(name)) continue;
        rmSync(join(this.#path, name), { force: true });
        this.#files.delete(spec);
      }
      return kept.size;
    } catch (error) {
      if (!(error instanceof HarnessFailure) && !(error instanceof Error && 'syscall' in error)) {
        throw error;
      }
      const { message } = error.cause instanceof Error ? error.cause : error;
      this.#onTrouble(`the corpus was not saved in ${this.#path}: ${message}`);
      return 0;
    }
  }

  #write(spec: TestSpec): string {
    const name = this.#files.get(spec) ?? `${hashOf(spec, 20)}${suffix}`;
    // Another shard may have deleted it.
    if (!existsSync(join(this.#path, name))) {
      writeWhole(this.#path, name, `${JSON.stringify(stamped({ kind, spec }))}\n`);
    }
    this.#files.set(spec, name);
    return name;
  }
}
