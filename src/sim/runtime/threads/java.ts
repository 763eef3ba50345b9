/** The platform threads of HotSpot on x86-64, through interpreted and compiled frames. */

import type { Stack, StackFrame } from '#reports/threads/types';
import { architecture } from '../native/arch/abi.ts';
import { HotSpot } from './hotspot.ts';
import { limits, readable, type TargetMemory } from './target.ts';

/** Relative to the frame pointer. */
const interpreted = { returnAddress: 8, senderSp: -8, method: -24, bcp: -64 } as const;
const freeSegment = 0xff;

/** Each byte of a heap's segment map is a distance back towards the start of its block. */
function blobAt(vm: HotSpot, pc: number): number {
  const { word, u8 } = vm.memory;
  const heaps = vm.pointer(0, 'CodeCache::_heaps');
  for (let i = 0; i < vm.int(heaps, 'GrowableArrayBase::_len'); i += 1) {
    const heap = word(vm.pointer(heaps, 'GrowableArray<int>::_data') + 8 * i);
    const space = heap + vm.at('CodeHeap::_memory');
    const low = vm.pointer(space, 'VirtualSpace::_low');
    if (pc < low || pc >= vm.pointer(space, 'VirtualSpace::_high')) continue;
    const map = vm.pointer(heap + vm.at('CodeHeap::_segmap'), 'VirtualSpace::_low');
    const segmentBytes = 2 ** vm.int(heap, 'CodeHeap::_log2_segment_size');
    let segment = Math.floor((pc - low) / segmentBytes);
    if (u8(map + segment) === freeSegment) break;
    while (u8(map + segment) > 0) segment -= u8(map + segment);
    return low + segment * segmentBytes + vm.at('HeapBlock');
  }
  throw new RangeError('not Java code');
}

/** Where the parts of a compiled method are. Newer releases keep some outside its blob. */
function partsOf(vm: HotSpot, blob: number) {
  const offset = (name: string): number => vm.int(blob, `nmethod::_${name}_offset`);
  if (vm.has('CompiledMethod::_scopes_data_begin')) {
    return {
      code: vm.pointer(blob, 'CodeBlob::_code_begin'),
      deoptimizer: vm.pointer(blob, 'CompiledMethod::_deopt_handler_begin'),
      pcs: blob + offset('scopes_pcs'),
      pcsEnd: blob + offset('dependencies'),
      scopes: vm.pointer(blob, 'CompiledMethod::_scopes_data_begin'),
      metadata: blob + offset('metadata'),
    };
  }
  const data = vm.pointer(blob, 'nmethod::_immutable_data');
  return {
    code: blob + vm.int(blob, 'CodeBlob::_code_offset'),
    // Java 26 renamed it.
    deoptimizer:
      blob +
      offset(vm.has('nmethod::_deopt_handler_offset') ? 'deopt_handler' : 'deopt_handler_entry'),
    pcs: data + offset('scopes_pcs'),
    pcsEnd: data + offset('scopes_data'),
    scopes: data + offset('scopes_data'),
    metadata:
      vm.pointer(blob, 'CodeBlob::_mutable_data') + vm.int(blob, 'CodeBlob::_relocation_size'),
  };
}

/** The inlined methods, and then the compiled one. A stub has none. */
function* compiledFrames(vm: HotSpot, blob: number, pc: number, sp: number) {
  const { memory } = vm;
  const kind = memory.string(vm.pointer(blob, 'CodeBlob::_name'));
  if (kind === 'native nmethod')
    yield vm.frame(vm.pointer(blob, 'CompiledMethod::_method', 'nmethod::_method'), 0);
  if (kind !== 'nmethod') return;
  const { code, deoptimizer, pcs, pcsEnd, scopes, metadata } = partsOf(vm, blob);
  const original =
    pc === deoptimizer ? memory.word(sp + vm.int(blob, 'nmethod::_orig_pc_offset')) : pc;
  let at = pcs;
  while (at < pcsEnd && vm.int(at, 'PcDesc::_pc_offset') !== original - code) at += vm.at('PcDesc');
  if (at >= pcsEnd) throw new RangeError('not a call site');
  for (let scope = vm.int(at, 'PcDesc::_scope_decode_offset'); scope !== 0;) {
    const next = memory.stream(scopes + scope);
    scope = vm.unsigned(next);
    const method = memory.word(metadata + 8 * (vm.unsigned(next) - 1));
    yield vm.frame(method, vm.unsigned(next) - 1);
  }
}

/** From the frame in which the thread left Java code. A thread that is running there has none. */
function* unwind(vm: HotSpot, thread: number): Generator<StackFrame> {
  const { word } = vm.memory;
  const anchor = thread + vm.at('JavaThread::_anchor');
  let sp = vm.pointer(anchor, 'JavaFrameAnchor::_last_Java_sp');
  let fp = vm.pointer(anchor, 'JavaFrameAnchor::_last_Java_fp');
  let pc = vm.pointer(anchor, 'JavaFrameAnchor::_last_Java_pc') || word(sp - 8);
  if (vm.pointer(thread, 'JavaThread::_current_pending_monitor') !== 0)
    yield { name: 'monitorenter', place: '', origin: 'runtime' };
  const queue = vm.pointer(0, 'AbstractInterpreter::_code');
  const start = vm.pointer(queue, 'StubQueue::_stub_buffer');
  const end = start + vm.int(queue, 'StubQueue::_buffer_limit');
  for (;;) {
    if (pc >= start && pc < end) {
      const method = word(fp + interpreted.method);
      yield vm.frame(method, word(fp + interpreted.bcp) - vm.bytecodeOf(method));
      [pc, sp, fp] = [
        word(fp + interpreted.returnAddress),
        word(fp + interpreted.senderSp),
        word(fp),
      ];
    } else {
      const blob = blobAt(vm, pc);
      const words = vm.int(blob, 'CodeBlob::_frame_size');
      // The stub through which the VM calls Java.
      if (words <= 0) return;
      yield* compiledFrames(vm, blob, pc, sp);
      sp += 8 * words;
      [pc, fp] = [word(sp - 8), word(sp - 16)];
    }
  }
}

export function javaStacks(memory: TargetMemory, addressOf: (name: string) => number): Stack[] {
  if (architecture !== 'x64') throw new Error('that needs x86-64');
  const vm = new HotSpot(memory, addressOf);
  const list = vm.pointer(0, 'ThreadsSMRSupport::_java_thread_list');
  const length = Math.min(limits.threads, vm.int(list, 'ThreadsList::_length'));
  const threads = vm.pointer(list, 'ThreadsList::_threads');
  return Array.from({ length }, (_, i) => ({
    kind: 'thread',
    frames: readable(unwind(vm, memory.word(threads + 8 * i)), limits.frames),
  }));
}
