/** The mutated libraries, and the servers that use each. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Server } from '../plant.ts';
import { buildGo } from './build-go.ts';
import { buildRust } from './build-rust.ts';
import type { Site } from './sites.ts';

export interface Library {
  readonly name: string;
  /** Schedules alternate between them. */
  readonly servers: readonly Server[];
  /** Its own files and those of its server's storage. */
  readonly files: RegExp;
  /** Returns a folder with `server`, its adapters and `sites.json`. */
  build(cache: string): string;
}

const libraries: readonly Library[] = [
  { name: 'raft', servers: ['raft', 'operations'], files: /raft|wal/, build: buildRust },
  { name: 'paxos', servers: ['paxos'], files: /paxos/, build: buildRust },
  { name: 'etcd', servers: ['etcd'], files: /etcd/, build: buildGo },
];

export const sitesIn = (folder: string): Site[] =>
  JSON.parse(readFileSync(join(folder, 'sites.json'), 'utf8')) as Site[];

export const libraryOf = (server: Server): Library =>
  libraries.find(({ servers }) => servers.includes(server)) as Library;
