/** It has no imports, because every process of a module loads it. */

/** A mistake in the glue, which says nothing about the algorithm. */
export class ContractError extends Error {
  readonly parts: readonly [problem: string, next: string];

  constructor(problem: string, next = 'see docs/stepped-contract.md') {
    super(`the stepped program ${problem}\nnext: ${next}`);
    this.parts = [problem, next];
  }
}

/** With this field, the process of a module reports a ContractError instead of effects. */
export const problemField = 'dissent:problem';
