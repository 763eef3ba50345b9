/** Short labels for the systems of a comparison, made from what distinguishes their names. */

import { shorten } from '../kit/text.ts';

const labelLengthMax = 24;

interface Name {
  readonly system: string;
  /** Each as `name=value`. */
  readonly options: readonly string[];
}

function parseName(name: string): Name {
  const [system = '', ...rest] = name.split(':');
  return { system, options: rest.length === 0 ? [] : rest.join(':').split(/,(?=\w+=)/) };
}

/** The parts of a path or a name that not all of `texts` have; all of it if there are none. */
function distinctParts(text: string, texts: readonly string[], separator: string): string {
  const own = text
    .split(separator)
    .filter((part) => !texts.every((other) => other.split(separator).includes(part)));
  return own.join(separator) || text;
}

/** The possible labels of a system, the most explicit first. */
function candidatesOf(name: string, all: readonly Name[]): string[] {
  const { system, options } = parseName(name);
  const variants = all.filter((other) => other.system === system);
  const own = options.filter((one) => !variants.every((other) => other.options.includes(one)));
  const values = own.map((option) => {
    const prefix = option.slice(0, option.indexOf('=') + 1);
    const others = variants
      .flatMap((other) => other.options)
      .flatMap((one) => (one.startsWith(prefix) ? one.slice(prefix.length) : []));
    const value = option.slice(prefix.length);
    // A boolean says nothing without its name.
    return /^(true|false)$/.test(value) ? option : distinctParts(value, others, '/');
  });
  const withSystem = (parts: readonly string[]): string =>
    parts.length === 0 ? system : `${system}:${parts.join(',')}`;
  const systems = all.map((other) => other.system);
  return [
    name,
    withSystem(own),
    withSystem(values),
    values.join(',') || distinctParts(system, systems, '-'),
  ];
}

/** Distinct labels in the order of the names. Numbers are the last resort. */
export function systemLabels(names: readonly string[]): string[] {
  const all = names.map(parseName);
  const candidates = names.map((name) => candidatesOf(name, all));
  const forms = (candidates[0] ?? []).map((_, at) => candidates.map((own) => own[at] ?? ''));
  const isUsable = (labels: readonly string[]): boolean =>
    new Set(labels).size === names.length && labels.every(({ length }) => length <= labelLengthMax);
  return (
    forms.find(isUsable) ??
    all.map(({ system }, at) => `${shorten(system, labelLengthMax - 4)} #${at + 1}`)
  );
}
