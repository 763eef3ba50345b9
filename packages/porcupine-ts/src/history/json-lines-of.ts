/** Line numbers inside one JSON text, which `JSON.parse` does not give. */

const tokens =
  /"(?:[^"\\\n]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|[A-Za-z]+|[^ \t\r]/g;

interface Token {
  readonly token: string;
  readonly line: number;
}

function* tokensOf(text: string, firstLine: number): Generator<Token> {
  let line = firstLine;
  for (const [token] of text.matchAll(tokens)) {
    if (token === '\n') line += 1;
    else yield { token, line };
  }
}

/** The line on which each item of the list `name` of a valid JSON object begins. */
export function itemLines(text: string, name: string, firstLine: number): readonly number[] {
  const lines: number[] = [];
  let depth = 0;
  let field = '';
  let before = '';
  for (const { token, line } of tokensOf(text, firstLine)) {
    if (depth === 1 && token === ':') field = before;
    const beginsItem = depth === 2 && (before === '[' || before === ',');
    if (beginsItem && field === `"${name}"`) lines.push(line);
    if (token === '[' || token === '{') depth += 1;
    else if (token === ']' || token === '}') depth -= 1;
    before = token;
  }
  return lines;
}

type Expected = 'a value' | 'a name in double quotes' | 'a colon' | 'a comma or a closing bracket';

const isScalar = (token: string): boolean => /^(?:true$|false$|null$|-?\d|".)/s.test(token);

/**
 * What may follow the token; undefined if the token is unexpected. `open` is the stack of pending
 * closing brackets.
 */
function after(token: string, expected: Expected, open: string[]): Expected | undefined {
  switch (expected) {
    case 'a value':
      if (token !== '[' && token !== '{') {
        return isScalar(token) ? 'a comma or a closing bracket' : undefined;
      }
      open.push(token === '[' ? ']' : '}');
      return token === '[' ? 'a value' : 'a name in double quotes';
    case 'a name in double quotes':
      return /^".*"$/.test(token) ? 'a colon' : undefined;
    case 'a colon':
      return token === ':' ? 'a value' : undefined;
    case 'a comma or a closing bracket':
      if (token === ',') return open.at(-1) === ']' ? 'a value' : 'a name in double quotes';
      return token === open.pop() ? expected : undefined;
  }
}

/** The first syntax error of a text that is not JSON. */
export function syntaxErrorIn(
  text: string,
  firstLine: number,
): { readonly line: number; readonly problem: string } | undefined {
  const open: string[] = [];
  let expected: Expected = 'a value';
  let before: Token = { token: '', line: firstLine };
  for (const one of tokensOf(text, firstLine)) {
    const closes = one.token === open.at(-1);
    if (closes && before.token === ',') {
      return { line: before.line, problem: `a comma before the closing ${one.token}` };
    }
    if (closes && /^[[{]$/.test(before.token)) expected = 'a comma or a closing bracket';
    const next = after(one.token, expected, open);
    if (next === undefined) {
      return { line: one.line, problem: `${one.token.slice(0, 40)} in place of ${expected}` };
    }
    expected = next;
    before = one;
  }
  return undefined;
}
