/** Prints the state of a SQLite database as JSON. Then it commits forever, and prints the number of each committed transaction. */

import { writeSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';

const [file, journal, synchronous] = process.argv.slice(2);
const db = new DatabaseSync(file);
db.exec(`pragma synchronous = ${synchronous}; pragma journal_mode = ${journal}; pragma wal_autocheckpoint = 20;
  create table if not exists slots (slot integer primary key, version, padding)`);
const { integrity_check: integrity } = db.prepare('pragma integrity_check').get();
const versions = db
  .prepare('select distinct version from slots')
  .all()
  .map(({ version }) => version);
writeSync(1, `${JSON.stringify({ integrity, versions })}\n`);

for (let version = (versions[0] ?? 0) + 1; ; version += 1) {
  const rows = [1, 2, 3].map(
    (slot) => `(${slot}, ${version}, randomblob(${1000 * (1 + (version % 7))}))`,
  );
  db.exec(`replace into slots values ${rows.join(', ')}`);
  writeSync(1, `${version}\n`);
}
