/** The registers of a suspended thread, in the layouts of the shim, of core files and of gdb. */

import { big64, chars, i64, struct, u32 } from '#packages/struct-layout/struct';
import type { Registers } from '../types.ts';

const instructionBytes = 4;
/** x0 to x30, and sp. */
const general = { x: chars(32 * 8), pc: big64, pstate: u32 };
const vector = { v: chars(32 * 16), fpsr: u32, fpcr: u32 };

/** The response to `command.threadState`. */
// biome-ignore format: a table
const shimRegisters = struct({
  ...general, tpidr: big64, padding: i64, magic: u32, size: u32, fpsr: u32, fpcr: u32, v: vector.v,
});

const user_regs_struct = struct(general);
const user_fpsimd_struct = struct({ ...vector, padding: i64 });
const gdbRegisters = struct({ ...general, ...vector });
/** Without the padding at the end. */
const gdbBytes = gdbRegisters.fpcr.offset + u32.sizeof;

export function decodeRegisters(bytes: Buffer): Registers {
  const state = { ...shimRegisters.decode(bytes), padding: 0 };
  const x = (number: number): number => i64.decode(state.x, 8 * number);
  return {
    pc: Number(state.pc),
    sp: x(31),
    fp: x(29),
    link: x(30),
    args: [x(0), x(1), x(2)],
    forCore: () => ({
      general: user_regs_struct.encode(state),
      vector: user_fpsimd_struct.encode(state),
    }),
    forGdb(displacement) {
      const pc = state.pc + BigInt(instructionBytes * displacement);
      return gdbRegisters.encode({ ...state, pc }).subarray(0, gdbBytes);
    },
  };
}
