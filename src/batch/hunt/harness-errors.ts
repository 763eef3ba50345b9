/** A harness error in one test says nothing about the system, and must not end a hunt of hours. */

import {
  BadInput,
  GlueFailure,
  HarnessFailure,
  Interrupted,
  Undecided,
} from '#packages/core/errors';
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

/** The result of a test that the harness could not finish. */
export function unfinished(
  seed: number,
  spec: TestSpec,
  subject: HuntSubject,
  error: unknown,
): Attempt {
  const isExpected = error instanceof HarnessFailure || error instanceof BadInput;
  const harnessError = isExpected ? error.message : String(Object(error).stack ?? error);
  const isOurs = !(error instanceof GlueFailure);
  const reason = `${isOurs ? 'the harness failed: ' : ''}${harnessError.replace(/\n\s*/g, '; ')}`;
  const verdict = { kind: 'undecided', reason } as const;
  const facts = factsOf({ spec, outcome: { verdict, history: [], claims: [] } }, subject);
  return { seed, verdict, virtualSeconds: 0, coverage: {}, facts, ...(isOurs && { harnessError }) };
}

/** This many in a row have a lasting cause, such as a missing program or a full disk. */
const inARowMax = { atFirst: 3, later: 10 };

/** Tracks and reports the tests of a hunt that the harness could not finish. */
export class HarnessErrors {
  readonly #onTrouble: ((message: string) => void) | undefined;
  #inARow: string[] = [];
  #hasFinishedTest = false;

  constructor(onTrouble: ((message: string) => void) | undefined) {
    this.#onTrouble = onTrouble;
  }

  get isHopeless(): boolean {
    return this.#inARow.length >= inARowMax[this.#hasFinishedTest ? 'later' : 'atFirst'];
  }

  /** The latest error, if they have stopped the hunt. */
  get stoppedBy(): string | undefined {
    return this.isHopeless ? this.#inARow.at(-1) : undefined;
  }

  /** The first error, if no test has finished. */
  get onlyOutcome(): HarnessFailure | undefined {
    const [first] = this.#inARow;
    return this.#hasFinishedTest || first === undefined ? undefined : new HarnessFailure(first);
  }

  add({ seed, harnessError }: Attempt): void {
    if (harnessError === undefined) {
      if (!this.isHopeless) [this.#inARow, this.#hasFinishedTest] = [[], true];
      return;
    }
    if (harnessError !== this.#inARow.at(-1)) {
      this.#onTrouble?.(`seed ${seed}: the harness failed: ${harnessError.split('\n', 1)[0]}`);
    }
    this.#inARow.push(harnessError);
  }
}
