/** The file that `dissent shrink` improves. It is a complete repro at every moment. */

import { accessSync, constants, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { BadInput, messageOf } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { documentText } from '#packages/core/format';
import { readDocument } from '../../run/folder/document.ts';
import { overwrite } from '../hunt/repro/keep-repro.ts';
import { type Repro, reproSchema } from '../hunt/repro/repro.ts';

export class ReproFile {
  /** As last saved, with paths that hold in the working directory. */
  repro: Repro;
  readonly #path: string;
  readonly #stored: Repro;

  /** Throws BadInput if the file cannot be replaced. */
  constructor(path: string, loaded: Repro) {
    this.repro = loaded;
    this.#path = realpathSync(path);
    this.#stored = reproSchema.parse(readDocument(path, ''));
    try {
      for (const one of [this.#path, dirname(this.#path)]) accessSync(one, constants.W_OK);
    } catch (error) {
      throw new BadInput(
        `cannot replace ${path}: ${messageOf(error)}.\nnext: shrink a copy in a writable folder`,
      );
    }
  }

  /** Keeps the stored paths and origin. `tried`: the runs of this command so far. */
  save(repro: Repro, tried: number): void {
    const { spec, origin, projectPaths } = this.#stored;
    const next = { ...repro, origin: { ...origin, tried: origin.tried + tried } };
    const named = pickFields(spec, [
      'system',
      'systemFile',
      'systemOptions',
      'workloadFile',
      'faultFiles',
    ]);
    overwrite(
      this.#path,
      documentText({ ...next, spec: { ...next.spec, ...named }, projectPaths }),
    );
    this.repro = next;
  }
}
