/**
 * Tells the files of one run's clients from the files of separate runs. Merging runs can hide a
 * violation, and checking a client's file alone can invent one, so neither may be guessed.
 */

import { BadInput } from '../errors.ts';
import { show } from './source.ts';

export type Time = number | bigint;
export type Client = string | number;

export type Indices = [first: number, last: number];

/** What a file holds, as far as that tells whether it is a whole run. */
export interface FileOutline {
  readonly file: string;
  readonly clients: Set<Client>;
  first: Time;
  last: Time;
  /** The `index` of its first event and that of its last, if they have one. */
  readonly indices: Indices | undefined;
}

/** Milliseconds since 1970 are above this, and so are all finer units. */
export const minEpochTime = 1e12;

const adviceOnFiles =
  'next: pass --files separate if each file is a run of its own, or --files merged if they are the clients of one run';

/** The files were not merged, because they are separate runs or may be. */
export class SeparateRuns extends BadInput {
  readonly isCertain: boolean;

  constructor(name: string, cause: string, isCertain: boolean) {
    const what = isCertain ? 'are separate runs' : 'may be separate runs or one';
    super(`${name} ${what}: ${cause}.\n${adviceOnFiles}`);
    this.isCertain = isCertain;
  }
}

const overlapInTime = (a: FileOutline, b: FileOutline): boolean =>
  a.first <= b.last && b.first <= a.last;

/** One run gives each index to one event, and so to the first event of only one file. */
const restartsIndex = (a: FileOutline, b: FileOutline): boolean =>
  a.indices !== undefined && a.indices[0] === b.indices?.[0];

/** The parts of a rotated log continue each other's indices. */
const continuesIndex = ({ indices: a }: FileOutline, { indices: b }: FileOutline): boolean =>
  a !== undefined && b !== undefined && (a[1] < b[0] || b[1] < a[0]);

const hasSeveralClients = ({ clients }: FileOutline): boolean => clients.size > 1;

interface Evidence {
  readonly cause: string;
  readonly isCertain: boolean;
}

/** Undefined if nothing suggests that the two files are of different runs. */
function evidenceIn(a: FileOutline, b: FileOutline): Evidence | undefined {
  const both = `${a.file} and ${b.file}`;
  const shared = [...a.clients].find((client) => b.clients.has(client));
  const areWhole = hasSeveralClients(a) && hasSeveralClients(b);
  if (shared !== undefined && restartsIndex(a, b)) {
    // The threads of two client machines also count from 0, but at the same wall-clock time.
    const areConcurrent = overlapInTime(a, b) && a.first > minEpochTime;
    const cause = `${both} each have an index ${a.indices?.[0]} and a process ${show(shared)}`;
    return { cause, isCertain: areWhole && !areConcurrent };
  }
  const doubt = (cause: string): Evidence => ({ cause: `${both} ${cause}`, isCertain: false });
  if (continuesIndex(a, b)) return undefined;
  if (shared !== undefined && (hasSeveralClients(a) || hasSeveralClients(b)))
    return doubt(`each have a process ${show(shared)}, and are not of one client each`);
  if (!areWhole) return undefined;
  if (!overlapInTime(a, b)) return doubt('each have several processes, and do not overlap in time');
  return Number(a.first) === 0 && Number(b.first) === 0
    ? doubt('each have several processes, and begin at time 0')
    : undefined;
}

/** Throws SeparateRuns if any two of the files may be of different runs. */
export function refuseSeparateRuns(name: string, files: readonly FileOutline[]): void {
  const pairs = files.flatMap((a, at) => files.slice(at + 1).map((b) => evidenceIn(a, b)));
  const found = pairs.filter((one) => one !== undefined);
  const named = found.find(({ isCertain }) => !isCertain) ?? found[0];
  if (named === undefined) return;
  throw new SeparateRuns(name, named.cause, named.isCertain && found.length === pairs.length);
}
