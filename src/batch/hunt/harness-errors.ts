/**
 * Handles errors of the harness itself. Such an error in one test says nothing about the system and
 * must not end a hunt of hours, so the test becomes inconclusive. Only a series of errors stops the
 * hunt.
 */

import {
  BadInput,
  GlueFailure,
  HarnessFailure,
  Interrupted,
  Undecided,
} from '#packages/core/errors';
import { joinedLines } from '#reports/kit/text';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Attempt } from './attempt.ts';
import { factsOf } from './search-coverage.ts';
import type { HuntSubject } from './subject.ts';

/**
 * Whether an error ends only its own test. BadInput, Undecided and Interrupted concern the whole
 * hunt.
 */
export const isHarnessError = (error: unknown): boolean =>
  ![BadInput, Undecided, Interrupted].some((kind) => error instanceof kind);

/** Returns the inconclusive result of a test that the harness could not finish. */
export function unfinished(
  seed: number,
  spec: TestSpec,
  subject: HuntSubject,
  error: unknown,
): Attempt {
  const isExpected = error instanceof HarnessFailure || error instanceof BadInput;
  const harnessError = isExpected ? error.message : String(Object(error).stack ?? error);
  const isHarnessFault = !(error instanceof GlueFailure);
  const reason = `${isHarnessFault ? 'the harness failed: ' : ''}${joinedLines(harnessError)}`;
  const verdict = { kind: 'undecided', reason } as const;
  const facts = factsOf({ spec, outcome: { verdict, history: [], claims: [] } }, subject);
  return {
    seed,
    verdict,
    virtualSeconds: 0,
    coverage: {},
    facts,
    ...(isHarnessFault && { harnessError }),
  };
}

/**
 * The hunt stops after this many consecutive errors: `atFirst` until a test has finished, and
 * `later` from then on. Such a series has a lasting cause, such as a missing program or a full
 * disk.
 */
const consecutiveErrorsMax = { atFirst: 3, later: 10 };

/** Tracks and reports the tests of a hunt that the harness could not finish. */
export class HarnessErrors {
  readonly #onTrouble: ((message: string) => void) | undefined;
  #consecutiveErrors: string[] = [];
  #hasFinishedTest = false;

  constructor(onTrouble: ((message: string) => void) | undefined) {
    this.#onTrouble = onTrouble;
  }

  get hasTooMany(): boolean {
    return (
      this.#consecutiveErrors.length >=
      consecutiveErrorsMax[this.#hasFinishedTest ? 'later' : 'atFirst']
    );
  }

  /** The latest error, if consecutive errors have stopped the hunt. */
  get stoppedBy(): string | undefined {
    return this.hasTooMany ? this.#consecutiveErrors.at(-1) : undefined;
  }

  /** The first error, if no test has finished. */
  get fatalError(): HarnessFailure | undefined {
    const [first] = this.#consecutiveErrors;
    return this.#hasFinishedTest || first === undefined ? undefined : new HarnessFailure(first);
  }

  add({ seed, harnessError }: Attempt): void {
    if (harnessError === undefined) {
      if (!this.hasTooMany) [this.#consecutiveErrors, this.#hasFinishedTest] = [[], true];
      return;
    }
    if (harnessError !== this.#consecutiveErrors.at(-1)) {
      this.#onTrouble?.(`seed ${seed}: the harness failed: ${harnessError.split('\n', 1)[0]}`);
    }
    this.#consecutiveErrors.push(harnessError);
  }
}
