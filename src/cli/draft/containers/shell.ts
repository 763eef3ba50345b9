/** The part of the shell's language that Compose files, Dockerfiles and start scripts use. */

import { basename } from 'node:path';
import { wordsOf } from '../../../adapter/template.ts';

export type Variables = Readonly<Record<string, string>>;

const variable = /\$(?:\$|(\w+)|\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\})/g;

/** `$$` is a dollar sign. A variable without a value or a default is empty. */
export const expanded = (text: string, variables: Variables): string =>
  text.replace(variable, (all, bare, braced, colon, operator, other) => {
    if (all === '$$') return '$';
    const name: string = bare ?? braced;
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    const isSet = value !== undefined && !(colon && value === '');
    if (operator === '+') return isSet ? expanded(other, variables) : '';
    if (operator === '-' && !isSet) return expanded(other, variables);
    return value ?? '';
  });

/** Without comments and blank lines, and with continued lines joined. */
export const logicalLines = (text: string): string[] =>
  text
    .replace(/^[ \t]*#.*\n?/gm, '')
    .replace(/\\[ \t]*\n/g, ' ')
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);

/** Empty if a quote is not closed. */
export function shellWords(line: string): readonly string[] {
  try {
    return wordsOf(line);
  } catch {
    return [];
  }
}

export function assignmentOf(word: string): readonly [string, string] | undefined {
  const [, name, value = ''] = /^([A-Za-z_][\w.-]*)=(.*)$/s.exec(word) ?? [];
  return name === undefined ? undefined : [name, value];
}

export const assignments = (words: readonly string[]): Variables =>
  Object.fromEntries(words.map(assignmentOf).filter((one) => one !== undefined));

/** The commands of a script, without redirections. Conditions are not evaluated. */
export const commandsIn = (script: string): string[] =>
  logicalLines(script)
    .flatMap((line) => line.match(/(?:'[^']*'|"[^"]*"|[<>]&|[^;&|])+/g) ?? [])
    .map((one) => one.replace(/^\s*(?:do|then|else)\s|\s\d?>>?\s*\S+/g, '').trim())
    .filter(Boolean);

export interface Launch {
  readonly words: readonly string[];
  readonly env: Variables;
}

const isBookkeeping =
  /^(?:echo|printf|sleep|wait|set|cd|mkdir|rm|chmod|chown|tail|tee|trap|exit|if|elif|then|else|fi|for|while|until|do|done|case|esac|[[\]{}()])(?![\w.-])/;

/** The last program that the script starts. */
function launchIn(script: string, { words: args, env }: Launch): Launch {
  const variables: Record<string, string> = { ...env };
  for (const [i, arg] of args.entries()) variables[i + 1] = arg;
  let [last, exported] = [{ words: [], env } as Launch, env];
  for (const command of commandsIn(script).filter((one) => !isBookkeeping.test(one))) {
    const words = shellWords(expanded(command, variables)).flatMap((word) =>
      /^\$\{?[@*]\}?$/.test(word) ? args : word,
    );
    const isExport = words[0] === 'export';
    if (isExport) exported = { ...exported, ...assignments(words) };
    if (isExport || words.every(assignmentOf)) Object.assign(variables, assignments(words));
    else last = { words, env: exported };
  }
  return last;
}

const wrapper = /^(?:exec|env|nohup|tini|dumb-init|--|npx)$/;
const shell = /^(?:ba|a|da)?sh$/;
/** Scripts may start each other without end. */
const maxDepth = 12;

/** The program behind shells, init processes and start scripts, whose text `scriptAt` returns. */
export function unwrapped(
  launch: Launch,
  scriptAt: (path: string) => string | undefined,
  depth = 0,
): Launch {
  const { words, env } = launch;
  const [first = '', ...rest] = words;
  const next = (inner: Launch): Launch => unwrapped(inner, scriptAt, depth + 1);
  if (depth > maxDepth) return launch;
  if (assignmentOf(first)) return next({ words: rest, env: { ...env, ...assignments([first]) } });
  if (wrapper.test(basename(first))) return next({ words: rest, env });
  if (shell.test(basename(first))) {
    const at = rest.findIndex((word) => !word.startsWith('-'));
    const isInline = rest.slice(0, at).some((flag) => flag.endsWith('c'));
    const script = isInline ? rest[at] : scriptAt(rest[at] ?? '');
    const args = rest.slice(at + (isInline ? 2 : 1));
    return script === undefined ? launch : next(launchIn(script, { words: args, env }));
  }
  const script = scriptAt(first);
  const isScript = script !== undefined && (first.endsWith('.sh') || /^#!.*sh\b/.test(script));
  return isScript ? next(launchIn(script, { words: rest, env })) : launch;
}
