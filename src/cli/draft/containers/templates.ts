/**
 * Turns the values of several nodes into one template. Each result reproduces every node's value
 * exactly; undefined means that no template does.
 */

import type { NodeList } from '../../../adapter/yaml/schema.ts';

/** One text for each node. */
export type Column = readonly string[];

const isConstant = (column: Column): boolean => column.every((one) => one === column[0]);

/** The lengths of the common prefixes of the texts, up to a letter or digit. */
function commonPunctuation(column: Column): readonly number[] {
  const [first = ''] = column;
  const lengths = [0];
  for (let at = 0; at < first.length && column.every((one) => one[at] === first[at]); at += 1)
    if (/\W/.test(first[at] ?? '')) lengths.push(at + 1);
  return lengths;
}

const reversed = (text: string): string => text.split('').reverse().join('');

export class Templates {
  /** The adapter's `lists` and `peers`, as far as the templates need them. */
  readonly lists: Record<string, NodeList> = {};
  peers: readonly string[] | undefined;
  readonly #placeholders: readonly (readonly [string, Column])[];

  /** Earlier placeholders are preferred. */
  constructor(placeholders: Readonly<Record<string, Column>>) {
    this.#placeholders = Object.entries(placeholders).filter(([, one]) => !isConstant(one));
  }

  /** Line by line, for files. */
  text(column: Column): string | undefined {
    const lines = column.map((one) => one.split('\n'));
    if (!isConstant(lines.map(({ length }) => String(length)))) return undefined;
    const all = (lines[0] ?? []).map((_, at) => this.#value(lines.map((one) => one[at] ?? '')));
    return all.includes(undefined) ? undefined : all.join('\n');
  }

  words(commands: readonly Column[]): readonly string[] | undefined {
    if (!isConstant(commands.map(({ length }) => String(length)))) return undefined;
    const result: string[] = [];
    for (let at = 0; at < (commands[0]?.length ?? 0); at += 1) {
      const word = this.text(commands.map((one) => one[at] ?? ''));
      const run = word === undefined ? this.#peersAt(commands, at) : undefined;
      if (word !== undefined) result.push(word);
      else if (run === undefined) return undefined;
      else {
        result.splice(result.length - (at - run.start), Infinity, '{peers}');
        at = run.end - 1;
      }
    }
    return result;
  }

  #value(column: Column): string | undefined {
    return this.#own(column) ?? this.#list(column);
  }

  /** A text with each node's own placeholders. */
  #own(column: Column): string | undefined {
    let [rest, result] = [column, ''];
    while (!isConstant(rest)) {
      const texts = rest;
      const [name, found] =
        this.#placeholders.find(([, one]) =>
          texts.every((text, i) => text.startsWith(one[i] ?? '')),
        ) ?? [];
      const heads = found ?? rest.map((text) => text.slice(0, 1));
      if (name === undefined && !isConstant(heads)) return undefined;
      result += name === undefined ? heads[0] : `{${name}}`;
      rest = rest.map((text, i) => text.slice(heads[i]?.length));
    }
    return result + (rest[0] ?? '');
  }

  /** `items` has, for each node, one text for each of the other nodes. */
  #each(items: readonly Column[]): string | undefined {
    if (items.some(({ length }) => length !== items.length - 1)) return undefined;
    const about = items.map((_, node) =>
      items.flatMap((list, i) => (i === node ? [] : (list[node < i ? node : node - 1] ?? ''))),
    );
    return about.every(isConstant) ? this.#own(about.map(([text = '']) => text)) : undefined;
  }

  /** A list of the other nodes, perhaps after a flag or in brackets. */
  #list(column: Column): string | undefined {
    const [first = ''] = column;
    for (const start of commonPunctuation(column))
      for (const end of commonPunctuation(column.map(reversed)))
        for (const join of [', ', ',', ';', ' ']) {
          const each = this.#each(
            column.map((one) => one.slice(start, one.length - end).split(join)),
          );
          if (each === undefined) continue;
          const count = Object.keys(this.lists).length;
          const name = count === 0 ? 'others' : `others${count + 1}`;
          this.lists[name] = { each, of: 'others', ...(join !== ',' && { join }) };
          return `${first.slice(0, start)}{${name}}${first.slice(first.length - end)}`;
        }
    return undefined;
  }

  /** One or two words for each of the other nodes, of which the first may be a flag. */
  #peersAt(commands: readonly Column[], at: number): { start: number; end: number } | undefined {
    for (const [start, width] of [
      [at, 1],
      [at - 1, 2],
      [at, 2],
    ] as const) {
      const end = start + width * (commands.length - 1);
      const runs = commands.map((one) => one.slice(Math.max(start, 0), end));
      const words = Array.from({ length: width }, (_, k) =>
        this.#each(runs.map((run) => run.filter((__, i) => i % width === k))),
      );
      if (start < 0 || this.peers || words.includes(undefined)) continue;
      this.peers = words as string[];
      return { start, end };
    }
    return undefined;
  }
}
