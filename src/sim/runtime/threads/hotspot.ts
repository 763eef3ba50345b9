/** HotSpot's data structures, by the tables that it exports for debuggers, and its methods. */

import { getOrCreate } from '#packages/core/maps';
import type { StackFrame } from '#reports/threads/types';
import type { TargetMemory } from './target.ts';

const structEntry = { field: 8, isStatic: 24, offset: 32, address: 40, sizeof: 48 } as const;
const typeEntry = { size: 32, sizeof: 40 } as const;
const [hasLineTable, longLineEntry] = [1, 0xff];

const runtimeClass = /^(?:javax?|jdk|sun|com\/sun|kotlinx?|scala|clojure)\/|\$\$/;
/** A class does not tell which JAR it is from. */
const libraryClass =
  /^(?:jakarta|akka|reactor|okhttp3|okio|ch\/qos|io\/(?:netty|grpc|vertx|undertow|javalin|micrometer)|com\/(?:google|fasterxml|alipay)|org\/(?:springframework|eclipse|slf4j|rocksdb|jboss|jgroups|apache\/(?:tomcat|catalina|coyote|commons|http|hc|logging|ratis|thrift)))\//;

export class HotSpot {
  readonly memory: TargetMemory;
  readonly release: number;
  /** The offset of each field, the address of each static one, and the size of each type. */
  readonly #numbers = new Map<string, number>();
  readonly #frames = new Map<string, StackFrame>();

  constructor(memory: TargetMemory, addressOf: (name: string) => number) {
    const { word, i32 } = memory;
    const { field, isStatic, offset, address, sizeof } = structEntry;
    for (let at = word(addressOf('gHotSpotVMStructs')); word(at) !== 0; at += sizeof) {
      const name = `${memory.string(word(at))}::${memory.string(word(at + field))}`;
      this.#numbers.set(name, word(at + (i32(at + isStatic) ? address : offset)));
    }
    for (let at = word(addressOf('gHotSpotVMTypes')); word(at) !== 0; at += typeEntry.sizeof) {
      this.#numbers.set(memory.string(word(at)), word(at + typeEntry.size));
    }
    this.memory = memory;
    this.release = this.int(0, 'Abstract_VM_Version::_vm_major_version');
  }

  has(name: string): boolean {
    return this.#numbers.has(name);
  }

  /** For the first of the names that this release has. */
  at(...names: readonly string[]): number {
    const found = this.#numbers.get(names.find((name) => this.has(name)) ?? '');
    if (found === undefined) throw new Error(`Java ${this.release} is not supported`);
    return found;
  }

  /** `base` is 0 for a static field. */
  pointer(base: number, ...names: readonly string[]): number {
    return this.memory.word(base + this.at(...names));
  }

  int(base: number, name: string): number {
    return this.memory.i32(base + this.at(name));
  }

  /** Reads a number in the UNSIGNED5 encoding, which has had no zero bytes since Java 20. */
  unsigned(next: () => number): number {
    let value = 0;
    for (let [i, byte] = [0, 255]; byte >= 192 && i < 5; i += 1) {
      byte = next();
      value += (byte - Number(this.release >= 20)) * 64 ** i;
    }
    return value;
  }

  bytecodeOf(method: number): number {
    return this.pointer(method, 'Method::_constMethod') + this.at('ConstMethod');
  }

  /** `bci` is the index of a bytecode. */
  frame(method: number, bci: number): StackFrame {
    return getOrCreate(this.#frames, `${method} ${bci}`, () => {
      const { word, u16 } = this.memory;
      const constant = this.pointer(method, 'Method::_constMethod');
      const pool = this.pointer(constant, 'ConstMethod::_constants');
      const inPool = (indexAt: number): string =>
        u16(indexAt) ? this.#symbol(word(pool + this.at('ConstantPool') + 8 * u16(indexAt))) : '';
      const holder = this.pointer(pool, 'ConstantPool::_pool_holder');
      const type = this.#symbol(this.pointer(holder, 'Klass::_name'));
      const name = inPool(constant + this.at('ConstMethod::_name_index'));
      const file = inPool(pool + this.at('ConstantPool::_source_file_name_index'));
      const line = this.#line(constant, Math.max(0, bci));
      const origin = libraryClass.test(type) ? 'library' : 'application';
      return {
        name: `${type.replace(/^.*\/|\+0x\w+$/g, '')}.${name}`,
        place: line === undefined ? file : `${file}:${line}`,
        origin: runtimeClass.test(type) ? 'runtime' : origin,
      };
    });
  }

  #symbol(at: number): string {
    const length = this.memory.u16(at + this.at('Symbol::_length'));
    return this.memory.bytes(at + this.at('Symbol::_body'), length).toString();
  }

  /** The table follows the bytecode, and has the differences between its pairs. */
  #line(constant: number, target: number): number | undefined {
    const { memory } = this;
    const flags = this.at('ConstMethod::_flags', 'ConstMethod::_flags._flags');
    if (!(memory.u8(constant + flags) & hasLineTable)) return undefined;
    const codeBytes = memory.u16(constant + this.at('ConstMethod::_code_size'));
    const next = memory.stream(constant + this.at('ConstMethod') + codeBytes);
    const signed = (value = this.unsigned(next)): number => (value >>> 1) ^ -(value & 1);
    let best: { readonly bci: number; readonly line: number } | undefined;
    for (let [bci, line, byte] = [0, 0, next()]; byte !== 0; byte = next()) {
      bci += byte === longLineEntry ? signed() : byte >> 3;
      line += byte === longLineEntry ? signed() : byte & 7;
      if (bci <= target && bci >= (best?.bci ?? 0)) best = { bci, line };
    }
    return best?.line;
  }
}
