/** Reads the regular expressions of `events`. */

import { type AST, parseRegExpLiteral, visitRegExpAST } from '@eslint-community/regexpp';

/** Also accepts `(?P<name>…)` and leading flags such as `(?i)`. Throws SyntaxError. */
export function toRegExp(pattern: string | RegExp): RegExp {
  if (typeof pattern !== 'string')
    return new RegExp(pattern.source, pattern.flags.replace(/[gy]/g, ''));
  const [prefix = '', flags] = /^\(\?([ims]+)\)/.exec(pattern) ?? [];
  // A block scalar of YAML ends with a line break.
  const source = pattern.slice(prefix.length).replace(/\n$/, '');
  return new RegExp(
    source.replace(/\\.|\(\?P</g, (text) => (text === '(?P<' ? '(?<' : text)),
    flags,
  );
}

export const groupNames = ({ source, flags }: RegExp): string[] =>
  Object.keys(new RegExp(`|${source}`, flags).exec('')?.groups ?? {});

/** Every test of a hunt reads its patterns again. */
const parsed = new Map<string, AST.Pattern>();

export function parseRegExp(pattern: RegExp): AST.Pattern {
  const tree = parsed.get(String(pattern)) ?? parseRegExpLiteral(pattern).pattern;
  parsed.set(String(pattern), tree);
  return tree;
}

/** The first construct of another dialect, which JavaScript would read as plain text. */
export function foreignSyntax(pattern: RegExp): string | undefined {
  if (/[uv]/.test(pattern.flags)) return undefined;
  const texts: string[] = [];
  visitRegExpAST(parseRegExp(pattern), {
    onCharacterClassEnter: ({ raw }) => texts.push(raw),
    onCharacterEnter({ raw, parent }) {
      if (!parent.type.startsWith('CharacterClass')) texts.push(raw);
    },
  });
  return texts.find((text) => /^\\[AzZQhpP]|^\[.*\[:\w+:\]$/.test(text));
}

/** The longest text that every match contains; possibly empty. */
export function requiredText(pattern: RegExp): string {
  const [only, other] = parseRegExp(pattern).alternatives;
  if (only === undefined || other !== undefined || pattern.ignoreCase) return '';
  return only.elements
    .map(({ raw }) => (/^[\w :=,"-]$/.test(raw) ? raw : '\n'))
    .join('')
    .split('\n')
    .reduce((longest, text) => (text.length > longest.length ? text : longest));
}
