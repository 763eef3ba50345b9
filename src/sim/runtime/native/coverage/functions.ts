/** The functions of the user's source, with the names that it gives them. */

import { demangle } from '../diagnostics/symbols.ts';
import { AT, type Entry, TAG, type Unit } from '../dwarf/units.ts';
import type { SourceFile, SourceFunction } from './source-files.ts';

/** A compilation unit with some of the user's code. */
export interface OwnUnit {
  readonly unit: Unit;
  readonly compiler: 'go' | 'rustc' | 'gcc' | 'clang';
  /** By file index; undefined for a file that is not the user's. */
  readonly files: readonly (SourceFile | undefined)[];
}

const having = (entry: Entry, attribute: number): Entry | undefined =>
  entry.lineage().find((one) => one.number(attribute) !== undefined);

export const inheritedName = (entry: Entry): string =>
  having(entry, AT.name)?.string(AT.name) ?? '';

function fileOf(entry: Entry, { unit, files }: OwnUnit): SourceFile | undefined {
  const declared = having(entry, AT.decl_file);
  return declared?.unit === unit ? files[declared.number(AT.decl_file) ?? 0] : undefined;
}

const withoutTypeArguments = (name: string): string =>
  name.startsWith('operator') ? name : name.replace(/<.*/, '');

/** Undefined for a closure, whose lines belong to its function, and for what the compiler adds. */
function nameOf(entry: Entry, { compiler }: OwnUnit): string | undefined {
  const name = inheritedName(entry);
  if (/^(?:$|\{|__)/.test(name) || having(entry, AT.artificial)) return undefined;
  const path = [name];
  for (let scope = entry.lineage().at(-1)?.parent; scope; scope = scope.parent) {
    const scopeName = scope.string(AT.name);
    if (scopeName !== undefined) path.unshift(scopeName);
    else if (name.startsWith('operator()') && scope.tag !== TAG.namespace) return undefined;
  }
  // The scope of a trait's method is `{impl#3}`. Only its symbol names the type.
  const symbol = having(entry, AT.linkage_name)?.string(AT.linkage_name);
  if (compiler === 'rustc' && symbol !== undefined && /^_[RZ]/.test(symbol)) {
    return demangle(symbol).replace(
      /^<(.*?) as .*>(?=::\w+$)|^.*<impl (?:.* for )?(.*)>(?=::\w+$)/,
      '$1$2',
    );
  }
  return path
    .filter((part) => !part.startsWith('{'))
    .map(withoutTypeArguments)
    .join('::');
}

/** A function that a macro such as `async_trait` has rewritten is declared at the attribute. */
function lineOf(entry: Entry, { text }: SourceFile): number {
  const line = having(entry, AT.decl_line)?.number(AT.decl_line) ?? 0;
  if (!text[line - 1]?.trimStart().startsWith('#[')) return line;
  const name = withoutTypeArguments(inheritedName(entry));
  return 1 + text.findIndex((one, i) => i >= line - 1 && /\bfn (\w+)/.exec(one)?.[1] === name);
}

/** Each compiled instance of a function of Rust, C or C++. */
export function* compiledFunctions(own: OwnUnit) {
  for (const entry of own.unit.entries().values()) {
    const address = entry.tag === TAG.subprogram ? entry.address(AT.low_pc) : undefined;
    const file = address === undefined ? undefined : fileOf(entry, own);
    if (address === undefined || file === undefined) continue;
    const line = lineOf(entry, file);
    const name = file.hasStatement(line) ? nameOf(entry, own) : undefined;
    if (name !== undefined) yield { file, name, line, address };
  }
}

/**
 * Go inlines by default, so its functions are taken from the source. One without lines was either
 * discarded by the linker, or inlined to nothing; then its name is still in the function table.
 */
export function goFunctionsIn(file: SourceFile, table: Buffer): SourceFunction[] {
  const [, scope] = /^package (\w+)/m.exec(file.text.join('\n')) ?? [];
  const functions: SourceFunction[] = [];
  let current: SourceFunction | undefined;
  for (const [index, text] of file.text.entries()) {
    const [, type, name] = /^func (?:\((?:\w+ )?\*?(\w+)[^)]*\) ?)?([\p{L}\w]+)/u.exec(text) ?? [];
    if (name !== undefined) {
      current = {
        name: [scope, type, name].filter(Boolean).join('.'),
        line: index + 1,
        points: [],
      };
      functions.push(current);
    } else if (/^(?:var|type|const)\b/.test(text)) current = undefined;
    const point = file.lines.get(index + 1);
    if (point !== undefined) current?.points.push(point);
  }
  const isDiscarded = ({ name, line }: SourceFunction): boolean => {
    const last = name.slice(name.lastIndexOf('.'));
    // The shortest functions can be inlined without a trace.
    const isLong = !file.text
      .slice(line - 1, line + 2)
      .some((text) => /^\}|^func .*\}$/.test(text));
    return isLong && !table.includes(`${last}\0`) && !table.includes(`${last}[`);
  };
  return functions.filter((one) => one.points.length > 0 || isDiscarded(one));
}
