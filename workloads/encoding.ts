/** Gives a workload the padded or the odd values that its test asks for. */

import { withOddValues } from './odd-values.ts';
import { withValueSize } from './value-size.ts';
import type { Workload } from './workload.ts';

export interface Encoding {
  readonly workloadOptions: Readonly<Record<string, unknown>>;
  readonly oddValues?: boolean | undefined;
}

/** Padding takes precedence. Odd values need a workload of key-value calls. */
export function withEncoding(
  workload: Workload<unknown>,
  { workloadOptions: { valueSize, paddedShare }, oddValues }: Encoding,
): Workload<unknown> {
  if (typeof valueSize === 'number')
    return withValueSize(workload, valueSize, paddedShare as number | undefined);
  return oddValues === true ? withOddValues(workload as Workload) : workload;
}
