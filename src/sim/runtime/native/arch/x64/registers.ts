/** The registers of a suspended thread, in the layouts of the shim, of core files and of gdb. */

import { big64, chars, struct, type Type, u8, u16, u32 } from '#packages/struct-layout/struct';
import type { Registers } from '../types.ts';

const fields = <Name extends string, Value>(type: Type<Value>, ...names: Name[]) =>
  Object.fromEntries(names.map((name) => [name, type])) as Record<Name, Type<Value>>;

const x87 = ['st0', 'st1', 'st2', 'st3', 'st4', 'st5', 'st6', 'st7'] as const;

/** The FXSAVE area. */
// biome-ignore format: a table
const user_fpregs_struct = struct({
  fctrl: u16, fstat: u16, abridgedTags: u8, fop: u16,
  ...fields(u32, 'fioff', 'fiseg', 'fooff', 'foseg', 'mxcsr', 'mxcsrMask'),
  ...fields(chars(16), ...x87), xmm: chars(256), padding: chars(96),
});

/** The response to `command.threadState`, which begins with a `gregset_t`. */
const shimRegisters = struct({
  ...fields(big64, 'r8', 'r9', 'r10', 'r11', 'r12', 'r13', 'r14', 'r15', 'rdi', 'rsi', 'rbp'),
  ...fields(big64, 'rbx', 'rdx', 'rax', 'rcx', 'rsp', 'rip', 'eflags', 'csgsfs', 'err', 'trapno'),
  ...fields(big64, 'oldmask', 'cr2', 'fs_base'),
  fpu: user_fpregs_struct,
});

const user_regs_struct = struct({
  ...fields(big64, 'r15', 'r14', 'r13', 'r12', 'rbp', 'rbx', 'r11', 'r10', 'r9', 'r8', 'rax'),
  ...fields(big64, 'rcx', 'rdx', 'rsi', 'rdi', 'orig_rax', 'rip', 'cs', 'eflags', 'rsp', 'ss'),
  ...fields(big64, 'fs_base', 'gs_base', 'ds', 'es', 'fs', 'gs'),
});

/** gdb's default for x86-64 Linux. */
const gdbRegisters = struct({
  ...fields(big64, 'rax', 'rbx', 'rcx', 'rdx', 'rsi', 'rdi', 'rbp', 'rsp', 'r8', 'r9', 'r10'),
  ...fields(big64, 'r11', 'r12', 'r13', 'r14', 'r15', 'rip'),
  ...fields(u32, 'flags', 'codeSegment', 'stackSegment', 'ds', 'es', 'fs', 'gs'),
  ...fields(chars(10), ...x87),
  ...fields(u32, 'fctrl', 'fstat', 'ftag', 'fiseg', 'fioff', 'foseg', 'fooff', 'fop'),
  xmm: chars(256),
  mxcsr: u32,
  ...fields(big64, 'orig_rax', 'fs_base', 'gs_base'),
});

/** Linux's selectors for 64-bit programs, and no system call to restart. */
const constants = { cs: 0x33n, ss: 0x2bn, orig_rax: -1n };

type State = ReturnType<typeof shimRegisters.decode> & typeof constants;

function encodeForGdb(registers: State): Buffer {
  const { fpu, eflags, cs, ss } = registers;
  // FXSAVE has one bit for each register in use. A full tag has two, both set if it is empty.
  const ftag = x87.reduce((all, _, i) => all | (fpu.abridgedTags & (1 << i) ? 0 : 3 << (2 * i)), 0);
  const narrow = { flags: Number(eflags), codeSegment: Number(cs), stackSegment: Number(ss) };
  return gdbRegisters.encode({ ...registers, ...fpu, ...narrow, ftag });
}

export function decodeRegisters(bytes: Buffer): Registers {
  const state = { ...shimRegisters.decode(bytes), ...constants };
  return {
    pc: Number(state.rip),
    sp: Number(state.rsp),
    fp: Number(state.rbp),
    args: [Number(state.rdi), Number(state.rsi), Number(state.rdx)],
    forCore: () => ({
      general: user_regs_struct.encode(state),
      vector: user_fpregs_struct.encode(state.fpu),
    }),
    forGdb: (displacement) => encodeForGdb({ ...state, rip: state.rip + BigInt(displacement) }),
  };
}
