/** The CPU that programs see on this machine. */

import { architecture } from './abi.ts';
import { arm64Cpu } from './arm64/cpu.ts';
import type { Cpu } from './types.ts';
import { x64Cpu } from './x64/cpu.ts';

export const cpu: Cpu = { x64: x64Cpu, arm64: arm64Cpu }[architecture];
