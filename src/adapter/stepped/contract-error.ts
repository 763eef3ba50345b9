/**
 * The ways to report a violation of the node contract. This file has no imports, because every
 * process of a module loads it.
 */

/** Reports a mistake in the glue, which says nothing about the correctness of the algorithm. */
export class ContractError extends Error {
  readonly parts: readonly [problem: string, next: string];

  constructor(problem: string, next = 'see docs/stepped-contract.md') {
    super(`the stepped program ${problem}\nnext: ${next}`);
    this.parts = [problem, next];
  }
}

/** The prefix of the text of each panic that `breachOf` creates. */
export const breachMark = 'breach of the node contract: ';

/**
 * Returns the panic that replaces an effect which breaks the contract, so that every scheduler
 * treats the breach as a crash of its node. `src/run/loop/glue-mistake.ts` then decides whether the
 * glue is to blame.
 */
export const breachOf = (node: string, problem: string) =>
  ({ type: 'panic', node, text: breachMark + problem }) as const;

/**
 * The field of the JSON line in which a module's process reports a ContractError instead of
 * effects.
 */
export const problemField = 'dissent:problem';
