/**
 * Reads the corpus, which is the folder of `--corpus`. A hunt runs the tests that it finds there,
 * one per `*.test.json`, and also keeps its crash points there (see `crash-points/store.ts`).
 *
 * A crash point is a moment, such as a disk call, at which tests crash a node. The subject is the
 * system under test, with the options that the user has fixed.
 */

import { hash } from 'node:crypto';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { BadInput } from '#packages/core/errors';
import { formatFields } from '#packages/core/format-fields';
import { independentStream } from '#packages/core/random/random';
import { readDocument, validated } from '../../run/folder/document.ts';
import { withDefaults } from '../../run/spec/build-spec.ts';
import { known } from '../../run/spec/known.ts';
import { specSchema, type TestSpec } from '../../run/spec/spec.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { refuseUnobservable } from '../../run/triggers/observable.ts';
import { systems } from '../../systems/index.ts';
import { askedOf } from '../formats/hunt-result.ts';
import { fixedPartsOf, type HuntSubject } from './subject.ts';

const fileSchema = z.strictObject({
  ...formatFields,
  kind: z.literal('dissent-corpus-test'),
  spec: specSchema,
});

/**
 * One seed in this many runs a stored test. Most seeds keep their generated test, since a stored
 * one finds nothing new in unchanged code.
 */
const storedOneIn = 4;

/**
 * Creates and returns the subject's folder below `root`, or throws BadInput. Each set of options
 * has its own, because tests suit only the options that they were drawn for.
 */
export function corpusPathOf(root: string, subject: HuntSubject): string {
  const options = JSON.stringify(askedOf(subject, fixedPartsOf(subject)));
  const path = join(root, `${subject.system}-${hash('sha256', options).slice(0, 8)}`);
  try {
    mkdirSync(path, { recursive: true });
  } catch (error) {
    throw new BadInput(`--corpus ${root}: cannot make a folder there: ${String(error)}`);
  }
  return path;
}

function readTest(file: string, subject: HuntSubject): TestSpec {
  const { spec } = validated(fileSchema, readDocument(file), file);
  const system = known(systems, 'system', subject.system);
  if (spec.system !== system.name || worldKindOf(spec).simulatorOf(system) === undefined) {
    throw new BadInput(`${file} is not a simulated test of ${subject.system}`);
  }
  try {
    refuseUnobservable(spec);
  } catch (error) {
    throw new BadInput(`${file}: ${(error as Error).message}`, { cause: error });
  }
  // The current adapter's path replaces the stored one, which may be that of another machine.
  const { systemFile } = subject;
  return { ...withDefaults(spec, file), ...(systemFile && { systemFile }) };
}

/** The tests of a corpus, each of which takes the place of one seed's generated test. */
export class StoredTests {
  readonly count: number;
  readonly #pending: TestSpec[] = [];

  /** Loads the subject's tests. A file that cannot be used is reported, and left in place. */
  constructor(root: string, subject: HuntSubject, onTrouble?: (message: string) => void) {
    const path = corpusPathOf(root, subject);
    const names = readdirSync(path).filter((name) => /^[^.].*\.test\.json$/.test(name));
    for (const name of names.toSorted()) {
      try {
        this.#pending.push(readTest(join(path, name), subject));
      } catch (error) {
        if (!(error instanceof BadInput)) throw error;
        onTrouble?.(`skipping a corpus file: ${error.message}`);
      }
    }
    this.count = this.#pending.length;
  }

  /** Returns the stored test that this seed runs, or undefined if the seed keeps its own. */
  take(seed: number): TestSpec | undefined {
    const random = independentStream(seed, 'corpus');
    if (this.#pending.length === 0 || random.below(storedOneIn) !== 0) return undefined;
    return this.#pending.splice(random.below(this.#pending.length), 1)[0];
  }
}
