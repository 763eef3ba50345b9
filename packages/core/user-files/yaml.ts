/** Parses YAML that users write, with line numbers in errors and limits on nesting and aliases. */

import {
  type Document,
  isMap,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  Parser,
  parseDocument,
  visit,
} from 'yaml';
import { BadInput } from '../errors.ts';
import { exactInteger } from '../large-integers.ts';
import { maxNesting } from './json.ts';
import { lineAt, readUserText } from './text.ts';

/** How often aliases may be expanded: a few lines of nested aliases can stand for gigabytes. */
export const maxAliasExpansions = 10_000;

export interface UserYaml {
  /** With aliases and merge keys resolved. */
  readonly value: unknown;
  readonly document: Document;
  readonly lines: LineCounter;
}

const tooDeep = `it is nested deeper than the limit of ${maxNesting} levels`;

/** Checked token by token, because building a document recurses. */
function checkNesting(text: string, file: string): void {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > maxNesting + 2) {
      throw new BadInput(`${file}:${lineAt(text, parser.offset)}: ${tooDeep}.`);
    }
  }
}

/** Aliases can nest deeper than the text does, or without end. */
function isTooDeep(value: unknown): boolean {
  let level = new Set([value]);
  for (let depth = 0; level.size > 0; depth += 1) {
    if (depth > maxNesting) return true;
    level = new Set(
      [...level].flatMap((one) => (typeof one === 'object' ? Object.values(one ?? {}) : [])),
    );
  }
  return false;
}

function resolved(document: Document, file: string): unknown {
  try {
    return document.toJS({ maxAliasCount: maxAliasExpansions });
  } catch (error) {
    const { message } = error as Error;
    const why = message.startsWith('Excessive alias count')
      ? `its aliases expand more often than the limit of ${maxAliasExpansions} times`
      : message;
    throw new BadInput(`${file}: ${why}.`, { cause: error });
  }
}

/** The parser's own check takes quadratic time. */
function checkUniqueKeys(document: Document, lines: LineCounter, file: string): void {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key) || seen.size < seen.add(key.value).size) continue;
        const { line } = lines.linePos(key.range?.[0] ?? 0);
        throw new BadInput(`${file}:${line}: not YAML: Map keys must be unique`);
      }
    },
  });
}

type LargeInteger = (digits: string) => unknown;

function keepLargeIntegers(document: Document, convert: LargeInteger): void {
  visit(document, {
    Scalar(_, node) {
      const { value, source = '' } = node;
      if (typeof value !== 'number' || Number.isSafeInteger(value)) return;
      if (/^(?:[-+]?\d+|0x[\da-f]+|0o[0-7]+)$/i.test(source))
        node.value = convert(String(BigInt(source)));
    },
  });
}

/** `large` converts integers above 2^53. Throws BadInput that names `file` and any line. */
export function parseUserYaml(
  text: string,
  file: string,
  large: LargeInteger = exactInteger,
): UserYaml {
  checkNesting(text, file);
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    merge: true,
    prettyErrors: false,
    uniqueKeys: false,
  });
  const [error] = document.errors;
  if (error !== undefined) {
    const fence = text.search(/^(?:```|~~~)/m);
    if (fence >= 0)
      throw new BadInput(
        `${file}:${lineAt(text, fence)}: not YAML: remove the Markdown code fences`,
      );
    const why =
      error.code === 'MULTIPLE_DOCS' ? 'a second document begins here; keep one' : error.message;
    const { line } = lines.linePos(error.pos[0]);
    const invisible = text.split('\n')[line - 1]?.includes('\u00a0') === true;
    const hint = invisible
      ? '; the line has a no-break space (U+00A0), which is no space in YAML'
      : error.code === 'BAD_DQ_ESCAPE'
        ? '; put text with backslashes in single quotes'
        : '';
    throw new BadInput(`${file}:${line}: not YAML: ${why}${hint}`);
  }
  checkUniqueKeys(document, lines, file);
  keepLargeIntegers(document, large);
  const value = resolved(document, file);
  if (isTooDeep(value)) throw new BadInput(`${file}: with its aliases expanded, ${tooDeep}.`);
  return { value, document, lines };
}

/** `what` names the file in errors, such as `the adapter`. Throws BadInput. */
export const readUserYaml = (path: string, what: string, large?: LargeInteger): unknown =>
  parseUserYaml(readUserText(path, what), path, large).value;

/** The line of a field, or of the nearest one around it that the text spells out. */
export function lineOfField(
  { document, lines }: UserYaml,
  path: readonly (string | number)[],
): number {
  let [value, offset]: [unknown, number] = [document.contents, 0];
  for (const step of path) {
    const pair = isMap(value)
      ? value.items.find(({ key }) => isScalar(key) && key.value === step)
      : undefined;
    value = isSeq(value) ? value.items[Number(step)] : pair?.value;
    const start = pair?.key ?? value;
    if (isNode(start)) offset = start.range?.[0] ?? offset;
  }
  return lines.linePos(offset).line;
}
