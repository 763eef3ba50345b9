/** Converts messages and records to and from JSON values, in which bytes need an encoding. */

type Fields = Record<string, unknown>;

const bytesField = '__bytes__';

function encodeBytes(value: ArrayBufferView | ArrayBuffer): Fields {
  const bytes = ArrayBuffer.isView(value)
    ? Buffer.from(value.buffer, value.byteOffset, value.byteLength)
    : Buffer.from(value);
  return { [bytesField]: bytes.toString('base64'), as: Reflect.get(value, Symbol.toStringTag) };
}

function decodeBytes(base64: string, type: string): unknown {
  const { buffer } = new Uint8Array(Buffer.from(base64, 'base64'));
  return type === 'ArrayBuffer' ? buffer : new (Reflect.get(globalThis, type))(buffer);
}

/**
 * Returns a copy, because the node may change an object after it has sent or written it. What JSON
 * cannot encode stays, so that Dissent can name it.
 */
export function encode(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(encode);
  if (value instanceof Set || value instanceof Map) return value;
  if ('toJSON' in value && typeof value.toJSON === 'function') {
    const json = value.toJSON();
    return encode(json === value ? { ...json, toJSON: undefined } : json);
  }
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return encodeBytes(value);
  const copy: Fields = { ...value };
  for (const name in copy) if (typeof copy[name] === 'object') copy[name] = encode(copy[name]);
  return copy;
}

/** Restores the bytes in a parsed value, in place. */
export function decode<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(decode) as T;
  const fields = value as Fields;
  const { [bytesField]: base64, type, data } = fields;
  if (typeof base64 === 'string') return decodeBytes(base64, String(fields['as'])) as T;
  if (type === 'Buffer' && Array.isArray(data) && Object.keys(fields).length === 2) {
    // A node may also read it as the result of `Buffer.toJSON`, as plain JSON would deliver it.
    const asJson = { type: { value: type }, data: { value: data } };
    return Object.defineProperties(Buffer.from(data), asJson) as T;
  }
  for (const name in fields)
    if (typeof fields[name] === 'object') fields[name] = decode(fields[name]);
  return value;
}
