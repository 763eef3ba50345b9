/** Recognizes builds whose lines cannot be measured, and names the setting that fixes each. */

import { basename } from 'node:path';
import { AT, type Entry, TAG, type Unit } from '../dwarf/units.ts';
import type { ElfFile } from '../elf/file.ts';
import { inheritedName, type OwnUnit } from './functions.ts';

const interpreter =
  /^(?:java|python[\d.]*|pypy\d*|ruby[\d.]*|perl|dotnet|beam\.smp|node|deno|bun)$/;

export const isInterpreter = (path: string): boolean => interpreter.test(basename(path));

export function compilerOf({ root }: Unit): OwnUnit['compiler'] {
  const producer = root.string(AT.producer) ?? '';
  if (producer.startsWith('Go ')) return 'go';
  if (producer.includes('rustc')) return 'rustc';
  return producer.startsWith('GNU ') ? 'gcc' : 'clang';
}

const settings = {
  go: "build it without -ldflags='-s -w' and without -trimpath",
  rust: 'build it without --release, or with opt-level = 0, debug = true and strip = false (rustc: -g, without -O)',
  c: 'compile it with -O0 -g, and do not strip it',
} as const;

export function settingFor(elf: ElfFile): string {
  if (elf.goTable !== undefined) return settings.go;
  return elf.read(elf.sections.get('.comment')).includes('rustc') ? settings.rust : settings.c;
}

/** Go keeps the boundaries of statements when it optimizes. */
function isOptimized(own: OwnUnit): boolean {
  const { unit, compiler } = own;
  const hasEntry = (test: (entry: Entry) => boolean): boolean => unit.entries().values().some(test);
  switch (compiler) {
    case 'go':
      return false;
    case 'gcc':
      return (
        (unit.root
          .string(AT.producer)
          ?.match(/ -O\w*/g)
          ?.at(-1) ?? ' -O0') !== ' -O0'
      );
    case 'clang':
      // It describes call sites only in optimized code.
      return hasEntry(
        (one) => (one.number(AT.call_all_calls) ?? one.number(AT.GNU_all_call_sites)) === 1,
      );
    case 'rustc':
      // It records no options. Only its optimizer inlines destructors into the user's functions.
      return hasEntry(
        (one) =>
          one.tag === TAG.inlined_subroutine &&
          own.files[one.number(AT.call_file) ?? -1] !== undefined &&
          /^drop_(?:in_place|glue)\b/.test(inheritedName(one)),
      );
  }
}

/** Completes a sentence about the unit; undefined if it can be measured. */
export function obstacleIn(own: OwnUnit): string | undefined {
  const { root } = own.unit;
  if ((root.number(AT.dwo_name) ?? root.number(AT.GNU_dwo_name)) !== undefined) {
    return 'has split debug information: build it without -gsplit-dwarf or split-debuginfo';
  }
  if (!isOptimized(own)) return undefined;
  const setting = own.compiler === 'rustc' ? settings.rust : settings.c;
  return `is optimized, so its lines would be wrong: ${setting}`;
}

export const inaccuracyOf = ({ unit, compiler }: OwnUnit): string | undefined =>
  compiler === 'go' && !unit.root.string(AT.producer)?.includes(' -N')
    ? "is an optimized Go package, so a few lines may be wrong: -gcflags='all=-N -l' avoids that"
    : undefined;

const optimizations = {
  go: "build it without -gcflags='-N -l'",
  rustc: 'set opt-level = 1 under [profile.dev] in Cargo.toml',
  gcc: 'compile it with -O2',
  clang: 'compile it with -O2',
} as const;

/** The setting that optimizes these units; undefined if one of them is optimized. */
export function missingOptimization(units: readonly OwnUnit[]): string | undefined {
  if (units.some((own) => isOptimized(own) || inaccuracyOf(own) !== undefined)) return undefined;
  return units[0] && optimizations[units[0].compiler];
}
