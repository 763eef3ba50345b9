/** The next release of `chunked.ts`. Its records call their entries `log`. */

import { type IO, serve } from 'dissent/node';
import { Raft } from './chunked.ts';
import type { Stored } from './chunked-log.ts';
import type { Message } from './chunked-messages.ts';

type Record = Stored & { log?: Stored['entries'] };

/** A rollback reads these records too, so they keep the old field. */
const encoded = ({ entries, ...fields }: Stored): Record =>
  entries ? { ...fields, log: entries, entries } : fields;

function decoded({ log, entries: old, ...fields }: Record): Stored {
  const entries = log ?? old;
  return entries ? { ...fields, entries } : fields;
}

function encodeWrites(io: IO<Message, Record>): void {
  for (const method of ['write', 'writeAsync', 'replace'] as const) {
    const write = io[method].bind(io);
    io[method] = (record: Stored) => write(encoded(record));
  }
}

export default serve<Message, Record>((io, start) => {
  encodeWrites(io);
  return new Raft(io, { ...start, records: start.records.map(decoded) });
});
