/** Finds the boundaries of x86-64 instructions, and those that synchronize threads. */

import type { Abi } from '../types.ts';

/**
 * What follows each opcode, in rows of 16:
 *
 *     .        nothing                  m      ModRM
 *     1 to 4   that many bytes          B, Z   ModRM, then 1 or z
 *     z        imm16 or imm32           t, T   as B and Z for TEST, otherwise as m
 *     v        imm16, imm32 or imm64    p      another opcode: this is a prefix
 *     a        an absolute address      x      invalid, or an escape to another map
 */
// biome-ignore format: a table
const oneByteMap = [
  'mmmm1zxxmmmm1zxx', 'mmmm1zxxmmmm1zxx', 'mmmm1zpxmmmm1zpx', 'mmmm1zpxmmmm1zpx',
  'pppppppppppppppp', '................', 'xxxmppppzZ1B....', '1111111111111111',
  'BZxBmmmmmmmmmmmm', '..........x.....', 'aaaa....1z......', '11111111vvvvvvvv',
  'BB2.xxBZ3.2..1x.', 'mmmmxxx.mmmmmmmm', '1111111144x1....', 'p.pp..tT......mm',
].join('');

// biome-ignore format: a table
const twoByteMap = [
  'mmmmx.....x.xm.B', 'mmmmmmmmmmmmmmmm', 'xxxxxxxxmmmmmmmm', '......x.xxxxxxxx',
  'mmmmmmmmmmmmmmmm', 'mmmmmmmmmmmmmmmm', 'mmmmmmmmmmmmmmmm', 'BBBBmmm.xmmmmmmm',
  '4444444444444444', 'mmmmmmmmmmmmmmmm', '...mBmmm...mBmmm', 'mmmmmmmmmmBmmmmm',
  'mmBmBBBm........', 'mmmmmmmmmmmmmmmm', 'mmmmmmmmmmmmmmmm', 'mmmmmmmmmmmmmmmm',
].join('');

/** By the number that VEX and EVEX give them: none, 0F, 0F 38 and 0F 3A. */
const opcodeMaps = [oneByteMap, twoByteMap, 'm'.repeat(256), 'B'.repeat(256)];

const [OPERAND_SIZE, ADDRESS_SIZE, REX_W] = [0x66, 0x67, 0x48];
const [ESCAPE, VEX2, VEX3, EVEX, POP_OR_XOP] = [0x0f, 0xc5, 0xc4, 0x62, 0x8f];

/** The opcode map, and the number of bytes that select it. */
function mapOf(first = 0, second = 0): readonly [map: number, size: number] {
  if (first === ESCAPE) return second === 0x38 ? [2, 2] : second === 0x3a ? [3, 2] : [1, 1];
  if (first === VEX2) return [1, 2];
  if (first === VEX3 || (first === POP_OR_XOP && second & 0x18)) return [second & 0x1f, 3];
  return first === EVEX ? [second & 7, 4] : [0, 0];
}

/** With the SIB byte and the displacement. */
function modRmBytes(modRm = 0, sib = 0): number {
  const [mod, hasSib] = [modRm >> 6, (modRm & 7) === 4];
  if (mod === 3) return 1;
  const hasNoBase = ((hasSib ? sib : modRm) & 7) === 5;
  return 1 + Number(hasSib) + (mod === 1 ? 1 : mod === 2 || hasNoBase ? 4 : 0);
}

/** NaN for an unknown instruction. */
export function endOf(code: Uint8Array, start: number): number {
  let [at, z, addressBytes, isWide] = [start, 4, 8, false];
  for (; oneByteMap[code[at] ?? 0] === 'p'; at += 1) {
    if (code[at] === OPERAND_SIZE) z = 2;
    if (code[at] === ADDRESS_SIZE) addressBytes = 4;
    isWide = ((code[at] ?? 0) & 0xf8) === REX_W;
  }
  if (isWide) z = 4;
  const [map, size] = mapOf(code[at], code[at + 1]);
  const form = opcodeMaps[map]?.[code[at + size] ?? 0] ?? 'x';
  at += size + 1;
  const afterModRm = at + modRmBytes(code[at], code[at + 1]);
  const isTest = ((code[at] ?? 0) & 0x30) === 0;
  // biome-ignore format: a table
  switch (form) {
    case '.': return at;
    case 'z': return at + z;
    case 'v': return at + (isWide ? 8 : z);
    case 'a': return at + addressBytes;
    case 'm': return afterModRm;
    case 'B': return afterModRm + 1;
    case 'Z': return afterModRm + z;
    case 't': return afterModRm + (isTest ? 1 : 0);
    case 'T': return afterModRm + (isTest ? z : 0);
    default: return at + Number(form);
  }
}

/** Empty unless all of `code` decodes, because it may otherwise contain data. */
export function instructionOffsets(code: Uint8Array): number[] {
  const offsets: number[] = [];
  let at = 0;
  for (; at < code.length; at = endOf(code, at)) offsets.push(at);
  return at === code.length ? offsets : [];
}

const [LOCK, XCHG, CALL, JMP, INDIRECT, MOV] = [0xf0, 0x87, 0xe8, 0xe9, 0xff, 0x8b];

export const synchronizes: Abi['synchronizes'] = (code, start, end, isTarget) => {
  for (let at = start, next = 0; at >= 0 && at < end; at = next) {
    next = endOf(code, at);
    if (!(next <= code.length)) return false;
    const opcodeAt = ((code[at] ?? 0) & 0xf0) === 0x40 ? at + 1 : at;
    const opcode = code[opcodeAt] ?? 0;
    const modRm = code[opcodeAt + 1] ?? 0;
    if (opcode === LOCK || ((opcode | 1) === XCHG && modRm >> 6 !== 3)) return true;
    const mayReadGot = (opcode === INDIRECT || opcode === MOV) && (modRm & 0xc7) === 5;
    const isRelative = opcode === CALL || opcode === JMP || mayReadGot;
    if (isRelative && isTarget(next + code.readInt32LE(next - 4))) return true;
  }
  return false;
};
