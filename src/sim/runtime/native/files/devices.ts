/** Character devices: /dev, and the file that receives assertions. */

import { StringDecoder } from 'node:string_decoder';
import { assertionOutputOf } from '../../assertions.ts';
import { File } from '../../fs/inodes.ts';
import type { Call } from '../call.ts';
import { Description } from '../descriptors/description.ts';
import { S } from '../descriptors/flags.ts';
import { noBytes } from '../descriptors/structs.ts';
import { symbolicLink, type Tree } from './special-inodes.ts';

type Source = (size: number, call: Call) => Buffer;

const readBytesMax = 2 ** 25;

export class Device extends File {
  override mode = S.IFCHR | 0o666;
  /** Major and minor. */
  readonly number: number;
  readonly source: Source;

  constructor(number: number, source: Source) {
    super();
    this.number = number;
    this.source = source;
  }
}

/** Discards what is written. */
export class OpenDevice extends Description {
  declare readonly inode: Device;
  override readonly readiness = 'none';

  override read(size: number, call: Call): Buffer {
    return this.inode.source(Math.min(size, readBytesMax), call);
  }

  override write(bytes: Buffer, _call: Call): number {
    return bytes.length;
  }

  override seek(): number {
    return 0;
  }
}

/** glibc flushes each line to a device with this number. The C++ SDK itself never flushes. */
const pseudoterminal = 0x8800;

export class AssertionOutput extends OpenDevice {
  readonly #decoder = new StringDecoder();

  constructor(flags: number) {
    super(new Device(pseudoterminal, () => noBytes), flags);
  }

  override write(bytes: Buffer, { process }: Call): number {
    const text = this.#decoder.write(bytes);
    process.effect({ commit: () => assertionOutputOf(process)(text) });
    return bytes.length;
  }
}

export const randomBytes: Source = (size, { process }) => {
  const values = Int32Array.from({ length: Math.ceil(size / 4) }, () => process.bits('urandom'));
  return Buffer.from(values.buffer, 0, size);
};

export const devTree = (): Tree => ({
  null: new Device(0x103, () => noBytes),
  zero: new Device(0x105, (size) => Buffer.alloc(size)),
  random: new Device(0x108, randomBytes),
  urandom: new Device(0x109, randomBytes),
  fd: symbolicLink('/proc/self/fd'),
  stdin: symbolicLink('/proc/self/fd/0'),
  stdout: symbolicLink('/proc/self/fd/1'),
  stderr: symbolicLink('/proc/self/fd/2'),
});
