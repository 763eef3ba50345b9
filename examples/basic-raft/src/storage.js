/** What a node remembers across restarts, as a file of JSON lines that only grows. */

import * as fs from 'node:fs';
import { join } from 'node:path';

export class Storage {
  term = 0;
  votedFor = null;
  /** The entry at index 0 is a placeholder. */
  log = [{ term: 0 }];
  #file;

  constructor(dir) {
    this.#file = fs.openSync(join(dir, 'raft.jsonl'), 'a+');
    let intact = 0;
    for (const line of fs.readFileSync(this.#file, 'utf8').split('\n').slice(0, -1)) {
      try {
        this.#replay(JSON.parse(line));
      } catch {
        break;
      }
      intact += Buffer.byteLength(line) + 1;
    }
    // A crash may have torn the last write.
    fs.ftruncateSync(this.#file, intact);
    fs.fsyncSync(this.#file);
    fs.fsyncSync(fs.openSync(dir, 'r'));
  }

  saveVote(term, votedFor) {
    this.#write({ term, votedFor });
    fs.fsyncSync(this.#file);
  }

  /** Replaces the entries from this index on. */
  saveEntries(index, entries) {
    this.#write({ index, entries });
  }

  #write(record) {
    fs.writeFileSync(this.#file, `${JSON.stringify(record)}\n`);
    this.#replay(record);
  }

  #replay({ term, votedFor, index, entries }) {
    if (entries) this.log.splice(index, Infinity, ...entries);
    else Object.assign(this, { term, votedFor });
  }
}
