/** The file to which a stepped program writes its assertions, outside the simulated runtime. */

import { closeSync, openSync, readSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { type Assertion, assertionIn } from '#checkers/assertions';
import { splitLines } from '#packages/core/lines';
import { ownedFolder } from '../../cluster/owned-folder.ts';

const chunk = Buffer.alloc(65_536);

/**
 * Reads the assertions that a program appends to a file. The reader never truncates the file,
 * because not every SDK opens it in append mode.
 */
export class AssertionReader {
  /** The size of the file at the last `read`. */
  bytes = 0;
  readonly #fd: number;
  readonly #decoder = new StringDecoder();
  readonly #found: Assertion[] = [];
  readonly #split = splitLines((line) => {
    const assertion = assertionIn(line);
    if (assertion) this.#found.push(assertion);
  });

  constructor(path: string) {
    this.#fd = openSync(path, 'a+');
  }

  /** Returns the assertions of the lines that were completed since the last call. */
  read(): readonly Assertion[] {
    for (let count = chunk.length; count === chunk.length; this.bytes += count) {
      count = readSync(this.#fd, chunk, 0, chunk.length, this.bytes);
      if (count > 0) this.#split(this.#decoder.write(chunk.subarray(0, count)));
    }
    return this.#found.splice(0);
  }

  close(): void {
    closeSync(this.#fd);
  }
}

/**
 * Returns the environment variables that direct a program's assertions to `path`, whose file name
 * must be `sdk.jsonl`.
 */
export const assertionVariables = (path: string) => ({
  ANTITHESIS_SDK_LOCAL_OUTPUT: path,
  ANTITHESIS_OUTPUT_DIR: dirname(path),
});

/** A temporary file of assertions for one process, which `close` deletes. */
export class AssertionFile extends AssertionReader {
  readonly variables: ReturnType<typeof assertionVariables>;

  constructor() {
    const path = join(ownedFolder('assertions'), 'sdk.jsonl');
    super(path);
    this.variables = assertionVariables(path);
  }

  override close(): void {
    super.close();
    rmSync(this.variables.ANTITHESIS_OUTPUT_DIR, { recursive: true, force: true });
  }
}
