/** The texts of a node's errors. The harness reads the marks back from its log. */

/** Begin the fatal error of a built-in or stepped node, by its cause. Repros store these texts. */
export const fatalMarks = {
  invariant: 'invariant: ',
  disk: 'disk: ',
  corruptWal: 'wal corrupt: ',
} as const;

/** Ends the message of an I/O error that a fault has injected. */
export const injectedMark = '(injected)';

/** The message of a caught Error, or any other thrown value as a string. */
export const errorMessage = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
