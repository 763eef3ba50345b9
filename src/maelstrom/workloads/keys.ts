/** Keys are numbers in Maelstrom, and `k7` or `d7` in workloads of all systems. */

export const numberOf = (key: unknown): number => Number(String(key).replace(/^[kd]/, ''));

export const keyOf = (number: unknown): unknown =>
  typeof number === 'number' ? `k${number}` : number;
