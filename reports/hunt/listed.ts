/** Lists the first of many values in a sentence. The tables of the report have them all. */

import { plain, shorten } from '../kit/text.ts';

const listLengthMax = 130;

export function listed(values: readonly string[]): string {
  let length = 0;
  const shown = values
    .map((value) => shorten(plain(value), listLengthMax))
    .filter((value) => {
      length += value.length;
      return length <= listLengthMax;
    });
  const separator = shown.some((value) => value.includes(',')) ? '; ' : ', ';
  const more = values.length > shown.length ? `, and ${values.length - shown.length} more` : '';
  return shown.join(separator) + more;
}
