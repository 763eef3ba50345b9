/**
 * A payload is the body of a message or a written record. The program gets it back as exactly the
 * text that it wrote, because a round trip through JavaScript would round large integers, turn 1.0
 * into 1 and reorder keys.
 */

/**
 * The field of a wrapper object that carries a payload's text, where serialization would otherwise
 * change it.
 */
const textField = 'dissent:json';

const isWrapper = (value: unknown): value is { readonly [textField]: string } =>
  typeof value === 'object' && value !== null && textField in value;

const withoutSpaces = (text: string): string => text.replaceAll(' ', '');

/** A message body or a record, which keeps the JSON text that the program wrote. */
export class Payload {
  readonly text: string;
  /** The parsed value, for rules and reports. Integers beyond 2^53 are strings. */
  readonly value: unknown;

  constructor(text: string, value: unknown) {
    this.text = text;
    this.value = value;
  }

  /**
   * Serializes the payload for Dissent's transport and write-ahead log, without changing its text.
   */
  toJSON(): unknown {
    const { text, value } = this;
    const isExact = withoutSpaces(JSON.stringify(value)) === withoutSpaces(text);
    return isExact && !isWrapper(value) ? value : { [textField]: text };
  }
}

/** Returns the JSON text of a `Payload`, also of one that has been serialized and parsed since. */
export function textOf(carried: unknown): string {
  if (carried instanceof Payload) return carried.text;
  return isWrapper(carried) ? carried[textField] : JSON.stringify(carried);
}

const codes = {
  quote: 34,
  comma: 44,
  colon: 58,
  backslash: 92,
  openArray: 91,
  closeArray: 93,
  openObject: 123,
  closeObject: 125,
} as const;

/** Returns the position of the quote that closes the string which opens at `from`. */
function endOfString(json: string, from: number): number {
  for (let at = json.indexOf('"', from + 1); ; at = json.indexOf('"', at + 1)) {
    let before = at - 1;
    while (json.charCodeAt(before) === codes.backslash) before -= 1;
    if ((at - before) % 2 === 1) return at;
  }
}

/**
 * Returns the exact text of the fields `body` and `record` for each object in a valid JSON array.
 */
export function payloadTexts(json: string): { body?: string; record?: string }[] {
  const found: ReturnType<typeof payloadTexts> = [];
  let own: (typeof found)[number] = {};
  let [depth, nameAt, nameEnd, valueAt] = [0, 0, 0, -1];
  const endField = (at: number): void => {
    const given = json.slice(nameAt, nameEnd + 1);
    const name = given.includes('\\') ? JSON.stringify(JSON.parse(given)) : given;
    if (name === '"body"') own.body = json.slice(valueAt, at).trim();
    else if (name === '"record"') own.record = json.slice(valueAt, at).trim();
    valueAt = -1;
  };
  for (let at = 0; at < json.length; at += 1) {
    const code = json.charCodeAt(at);
    if (code === codes.quote) {
      const end = endOfString(json, at);
      if (valueAt < 0) [nameAt, nameEnd] = [at, end];
      at = end;
    } else if (code === codes.openObject || code === codes.openArray) {
      depth += 1;
      if (depth !== 2) continue;
      own = {};
      found.push(own);
    } else if (code === codes.closeObject || code === codes.closeArray) {
      if (depth === 2 && valueAt >= 0) endField(at);
      depth -= 1;
    } else if (depth === 2 && code === codes.colon) valueAt = at + 1;
    else if (depth === 2 && code === codes.comma && valueAt >= 0) endField(at);
  }
  return found;
}
