/** HPACK (RFC 7541): a complete decoder, and an encoder that only emits literals. */

export type Field = readonly [name: string, value: string];

/** Appendix A, as `name=value` with `+` for a space. */
const staticTable: readonly Field[] = `
  :authority :method=GET :method=POST :path=/ :path=/index.html :scheme=http :scheme=https :status=200
  :status=204 :status=206 :status=304 :status=400 :status=404 :status=500 accept-charset
  accept-encoding=gzip,+deflate accept-language accept-ranges accept access-control-allow-origin age allow
  authorization cache-control content-disposition content-encoding content-language content-length
  content-location content-range content-type cookie date etag expect expires from host if-match
  if-modified-since if-none-match if-range if-unmodified-since last-modified link location max-forwards
  proxy-authenticate proxy-authorization range referer refresh retry-after server set-cookie
  strict-transport-security transfer-encoding user-agent vary via www-authenticate`
  .trim()
  .split(/\s+/)
  .map((entry) => {
    const [name = '', value = ''] = entry.split('=');
    return [name, value.replace('+', ' ')];
  });

/**
 * Appendix B: the length of each byte's Huffman code. The code is canonical, so the lengths
 * determine it.
 */
const codeLengths = `
  13 23 28 28 28 28 28 28 28 24 30 28 28 30 28 28 28 28 28 28 28 28 30 28 28 28 28 28 28 28 28 28 6 10 10 12
  13 6 8 11 10 10 8 11 8 6 6 6 5 5 5 6 6 6 6 6 6 6 7 8 15 6 12 10 13 6 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7 7
  7 7 8 7 8 13 19 13 14 6 15 5 6 5 6 5 6 6 6 5 7 7 6 6 6 5 6 7 6 5 5 6 7 7 7 7 7 15 11 14 13 28 20 22 20 20 22
  22 22 23 22 23 23 23 23 23 24 23 24 24 22 23 24 23 23 23 23 21 22 23 22 23 23 24 22 21 20 22 22 23 23 21 23
  22 22 24 21 22 23 23 21 21 22 21 23 22 23 23 20 22 22 22 23 22 22 23 26 26 20 19 22 23 22 25 26 26 26 27 27
  26 24 25 19 21 26 27 27 26 27 24 21 21 26 26 28 27 27 27 20 24 20 21 22 21 21 23 22 22 25 25 24 24 26 23 26
  27 26 26 27 27 27 27 27 28 27 27 27 27 27 26`
  .trim()
  .split(/\s+/)
  .map(Number);

const codeLengthMax = 30;

/** Bytes by their code, which has a leading 1 added to mark its length. */
function huffmanCodes(): ReadonlyMap<number, number> {
  const bytes = new Map<number, number>();
  for (let length = 1, code = 2; length <= codeLengthMax; length += 1, code *= 2) {
    for (const [byte, own] of codeLengths.entries()) if (own === length) bytes.set(code++, byte);
  }
  return bytes;
}

const byteOfCode = huffmanCodes();

function huffmanDecoded(bytes: Buffer): string {
  let text = '';
  let code = 1;
  for (const byte of bytes) {
    for (let bit = 7; bit >= 0; bit -= 1) {
      code = code * 2 + ((byte >> bit) & 1);
      const found = byteOfCode.get(code);
      if (found === undefined) continue;
      text += String.fromCharCode(found);
      code = 1;
    }
  }
  if (code > 0xff) throw new RangeError('invalid Huffman code');
  return text;
}

function literal(text: string): Buffer {
  const length = [Math.min(text.length, 127)];
  for (let rest = text.length - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
    length.push(rest < 128 ? rest : (rest & 127) | 128);
  }
  return Buffer.concat([Buffer.from(length), Buffer.from(text, 'latin1')]);
}

export const encodeFields = (fields: readonly Field[]): Buffer =>
  Buffer.concat(fields.flatMap(([name, value]) => [Buffer.of(0), literal(name), literal(value)]));

/**
 * No dynamic table of 4096 bytes has more entries. The peer never refers to one that it has
 * evicted, so sizes need no tracking.
 */
const entriesMax = 128;

/** One per connection. */
export class FieldDecoder {
  readonly #dynamicTable: Field[] = [];
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Throws RangeError for a malformed block. */
  decode(block: Buffer): readonly Field[] {
    this.#block = block;
    const fields: Field[] = [];
    for (this.#at = 0; this.#at < block.length;) {
      const first = block.readUInt8(this.#at);
      if (first & 0x80) fields.push(this.#entry(this.#integer(7)));
      else if (first & 0x40) fields.push(this.#indexed(this.#literal(6)));
      else if (first & 0x20) this.#integer(5);
      else fields.push(this.#literal(4));
    }
    return fields;
  }

  #indexed(field: Field): Field {
    if (this.#dynamicTable.unshift(field) > entriesMax) this.#dynamicTable.pop();
    return field;
  }

  #entry(index: number): Field {
    const field = staticTable[index - 1] ?? this.#dynamicTable[index - 1 - staticTable.length];
    if (field === undefined) throw new RangeError(`no header has the index ${index}`);
    return field;
  }

  #literal(prefixBits: number): Field {
    const index = this.#integer(prefixBits);
    return [index === 0 ? this.#string() : this.#entry(index)[0], this.#string()];
  }

  #integer(prefixBits: number): number {
    const mask = (1 << prefixBits) - 1;
    let value = this.#block.readUInt8(this.#at++) & mask;
    for (let scale = 1, hasMore = value === mask; hasMore; scale *= 128) {
      const byte = this.#block.readUInt8(this.#at++);
      value += (byte & 127) * scale;
      hasMore = byte > 127;
    }
    return value;
  }

  #string(): string {
    const isHuffman = this.#block.readUInt8(this.#at) > 127;
    const length = this.#integer(7);
    this.#at += length;
    const bytes = this.#block.subarray(this.#at - length, this.#at);
    return isHuffman ? huffmanDecoded(bytes) : bytes.toString('latin1');
  }
}
