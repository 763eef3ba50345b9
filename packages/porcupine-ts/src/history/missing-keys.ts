/** An error that is a response about the data: the key does not exist. */

import { beforeErrorName, type Operation } from './operation.ts';
import type { ReadHistory } from './reader.ts';

/** Only names that mention the key: a bare "not found" may come from a proxy. */
const missingKey = new RegExp(
  `${beforeErrorName}(?:err.?)?(?:key.?(?:does.?)?not.?(?:exist|found)|no.?(?:such.?)?key)\\b`,
  'i',
);

const foundNoKey = ({ type, f, error = '' }: Operation): boolean =>
  type === 'fail' && (f === 'read' || f === 'get') && missingKey.test(error);

/** Reads that failed because their key does not exist become reads of nil, with a warning. */
export function withMissingKeysRead(read: ReadHistory): ReadHistory {
  const count = read.history.filter(foundNoKey).length;
  if (count === 0) return read;
  const history = read.history.map((op): Operation => {
    if (!foundNoKey(op)) return op;
    const { error: _, ...rest } = op;
    return { ...rest, type: 'ok', value: null };
  });
  const message = `${read.file}: ${count} failed ${count === 1 ? 'read says' : 'reads say'} that the key does not exist; checked as reading nil`;
  return { ...read, history, warnings: [...read.warnings, { kind: 'interpreted', message }] };
}
