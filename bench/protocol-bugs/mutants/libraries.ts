/** The mutated libraries, and the servers that use each. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from '../build.ts';
import type { Server } from '../plant.ts';
import { buildGo } from './build-go.ts';
import { buildRust } from './build-rust.ts';
import type { Site } from './sites.ts';
import { steppedGo, steppedRust } from './stepped.ts';

export interface Library {
  readonly name: string;
  /** Schedules alternate between them. */
  readonly servers: readonly Server[];
  /** Its own files and those of its server's storage. */
  readonly files: RegExp;
  /** Returns a folder with the program, by default `server`, its adapters and `sites.json`. */
  build(cache: string, program?: Program): string;
  stepped(): Program;
}

const rust = { build: buildRust, stepped: steppedRust };
const libraries: readonly Library[] = [
  { name: 'raft', servers: ['raft', 'operations'], files: /raft|wal/, ...rust },
  { name: 'paxos', servers: ['paxos'], files: /paxos/, ...rust },
  { name: 'etcd', servers: ['etcd'], files: /etcd/, build: buildGo, stepped: steppedGo },
];

export const sitesIn = (folder: string): Site[] =>
  JSON.parse(readFileSync(join(folder, 'sites.json'), 'utf8')) as Site[];

/** An unknown name would select no mutant, and so look like a missed bug. */
export function requireSite(folder: string, name: string): void {
  if (sitesIn(folder).some((site) => site.name === name)) return;
  throw new Error(`the source of ${name} has changed: repeat protocol-bugs --screen`);
}

export const libraryOf = (server: Server): Library =>
  libraries.find(({ servers }) => servers.includes(server)) as Library;
