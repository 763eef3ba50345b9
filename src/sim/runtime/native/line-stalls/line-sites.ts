/**
 * The source lines of an executable at which threads can be delayed. Each has a site from 0 to 1.
 * Its quarter is its class, and the rest is a hash of its function's name and its rank there, so
 * that an edit of another function does not move it.
 *
 *     next to synchronization: in the program, in libraries; elsewhere: the same two
 *
 * The first two classes are small, and have every window between two critical sections.
 */

import { basename } from 'node:path';
import { getOrCreate } from '#packages/core/maps';
import { mix, mixName, unit } from '../../../mix.ts';
import { lineClasses, type StallSites } from '../../../options.ts';
import { heartbeat } from '../../kernel/turns.ts';
import { elfFunctions, type FunctionSymbol } from '../diagnostics/symbols.ts';
import { debugFileOf } from '../dwarf/debug-link.ts';
import { type LineTable, lineTableOf, statementsOf } from '../dwarf/line-table.ts';
import { sectionsOf } from '../dwarf/sections.ts';
import { AT, unitsOf } from '../dwarf/units.ts';
import { type ElfFile, perFile } from '../elf/file.ts';
import { type Role, rolesAmong } from './file-roles.ts';
import { synchronizationIn } from './synchronization.ts';

/** Consecutive instructions of one line, with the runtime's code that is inlined after them. */
interface Span {
  readonly address: number;
  readonly path: string;
  readonly line: number;
  readonly isLibrary: boolean;
  synchronizes: boolean;
}

const hasSites = (role: Role | undefined): boolean => role === 'program' || role === 'library';

function functionAt(sorted: readonly FunctionSymbol[], at: number): FunctionSymbol | undefined {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as FunctionSymbol).address <= at) low = middle + 1;
    else high = middle;
  }
  const found = sorted[low - 1];
  return found && at < found.address + found.size ? found : undefined;
}

function spansOf(table: LineTable, roles: readonly Role[], functions: readonly FunctionSymbol[]) {
  const byFunction = new Map<FunctionSymbol, Span[]>();
  const isCode = (at: number): boolean => functionAt(functions, at) !== undefined;
  for (const { address = 0, file, line } of statementsOf(table, isCode)) {
    const [role, path = ''] = [roles[file], table.files[file]];
    const owner = role === 'excluded' ? undefined : functionAt(functions, address);
    if (owner === undefined) continue;
    const spans = getOrCreate(byFunction, owner, () => []);
    const last = spans.at(-1);
    if (last && role === 'synchronization') last.synchronizes = true;
    if (!hasSites(role) || (last?.line === line && last.path === path)) continue;
    const synchronizes = last?.address === address && spans.pop()?.synchronizes === true;
    spans.push({ address, path, line, isLibrary: role === 'library', synchronizes });
  }
  return byFunction;
}

export class LineSites {
  /** Columns, because a large server has a million spans. */
  readonly #spans = { addresses: [] as number[], paths: [] as string[], lines: [] as number[] };
  readonly #classes = Array.from({ length: lineClasses }, () => ({
    addresses: [] as number[],
    hashes: [] as number[],
  }));

  /** Throws if the debug information is malformed. */
  constructor(elf: ElfFile) {
    const tables = unitsOf(sectionsOf(elf)).flatMap((one) => {
      const offset = one.root.number(AT.stmt_list);
      return offset === undefined ? [] : lineTableOf(one, offset);
    });
    if (tables.length === 0) return;
    const roleOf = rolesAmong(tables.flatMap(({ files }) => files));
    const known = new Map<string, Role>([['', 'excluded']]);
    const functions = elfFunctions(debugFileOf(elf));
    const synchronizes = synchronizationIn(elf, functions);
    for (const table of tables) {
      Atomics.add(heartbeat, 0, 1);
      const roles = table.files.map((path) => getOrCreate(known, path, () => roleOf(path)));
      if (!roles.some(hasSites)) continue;
      for (const [{ name, address, size }, spans] of spansOf(table, roles, functions)) {
        for (const [i, span] of spans.entries())
          span.synchronizes ||= synchronizes(span.address, spans[i + 1]?.address ?? address + size);
        this.#addFunction(name, spans);
      }
    }
  }

  get isEmpty(): boolean {
    return this.#spans.addresses.length === 0;
  }

  /** An empty class has the lines of the most similar one, so that no test is wasted on it. */
  addressesIn({ from, to }: StallSites): number[] {
    return this.#classes.flatMap((_, index) => {
      const [low, high] = [from * lineClasses - index, to * lineClasses - index];
      if (high <= 0 || low >= 1) return [];
      const similar = this.#classes.map((_one, distance) => this.#classes[index ^ distance]);
      const { addresses = [], hashes = [] } = similar.find((one) => one?.hashes.length) ?? {};
      return addresses.filter(
        (_at, i) => (hashes[i] as number) >= low && (hashes[i] as number) < high,
      );
    });
  }

  /** As `file:line`. Undefined in the runtime. */
  placeOf(address: number, functionStart: number): string | undefined {
    const { addresses, paths, lines } = this.#spans;
    const i = addresses.findLastIndex((at) => at >= functionStart && at <= address);
    return i < 0 ? undefined : `${basename(paths[i] ?? '')}:${lines[i]}`;
  }

  #addFunction(name: string, spans: readonly Span[]): void {
    // The suffix is a hash of the whole module.
    const key = mixName(0, name.replace(/\.llvm\.\d+$/, ''));
    const seen = new Set<number>();
    for (const [rank, { address, path, line, isLibrary, synchronizes }] of spans.entries()) {
      this.#spans.addresses.push(address);
      this.#spans.paths.push(path);
      this.#spans.lines.push(line);
      const isNear = synchronizes || spans[rank - 1]?.synchronizes === true;
      if (!isNear && seen.has(line)) continue;
      seen.add(line);
      const sites = this.#classes[(isNear ? 0 : 2) + Number(isLibrary)];
      sites?.addresses.push(address);
      sites?.hashes.push(unit(mix(key, rank)));
    }
  }
}

/** Undefined without readable debug information. */
export const lineSitesOf = perFile((elf): LineSites | undefined => {
  try {
    const sites = new LineSites(elf);
    return sites.isEmpty ? undefined : sites;
  } catch {
    return undefined;
  }
});
