/** The threads of a simulated node. Reading them has no effect on the run. */

import type { NodeThreads } from '#reports/threads/types';
import { goMemoryOf } from '../go/process.ts';
import { readMemory } from '../native/debug/memory.ts';
import { registersOf } from '../native/debug/registers.ts';
import { fileRegionsOf } from '../native/diagnostics/stack-trace.ts';
import type { Guest } from '../native/guest.ts';
import { processTableOf } from '../native/processes/table.ts';
import type { ProgramNode } from '../node.ts';
import { goStacks } from './go.ts';
import { nodeThreads, noStacks, readTarget } from './read.ts';
import { limits, type Reading, TargetMemory } from './target.ts';

const wasmDataStart = 4096;

function readWasm(bytes: Buffer): Reading {
  const memory = new TargetMemory((at, size) => bytes.subarray(at, at + size));
  const size = Math.min(bytes.length - wasmDataStart, limits.bytes);
  return goStacks(memory, [[wasmDataStart, size]], 'wasm');
}

const readGuest = (guest: Guest): Reading =>
  readTarget({
    program: guest.program?.file.path ?? '',
    memory: new TargetMemory((at, size) => readMemory(guest, at, size)),
    regions: fileRegionsOf(guest),
    threads: () => [...guest.threads.keys()].map((tid) => registersOf(guest, tid)),
  });

export function simulatedThreads({
  id,
  machine,
  process,
}: Pick<ProgramNode, 'id' | 'machine' | 'process'>): NodeThreads {
  if (process === undefined || process.isDead) return nodeThreads(id, []);
  const wasm = goMemoryOf(process);
  if (wasm !== undefined) return nodeThreads(id, [() => readWasm(wasm)]);
  const task = processTableOf(machine)
    .tasks.values()
    .find(({ tree }) => tree.process === process);
  return nodeThreads(id, task?.tree.guests.map((one) => () => readGuest(one)) ?? [() => noStacks]);
}
