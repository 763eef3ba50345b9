/** x86-64 programs learn of CPU features from `cpuid`, which is trapped or patched. */

import { command } from '#packages/syscall-shim/protocol';
import type { Cpu } from '../types.ts';
import { patchCode } from './code-patches.ts';
import { cpuIdentity, cpuid, trapsCpuid } from './cpuid.ts';
import { rewriteCall } from './direct-calls.ts';
import { patchGoRuntime } from './go-patches.ts';

/**
 * Hides RDRAND and RDSEED from an OpenSSL whose assembly lacks unwind tables, and so is not
 * patched.
 */
const withoutHardwareRandom = { OPENSSL_ia32cap: '~0x4000000000000000:~0x40000' };

export const x64Cpu: Cpu = {
  identity: cpuIdentity,
  capabilities: () => cpuid(1)[3],
  variables: () => (trapsCpuid() ? {} : withoutHardwareRandom),
  emulateCpuid(channel, leaf, subleaf) {
    channel.queue(command.setCpuid, ...cpuid(leaf, subleaf).map((one) => one >>> 0));
  },
  patchCode,
  rewriteCall,
  patchGoRuntime,
};
