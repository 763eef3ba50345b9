/** Maps the addresses of one executable to the lines and functions of the user's source. */

import { normalize } from 'node:path';
import { ascending } from '#packages/core/source-coverage';
import { type LineTable, lineTableOf, statementsOf } from '../dwarf/line-table.ts';
import { sectionsOf } from '../dwarf/sections.ts';
import { AT, type Unit, unitsOf } from '../dwarf/units.ts';
import type { ElfFile } from '../elf/file.ts';
import { compilerOf, inaccuracyOf, missingOptimization, obstacleIn } from './build-settings.ts';
import { compiledFunctions, goFunctionsIn, type OwnUnit } from './functions.ts';
import { isLibraryPath, type Point, SourceFile } from './source-files.ts';

const SHF_EXECINSTR = 4;

type UnitWithLines = OwnUnit & { readonly table: LineTable };

function ownUnits(units: readonly Unit[], cwd: string): UnitWithLines[] {
  const tables = units.flatMap((unit) => {
    const offset = unit.root.number(AT.stmt_list);
    const isLibrary = isLibraryPath(`${unit.root.string(AT.comp_dir)}/`);
    return offset === undefined || isLibrary ? [] : { unit, table: lineTableOf(unit, offset) };
  });
  const inGoRoot = 'runtime/proc.go';
  const goRoot = tables
    .flatMap(({ table }) => table.files)
    .find((path) => path.endsWith(`/src/${inGoRoot}`))
    ?.slice(0, -inGoRoot.length);
  const opened = new Map<string, SourceFile | undefined>();
  const open = (given: string): SourceFile | undefined => {
    if (goRoot !== undefined && given.startsWith(goRoot)) return undefined;
    const path = normalize(given);
    if (!opened.has(path)) opened.set(path, SourceFile.open(path, cwd));
    return opened.get(path);
  };
  return tables
    .map(({ unit, table }) => ({
      unit,
      table,
      compiler: compilerOf(unit),
      files: table.files.map(open),
    }))
    .filter(({ files }) => files.some(Boolean));
}

/**
 * The units of a Rust crate are called `src/lib.rs/@/ID`, and share their settings. The skeleton of
 * a split unit has no name.
 */
const rootFileOf = ({ unit, files }: OwnUnit): string =>
  (unit.root.string(AT.name) ?? files.find(Boolean)?.path ?? '').replace(/\/@\/.*/, '');

/** Undefined unless readable debug information shows that the user's code is not optimized. */
export function optimizationFor(elf: ElfFile, cwd: string): string | undefined {
  try {
    return missingOptimization(ownUnits(unitsOf(sectionsOf(elf)), cwd));
  } catch {
    return undefined;
  }
}

export class ProgramMap {
  readonly files = new Set<SourceFile>();
  /** The parts of the user's source that are measured inexactly or not at all, by the reason. */
  readonly caveats = new Map<string, string[]>();
  readonly #points = new Map<number, Point[]>();
  readonly #isCode: (address: number) => boolean;
  #pending: readonly number[];

  /** Throws if the debug information is malformed. */
  constructor(elf: ElfFile, cwd: string) {
    const code = [...elf.sections.values()].filter(({ flags }) => flags & SHF_EXECINSTR);
    this.#isCode = (at) => code.some(({ address, size }) => at >= address && at < address + size);
    for (const [name, units] of Map.groupBy(ownUnits(unitsOf(sectionsOf(elf)), cwd), rootFileOf)) {
      const obstacle = units.values().map(obstacleIn).find(Boolean);
      if (obstacle === undefined) for (const unit of units) this.#addUnit(unit);
      const caveat = obstacle ?? units.map(inaccuracyOf).find(Boolean);
      if (caveat) this.caveats.set(caveat, [...(this.caveats.get(caveat) ?? []), name]);
    }
    const goTable = elf.read(elf.goTable);
    for (const file of this.files) {
      if (!file.path.endsWith('.go')) continue;
      for (const one of goFunctionsIn(file, goTable)) file.functions.set(one.line, one);
    }
    this.#pending = ascending(this.#points.keys());
  }

  /** The addresses that could still reach something new, ascending. */
  pending(): readonly number[] {
    this.#pending = this.#pending.filter((at) =>
      this.#points.get(at)?.some((one) => !one.isReached),
    );
    return this.#pending;
  }

  reach(address: number): void {
    for (const point of this.#points.get(address) ?? []) point.isReached = true;
  }

  #addUnit(own: UnitWithLines): void {
    for (const row of statementsOf(own.table, this.#isCode)) {
      const file = own.files[row.file];
      const point = file?.pointAt(row.line);
      if (file !== undefined && point !== undefined) this.#add(file, point, row.address);
    }
    if (own.compiler === 'go') return;
    for (const { file, name, line, address } of compiledFunctions(own)) {
      const known = file.functions.get(line) ?? { name, line, points: [{ isReached: false }] };
      file.functions.set(line, known);
      for (const point of known.points) this.#add(file, point, address);
    }
  }

  #add(file: SourceFile, point: Point, address: number | undefined): void {
    this.files.add(file);
    if (address === undefined || !this.#isCode(address)) return;
    this.#points.set(address, [...(this.#points.get(address) ?? []), point]);
  }
}
