/** It has no imports, because every process of a module loads it. */

/** A mistake in the glue, which says nothing about the algorithm. */
export class ContractError extends Error {
  readonly parts: readonly [problem: string, next: string];

  constructor(problem: string, next = 'see docs/stepped-contract.md') {
    super(`the stepped program ${problem}\nnext: ${next}`);
    this.parts = [problem, next];
  }
}

/** The text of a breach's panic begins with this. */
export const breachMark = 'breach of the node contract: ';

/**
 * An effect that breaks the contract is replaced by this panic, so that every scheduler treats it
 * as its node's crash. `src/run/loop/glue-mistake.ts` then decides whether the glue is to blame.
 */
export const breachOf = (node: string, problem: string) =>
  ({ type: 'panic', node, text: breachMark + problem }) as const;

/** With this field, the process of a module reports a ContractError instead of effects. */
export const problemField = 'dissent:problem';
