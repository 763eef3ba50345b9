/** The message of a caught Error, or any other thrown value as a string. */
export const errorMessage = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
