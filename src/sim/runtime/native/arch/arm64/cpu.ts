/** ARM64 programs learn of CPU features from the kernel, so hiding one needs no trap. */

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Cpu } from '../types.ts';
import { hostKernel } from './host.ts';

/**
 * The visible bits of AT_HWCAP. SVE, pointer authentication, random numbers and the ID registers
 * are not among them. With `atomics`, libraries avoid exclusive stores, which fail at random.
 */
const features = { fp: 0, asimd: 1, aes: 3, pmull: 4, sha1: 5, sha2: 6, crc32: 7, atomics: 8 };

const visible = (): [name: string, bit: number][] =>
  Object.entries(features).filter(([, bit]) => (hostKernel().capabilities >> bit) & 1);

let model: string | undefined;

function readModel(): string {
  const fields = readFileSync('/proc/cpuinfo', 'utf8').matchAll(
    /^CPU (implementer|part)\s*: (\w+)/gm,
  );
  return ['ARM64', ...new Set(fields.map(([, name, value]) => `${name} ${value}`))].join(', ');
}

export const arm64Cpu: Cpu = {
  identity() {
    model ??= readModel();
    const names = visible().map(([name]) => name);
    return { model, features: names.join(' ') };
  },
  capabilities: () => visible().reduce((mask, [, bit]) => mask | (1 << bit), 0),
  patchGoRuntime({ tree }, elf) {
    tree.process.simulation.notice(
      `the Go runtime of ${basename(elf.hostPath)} is not patched on ARM64, so logging may change its execution`,
    );
  },
};
