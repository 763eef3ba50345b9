/** The compilation units of `.debug_info` and their entries (DIEs), in DWARF 3 to 5. */

import { stringAt } from '../elf/file.ts';
import { FORM, readForm } from './forms.ts';
import { Reader } from './reader.ts';
import type { Sections } from './sections.ts';

// biome-ignore format: a table
export const TAG = {
  class_type: 0x02, structure_type: 0x13, union_type: 0x17, inlined_subroutine: 0x1d,
  subprogram: 0x2e, namespace: 0x39,
} as const;

// biome-ignore format: a table
export const AT = {
  name: 0x03, stmt_list: 0x10, low_pc: 0x11, comp_dir: 0x1b, producer: 0x25, abstract_origin: 0x31,
  artificial: 0x34, decl_file: 0x3a, decl_line: 0x3b, specification: 0x47, linkage_name: 0x6e,
  call_file: 0x58, str_offsets_base: 0x72, addr_base: 0x73, dwo_name: 0x76, call_all_calls: 0x7a,
  GNU_all_call_sites: 0x2117, GNU_dwo_name: 0x2130,
} as const;

const UT = { compile: 1, skeleton: 4 } as const;
const [addressBytes, dwoIdBytes] = [8, 8];

interface Abbreviation {
  readonly tag: number;
  readonly hasChildren: boolean;
  readonly attributes: number[];
  readonly forms: number[];
  /** The values of `implicit_const`. */
  readonly constants: (number | undefined)[];
}

function readAbbreviation(reader: Reader): Abbreviation {
  const [tag, hasChildren] = [reader.uleb128(), reader.byte() !== 0];
  const found: Abbreviation = { tag, hasChildren, attributes: [], forms: [], constants: [] };
  for (;;) {
    const attribute = reader.uleb128();
    const form = reader.uleb128();
    if (attribute === 0) return found;
    found.attributes.push(attribute);
    found.forms.push(form);
    found.constants.push(form === FORM.implicit_const ? reader.sleb128() : undefined);
  }
}

export class Entry {
  readonly unit: Unit;
  readonly parent: Entry | undefined;
  readonly tag: number;
  readonly #abbreviation: Abbreviation;
  readonly #values: readonly number[];

  constructor(unit: Unit, reader: Reader, abbreviation: Abbreviation, parent?: Entry) {
    const { tag, forms, constants } = abbreviation;
    this.unit = unit;
    this.parent = parent;
    this.tag = tag;
    this.#abbreviation = abbreviation;
    this.#values = forms.map((form, i) => constants[i] ?? readForm(reader, form));
  }

  number(attribute: number): number | undefined {
    const index = this.#abbreviation.attributes.indexOf(attribute);
    return index < 0 ? undefined : this.#values[index];
  }

  string(attribute: number): string | undefined {
    const value = this.number(attribute);
    return value === undefined
      ? undefined
      : this.unit.string(this.#formOf(attribute), value, 'info');
  }

  address(attribute: number): number | undefined {
    const value = this.number(attribute);
    if (value === undefined || this.#formOf(attribute) === FORM.addr) return value;
    const at = (this.unit.root.number(AT.addr_base) ?? 0) + addressBytes * value;
    return new Reader(this.unit.sections('addr'), at).fixed(addressBytes);
  }

  /** This entry, and then those that it inherits attributes from. The last is its declaration. */
  lineage(): readonly Entry[] {
    const abstract = this.#follow(AT.abstract_origin);
    const declaration = (abstract ?? this).#follow(AT.specification);
    return [this, abstract, declaration].filter((entry) => entry !== undefined);
  }

  #follow(attribute: number): Entry | undefined {
    const value = this.number(attribute);
    if (value === undefined) return undefined;
    const { unit } = this;
    if (this.#formOf(attribute) !== FORM.ref_addr) return unit.entries().get(unit.start + value);
    return unit.all
      .findLast(({ start }) => start <= value)
      ?.entries()
      .get(value);
  }

  #formOf(attribute: number): number {
    return this.#abbreviation.forms[this.#abbreviation.attributes.indexOf(attribute)] as number;
  }
}

const keptTags: ReadonlySet<number> = new Set(Object.values(TAG));

interface Header {
  readonly start: number;
  readonly end: number;
  readonly abbreviationsAt: number;
}

export class Unit {
  readonly sections: Sections;
  /** The units of its file. */
  readonly all: readonly Unit[];
  readonly start: number;
  readonly root: Entry;
  readonly #end: number;
  readonly #reader: Reader;
  readonly #table: Reader;
  readonly #abbreviations: Abbreviation[] = [];
  readonly #entries = new Map<number, Entry>();

  constructor(sections: Sections, all: readonly Unit[], reader: Reader, header: Header) {
    this.sections = sections;
    this.all = all;
    this.start = header.start;
    this.#end = header.end;
    this.#reader = reader;
    this.#table = new Reader(sections('abbrev'), header.abbreviationsAt);
    this.root = new Entry(this, reader, this.#abbreviation(reader.uleb128()));
  }

  /** Those with a tag of `TAG`, by their offset. They are read on the first call. */
  entries(): ReadonlyMap<number, Entry> {
    const reader = this.#reader;
    const parents: (Entry | undefined)[] = [];
    while (reader.at < this.#end) {
      const { at } = reader;
      const code = reader.uleb128();
      if (code === 0) {
        parents.pop();
        continue;
      }
      const abbreviation = this.#abbreviation(code);
      const entry = new Entry(this, reader, abbreviation, parents.at(-1));
      const isKept = keptTags.has(entry.tag);
      if (isKept) this.#entries.set(at, entry);
      if (abbreviation.hasChildren) parents.push(isKept ? entry : entry.parent);
    }
    return this.#entries;
  }

  /** Resolves a value that `readForm` has read from a section. */
  string(form: number, value: number, section: 'info' | 'line'): string {
    const { sections } = this;
    if (form === FORM.string) return stringAt(sections(section), value);
    if (form === FORM.line_strp) return stringAt(sections('line_str'), value);
    if (form === FORM.strp) return stringAt(sections('str'), value);
    const { offsetBytes } = this.#reader;
    const at = (this.root.number(AT.str_offsets_base) ?? 0) + offsetBytes * value;
    return stringAt(sections('str'), new Reader(sections('str_offsets'), at).fixed(offsetBytes));
  }

  /** Most units belong to libraries, and need only their first. */
  #abbreviation(code: number): Abbreviation {
    while (this.#abbreviations[code] === undefined) {
      const next = this.#table.uleb128();
      if (next === 0) throw new RangeError(`it lacks the abbreviation ${code}`);
      this.#abbreviations[next] = readAbbreviation(this.#table);
    }
    return this.#abbreviations[code];
  }
}

export function unitsOf(sections: Sections): readonly Unit[] {
  const units: Unit[] = [];
  for (let start = 0; start < sections('info').length;) {
    const reader = new Reader(sections('info'), start);
    const end = reader.initialLength();
    const version = reader.fixed(2);
    if (version > 5) throw new RangeError(`it has DWARF version ${version}`);
    const type = version === 5 ? reader.byte() : UT.compile;
    // The size of an address precedes the offset in version 5, and follows it in the others.
    if (version === 5) reader.byte();
    const abbreviationsAt = reader.offset();
    if (version < 5) reader.byte();
    if (type === UT.skeleton) reader.skip(dwoIdBytes);
    if (type === UT.compile || type === UT.skeleton) {
      units.push(new Unit(sections, units, reader, { start, end, abbreviationsAt }));
    }
    start = end;
  }
  return units;
}
