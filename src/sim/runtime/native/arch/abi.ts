/** The binary interface of this machine's Linux. */

import host from 'node:process';
import { arm64Abi } from './arm64/abi.ts';
import type { Abi } from './types.ts';
import { x64Abi } from './x64/abi.ts';

/** By Node's name. */
export const abis = { x64: x64Abi, arm64: arm64Abi } as const;

/** The modules also load on other architectures, which `nativeProblem` refuses. */
export const architecture: keyof typeof abis = host.arch === 'arm64' ? 'arm64' : 'x64';

export const abi: Abi = abis[architecture];
