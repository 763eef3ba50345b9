/**
 * The errors with which a client declines to write the empty value. It sends nothing in its place,
 * so a successful write in the history shows that the system has received one.
 */

export const emptyValueErrors = {
  /** The client sends a write of null as the empty value, which is then checked as a delete. */
  readsAsMissing: 'not sent: reads cannot tell an empty value from a missing key',
  unsendable: 'not sent: the write request cannot carry an empty value',
  unverified: 'not sent: the check of how empty values are stored read a stale value',
} as const;

export const isDeclinedEmptyValue = (error: string | undefined): boolean =>
  Object.values<string | undefined>(emptyValueErrors).includes(error);
