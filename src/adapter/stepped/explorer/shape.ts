/**
 * Computes the shape of a message or a record: a hash of its type, its flags, and which of its
 * lists are empty, but not of its terms, indices or other numbers. Stored episodes contain shapes,
 * so these functions must not change.
 */

import { mix, mixName } from '../../../sim/mix.ts';
import { opened } from '../../../system-kind/messages/values.ts';

const typeField = /^(?:_*type|_*kind|tag|method|msg_?type|message_?type|f)$/i;

const payloadField = /^(?:data|payload|body|bytes|buf|msg|message)$/i;

/**
 * Matches a field name that is data, such as a node, a key or a slot in a map. A longer name with
 * digits may be a type, and so does not match.
 */
const dataName = /^[a-z]?\d+$/i;

/** How many levels of nested objects count. An envelope and an enum's variant each add a level. */
const depthMax = 3;

/**
 * The limit of the cache of hashes. It is needed because a node may use keys or IDs as field names.
 */
const cachedMax = 10_000;

const hashes = new Map<string, number>();

/** The two lowest bits of a field name's hash say whether the field holds a type or a payload. */
const fieldKindBits = { type: 1, payload: 2 };

/** Hashes the name of a field, or a type. */
export function hashOf(name: string): number {
  let hash = hashes.get(name);
  if (hash !== undefined) return hash;
  const kind = typeField.test(name)
    ? fieldKindBits.type
    : payloadField.test(name)
      ? fieldKindBits.payload
      : 0;
  hash = (mixName(0, name.replace(dataName, '').slice(0, 40)) >> 3) * 4 + kind;
  if (hashes.size < cachedMax) hashes.set(name, hash);
  return hash;
}

const combined = (shape: number, part: number): number => (Math.imul(shape, 31) + part) | 0;

/**
 * Returns the shape of a string from its first bytes and its rough length, because binary formats
 * mostly begin with the type. In base64, three characters cover two bytes.
 */
const shapeOfText = (text: string): number =>
  combined(mixName(0, text.slice(0, 3)), Math.clz32(text.length));

function shapeOfFields(fields: Record<string, unknown>, depth: number): number {
  let shape = 1;
  let nested = 0;
  let highest = 0;
  for (const name in fields) {
    const value = fields[name];
    if (typeof value === 'boolean') shape = combined(shape, value ? 1 : 2);
    else if (value === null) shape = combined(shape, 3);
    else if (Array.isArray(value)) shape = combined(shape, value.length === 0 ? 4 : 5);
    else if (typeof value === 'object') {
      const inner = depth > 1 ? shapeOfFields(value as typeof fields, depth - 1) : 0;
      // Nested objects are combined as a bit set and a maximum, so that the number of entries in a
      // map does not affect the shape.
      const part = mix(hashOf(name), inner) >>> 2;
      nested |= 1 << (part & 31);
      highest = Math.max(highest, part);
    } else if (typeof value === 'number' && hashOf(name) & fieldKindBits.type)
      shape = combined(shape, value);
    else if (typeof value === 'string' && hashOf(name) & fieldKindBits.type)
      shape = combined(shape, hashOf(value));
    else if (typeof value === 'string' && hashOf(name) & fieldKindBits.payload)
      shape = combined(shape, shapeOf(value));
  }
  return combined(shape, nested + highest);
}

export function shapeOf(payload: unknown): number {
  const value = typeof payload === 'string' ? opened(payload) : payload;
  if (typeof value === 'string') return shapeOfText(value);
  if (typeof value !== 'object' || value === null) return 0;
  if (!Array.isArray(value)) return shapeOfFields(value as Record<string, unknown>, depthMax);
  // An array is a batch of messages or a tuple that begins with its type, so only its first element
  // affects the shape.
  return value.length === 0 ? 4 : combined(5, shapeOf(value[0]));
}
