/** Names decoded messages, and formats their fields on one line. */

import { isUtf8 } from 'node:buffer';
import { memoized } from '#packages/core/memoized';
import { plain, shorten } from '../kit/text.ts';
import type { DecodedMessage } from './event-log.ts';

/** Undefined for anything but JSON. Integers beyond 2^53 become strings, to keep their digits. */
export function parseJson(text: string): unknown {
  const exact = (_: string, value: unknown, context?: { source?: string }): unknown =>
    Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source : value;
  try {
    return JSON.parse(text, /\d{16}/.test(text) ? exact : undefined);
  } catch {
    return undefined;
  }
}

const shownBytes = { text: 2000, binary: 200 };

export const isText = (bytes: Buffer): boolean =>
  isUtf8(bytes) && !/[^\P{Cc}\r\n\t]/u.test(bytes.toString('utf8', 0, shownBytes.text));

/** Text as it is. Other bytes in hexadecimal, except for the words among them. */
export function bytesText({ buffer, byteOffset, length }: Uint8Array): string {
  const bytes = Buffer.from(buffer, byteOffset, length);
  const cut = (text: string, most: number): string => (length > most ? `${text}…` : text);
  if (isText(bytes)) return cut(bytes.toString('utf8', 0, shownBytes.text), shownBytes.text);
  const hex = (run: string): string =>
    Buffer.from(run, 'latin1')
      .toString('hex')
      .replace(/.{8}(?!$)/g, '$& ');
  const runs = bytes.toString('latin1', 0, shownBytes.binary).split(/([ -~]{6,})/);
  const words = runs.map((run, i) => (i % 2 === 0 ? hex(run) : `‹${run}›`));
  return cut(words.filter(Boolean).join(' '), shownBytes.binary);
}

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  !ArrayBuffer.isView(value);

const isName = (value: unknown): value is string =>
  typeof value === 'string' && /^[a-z][\w./:-]{0,59}$/i.test(value);

/** MessagePack's strings are decoded as bytes. */
const asText = (value: unknown): unknown =>
  value instanceof Uint8Array && value.length <= 60 ? bytesText(value) : value;

const typeField = /^(_?(msg|message|rpc)?_?type|kind|(service)?method|rpc)$/i;
/** These fields often hold something else, so only an identifier in them is taken for a type. */
const tagField = /^(t|tag|op|action)$/i;

/** Returns the text of a short string, with its control characters escaped. */
function shortText(value: unknown): string | undefined {
  if (value instanceof Uint8Array && !isText(Buffer.from(value))) return undefined;
  const text = asText(value);
  return typeof text === 'string' && text.length <= 60 && text.trim() ? plain(text) : undefined;
}

const roleOfField = memoized((name) =>
  typeField.test(name) ? 'type' : tagField.test(name) ? 'tag' : 'other',
);

function namedByIdentifier(
  record: Readonly<Record<string, unknown>>,
  role: 'type' | 'tag',
): DecodedMessage | undefined {
  for (const name of Object.keys(record)) {
    if (roleOfField(name) !== role || !isName(asText(record[name]))) continue;
    const { [name]: type, ...fields } = record;
    return { label: asText(type) as string, fields };
  }
  return undefined;
}

function namedByField(record: Readonly<Record<string, unknown>>): DecodedMessage | undefined {
  const named = namedByIdentifier(record, 'type');
  if (named) return named;
  const label = shortText(
    Object.entries(record).find(
      ([name, one]) => roleOfField(name) === 'type' && shortText(one),
    )?.[1],
  );
  // A type such as `1a` stays among the fields, because a mapping may select it with `when`.
  return label === undefined ? namedByIdentifier(record, 'tag') : { label, fields: record };
}

/** The fields in which an envelope holds its message. */
const contentField = /^(body|msg|message|payload|rpc|request|response|content|inner)$/i;
const envelopesMax = 4;

export interface NamedMessage extends DecodedMessage {
  /** The type with the variants that enclose it, as in `Response::Accept`, if there are any. */
  readonly qualified?: string | undefined;
}

/** The type of a message, from a field or a serde enum variant, and its other fields. */
export function namedMessage(value: unknown, depth = 0): NamedMessage | undefined {
  if (depth > envelopesMax) return undefined;
  if (Array.isArray(value)) return namedList(value, depth);
  if (!isRecord(value)) return undefined;
  const named = namedByField(value);
  if (named) return named;
  const entries = Object.entries(value);
  const [[variant, content] = ['', undefined]] = entries;
  const isVariant = entries.length === 1 && /^(?!Ok$)[A-Z]\w*$/.test(variant);
  if (isVariant && typeof content === 'object') {
    const inner = isRecord(content) && !hasType(content) && namedMessage(content, depth + 1);
    return inner
      ? { ...inner, qualified: `${variant}::${inner.qualified ?? inner.label}` }
      : { label: variant, fields: content };
  }
  for (const [name, one] of entries) {
    const inner = contentField.test(name) && namedMessage(one, depth + 1);
    if (inner) return { ...inner, fields: { ...value, [name]: inner.fields } };
  }
  return undefined;
}

/** Within a variant, such a field is the command's and not the message's. */
const hasType = (record: object): boolean =>
  Object.keys(record).some((name) => roleOfField(name) !== 'other');

/** The first item of a tuple may be a node or a service, but these words name a message. */
const phaseName =
  /^p?[12][ab]$|^phase|prepare|promise|accept(?!or)|propos(?!er)|deci[ds]|learn(?!er)|commit|chosen|append|forward/i;

/** A tuple such as that of MessagePack-RPC, or a batch. */
function namedList(items: readonly unknown[], depth: number): DecodedMessage | undefined {
  const head = items.slice(0, 3).map(asText);
  const first = shortText(items[0]);
  if (first !== undefined && /^[\w -]+$/.test(first) && phaseName.test(first))
    return { label: first, fields: items };
  const label =
    head
      .map((one) => (isRecord(one) ? namedMessage(one, depth + 1)?.label : undefined))
      .find(Boolean) ?? head.find((one): one is string => isName(one) && !/\d$/.test(one));
  return label === undefined ? undefined : { label, fields: items };
}

const depthMax = 12;

const spaced = (a: string, b: string): string => (a && b ? `${a} ${b}` : a || b);

function valueText(value: unknown, itemsMax: number, depth: number): string {
  if (typeof value === 'string') {
    return isName(value) ? value : JSON.stringify(shorten(value, 40 * itemsMax));
  }
  if (typeof value !== 'object' || value === null) return String(value);
  if (depth > depthMax) return '…';
  if (Array.isArray(value)) {
    const items = value.slice(0, itemsMax).map((one) => valueText(one, itemsMax, depth + 1));
    if (value.length > itemsMax) items.push(`… ${value.length - itemsMax} more`);
    return `[${items.join(', ')}]`;
  }
  // Terms and indexes matter more than the entries that would push them out of sight.
  let short = '';
  let long = '';
  for (const name of Object.keys(value)) {
    const one: unknown = (value as Record<string, unknown>)[name];
    const field = `${name}=${valueText(one, itemsMax, depth + 1)}`;
    if (typeof one === 'object' || (typeof one === 'string' && one.length > 20))
      long = spaced(long, field);
    else short = spaced(short, field);
  }
  const text = spaced(short, long);
  return depth === 0 ? text : `{${text}}`;
}

/** `term=2 entries=[{index=5}, … 3 more]`. Lists and strings are shortened first, to fit `most`. */
export function fieldsText(fields: unknown, most: number): string {
  if (fields === undefined || typeof fields === 'string') return fields ?? '';
  let text = '';
  for (const itemsMax of [16, 4, 1]) {
    text = valueText(fields, itemsMax, 0);
    if (text.length <= most) break;
  }
  return text;
}
