/** JSON parsing that preserves large integers and limits nesting. */

import { badLine } from './source.ts';

/** An explicit limit, well above real histories and below a stack overflow. EDN shares it. */
export const maxDepth = 200;

const stringLiteral = /"[^"\\]*(?:\\[\s\S][^"\\]*)*"/.source;
const brackets = new RegExp(`${stringLiteral}|[[\\]{}]`, 'g');
const numbers = new RegExp(`${stringLiteral}|-?\\d[\\d.eE+-]*`, 'g');

/** Whether brackets outside strings nest deeper than the limit. */
export function isTooDeep(text: string): boolean {
  // Fast path: most lines have too few brackets.
  if (text.length <= 2 * maxDepth || text.split(/[[{]/, maxDepth + 2).length < maxDepth + 2) {
    return false;
  }
  let depth = 0;
  for (const [token] of text.matchAll(brackets)) {
    if (token === '[' || token === '{') depth += 1;
    else if (token === ']' || token === '}') depth -= 1;
    if (depth > maxDepth) return true;
  }
  return false;
}

export const tooDeep = (file: string, line: number): Error =>
  badLine(file, line, {
    problem: `a value that is nested deeper than ${maxDepth}`,
    allowed: `lists and objects in each other up to ${maxDepth} deep`,
  });

/** An integer with this many digits may not fit a double exactly. */
const hugeDigits = 16;

const isDigit = (code: number): boolean => code >= 48 && code <= 57;

/**
 * Probes every 16th character and scans only around digits, which is several times faster than a
 * regular expression.
 */
function hasHugeNumber(text: string): boolean {
  for (let last = hugeDigits - 1; last < text.length;) {
    let at = last;
    while (last - at < hugeDigits && isDigit(text.charCodeAt(at))) at -= 1;
    if (last - at === hugeDigits) return true;
    last = at + hugeDigits;
  }
  return false;
}

/**
 * Undefined for invalid JSON. Integers that a double would round become strings, so that distinct
 * values stay distinct.
 */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(hasHugeNumber(text) ? text.replace(numbers, exact) : text);
  } catch {
    return undefined;
  }
}

const exact = (token: string): string =>
  /^-?\d{16,}$/.test(token) && String(Number(token)) !== token ? `"${token}"` : token;
