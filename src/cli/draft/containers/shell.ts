/** The part of the shell's language that Dockerfiles and start scripts use. */

import { basename } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { wordsOf } from '../../../adapter/template.ts';

export type Variables = Readonly<Record<string, string>>;

const variable = /\$(?:\$|(\w+)|\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\})/g;

/** Variables that double each other would soon fill the memory. */
const maxLength = 2 ** 16;

/** A variable without a value or a default is empty. Throws BadInput for a very long value. */
export const expanded = (text: string, variables: Variables): string =>
  text.replace(variable, (all, bare, braced, colon, operator, other) => {
    if (all === '$$') return all;
    const name: string = bare ?? braced;
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    if (value !== undefined && value.length > maxLength)
      throw new BadInput(
        `the variable ${name} is longer than the limit of ${maxLength} characters`,
      );
    const isSet = value !== undefined && !(colon && value === '');
    if (operator === '+') return isSet ? expanded(other, variables) : '';
    if (operator === '-' && !isSet) return expanded(other, variables);
    return value ?? '';
  });

/** Without comments and blank lines, and with continued lines joined. */
const logicalLines = (text: string): string[] =>
  text
    .replace(/^[ \t]*#.*\n?/gm, '')
    .replace(/\\[ \t]*\n/g, '')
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
  /** Whether a script that leads to it has conditions or loops, which are not evaluated. */
  readonly isConditional?: boolean | undefined;
  /** The other programs that those scripts run first, such as one that writes a configuration. */
  readonly earlier?: readonly string[] | undefined;
}

const isBookkeeping =
  /^(?:echo|printf|sleep|wait|set|cd|mkdir|rm|chmod|chown|tail|tee|trap|exit|if|elif|then|else|fi|for|while|until|do|done|case|esac|[[\]{}()])(?![\w.-])/;

const condition = /^(?:if|case|for|while|until|test|\[\[?)\s/;

/** What only a running shell can evaluate: a command, arithmetic, or an edit of a variable. */
const substitution = /\$\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)|`[^`]*`|\$\{[^}]*\}|\$\$/g;

/** Returns the substitutions that are left in an expanded text. */
export const unevaluatedIn = (text: string): readonly string[] => text.match(substitution) ?? [];

/**
 * Within a substitution, these characters stand in for its separators until the words are split.
 */
const privateUse = 0xe000;

const withWholeSubstitutions = (script: string): string =>
  script.replace(substitution, (one) =>
    one.startsWith('${')
      ? one
      : one.replace(/[ ;&|<>'"\\]/g, (char) =>
          String.fromCharCode(privateUse + char.charCodeAt(0)),
        ),
  );

const withSeparators = (text: string): string =>
  text.replace(/[\ue000-\ue07f]/g, (char) => String.fromCharCode(char.charCodeAt(0) - privateUse));

/** The last program that the script starts. */
function launchIn(given: string, outer: Launch): Launch {
  const { words: args, env, isConditional } = outer;
  const programs: string[] = [];
  const script = withWholeSubstitutions(given);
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
    else {
      last = { words, env: exported };
      programs.push(withSeparators(words.join(' ')));
    }
  }
  return {
    words: last.words.map(withSeparators),
    env: Object.fromEntries(
      Object.entries(last.env).map(([name, one]) => [name, withSeparators(one)]),
    ),
    isConditional: isConditional || commandsIn(script).some((one) => condition.test(one)),
    earlier: [...(outer.earlier ?? []), ...programs.slice(0, -1)],
  };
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
  if (assignmentOf(first))
    return next({ ...launch, words: rest, env: { ...env, ...assignments([first]) } });
  if (wrapper.test(basename(first))) return next({ ...launch, words: rest });
  if (shell.test(basename(first))) {
    const at = rest.findIndex((word) => !word.startsWith('-'));
    const isInline = rest.slice(0, at).some((flag) => flag.endsWith('c'));
    const script = isInline ? rest[at] : scriptAt(rest[at] ?? '');
    const args = rest.slice(at + (isInline ? 2 : 1));
    return script === undefined ? launch : next(launchIn(script, { ...launch, words: args }));
  }
  const script = scriptAt(first);
  const isScript = script !== undefined && (first.endsWith('.sh') || /^#!.*sh\b/.test(script));
  return isScript ? next(launchIn(script, { ...launch, words: rest })) : launch;
}
