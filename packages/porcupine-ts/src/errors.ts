/** The error for invalid arguments and input files. */

/**
 * An argument or input file is invalid. The message names the value and what is allowed. Exit
 * code 254.
 */
export class BadInput extends Error {
  override readonly name = 'BadInput';
}
