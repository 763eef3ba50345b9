/**
 * The errors with which a client declines to write the empty value. It sends nothing in its place,
 * so a successful write in the history shows that the system has received one.
 */

export const emptyValueErrors = {
  /** The client sends a write of null as the empty value, which is then checked as a delete. */
  readsAsMissing: 'not sent: reads cannot tell an empty value from a missing key',
  /** The same, but these need no excuse. */
  alwaysEmpty: 'not sent: the server returns an empty value for a key that was never written',
  declaredMissing: 'not sent: the adapter declares that an empty value reads as a missing key',
  altered: 'not sent: the server acknowledged an empty value, but returned another',
  refused: 'not sent: the server refused or altered an empty value',
  declaredRefused: 'not sent: the adapter declares that the server refuses an empty value',
  unsendable: 'not sent: the write request cannot carry an empty value',
  unverified: 'not sent: the check of how empty values are stored read a stale value',
} as const;

/** Whether the empty value is to be sent again, as a write of null. */
export const readsAsMissing = (error: string | undefined): boolean =>
  error === emptyValueErrors.readsAsMissing ||
  error === emptyValueErrors.alwaysEmpty ||
  error === emptyValueErrors.declaredMissing;

export const isDeclinedEmptyValue = (error: string | undefined): boolean =>
  Object.values<string | undefined>(emptyValueErrors).includes(error);
