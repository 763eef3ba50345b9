/**
 * Changes a loaded Go runtime so that logging leaves no trace in its scheduler. Each patch selects
 * behaviour that the runtime could show anyway, and is skipped with a notice if the code looks
 * unfamiliar.
 */

import { basename } from 'node:path';
import { address, command, hint, limit } from '#packages/syscall-shim/protocol';
import type { VirtualProcess } from '../../../kernel/process.ts';
import { ints } from '../../descriptors/structs.ts';
import { goFunctions } from '../../diagnostics/symbols.ts';
import { type ElfFile, perFile, type Segment } from '../../elf/file.ts';
import type { Guest } from '../../guest.ts';
import { PROT, pageBytes, pageFloor } from '../../platform.ts';
import { words } from '../../words.ts';

/** Bytes at an address of the file. */
interface Code {
  readonly address: number;
  readonly bytes: Buffer;
}

type CodeOf = (name: string) => Code | undefined;

const fromHex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');

/** The address after each match. The pattern sees each byte as two hex digits and a space. */
function endsOf(pattern: RegExp, code: Code | undefined): number[] {
  if (code === undefined) return [];
  const matches = code.bytes.toString('hex').replace(/../g, '$& ').matchAll(pattern);
  return [...matches].map((match) => code.address + (match.index + match[0].length) / 3);
}

/**
 * The garbage of log lines would move each collection. The minimum heap grows from 4 to 128 MiB.
 */
function postponeCollection(codeOf: CodeOf): Code[] {
  const shiftLeftBy22 = /4[89] c1 e[0-7] 16 /g;
  return ['init', 'setGCPercent']
    .flatMap((name) => endsOf(shiftLeftBy22, codeOf(`runtime.(*gcControllerState).${name}`)))
    .map((end) => ({ address: end - 1, bytes: Buffer.of(27) }));
}

/**
 * They draw numbers for caches, profiles and hash seeds from the generator that orders `select`.
 */
// biome-ignore format: a table
const incidentalDraws = [
  'pcvalue', 'typeAssert', 'interfaceSwitch', 'fastexprand', 'makemap', 'makemap_small',
];

/** The increments of wyrand, whose state has 32 bits since Go 1.27. */
const increments = [
  { pattern: /(?<=4[89] b[89a-f] )2f 64 bd 78 64 1d 76 a0 /g, size: 8 },
  { pattern: /59 ca c5 53 /g, size: 4 },
];

/** With an increment of 0, wyrand returns its latest number again. */
function keepRandomState(codeOf: CodeOf): Code[] {
  return incidentalDraws.flatMap((name) =>
    increments.flatMap(({ pattern, size }) =>
      endsOf(pattern, codeOf(`runtime.${name}`)).map((end) => ({
        address: end - size,
        bytes: Buffer.alloc(size),
      })),
    ),
  );
}

const stubAddress = ({ loads }: ElfFile): number =>
  pageFloor((loads[0] as Segment).address) - pageBytes;

/** `Syscall` wakes the monitor thread. A write to the log cannot block, so `RawSyscall` will do. */
function writeLogDirectly(codeOf: CodeOf, stubAt: number): Code[] {
  const [write, usual, raw] = ['write', 'Syscall', 'RawSyscall'].map((name) =>
    codeOf(`syscall.${name}`),
  );
  // `mov $SYS_write, %eax`. Before Go 1.19, the arguments were on the stack.
  const usesRegisters = endsOf(/b8 01 00 00 00 /g, write).length > 0;
  if (!write || !usual || !raw || !usesRegisters) return [];
  const callEnd = endsOf(/e8 (?=.{12})/g, write)
    .map((operand) => operand + 4)
    .find((end) => end + write.bytes.readInt32LE(end - 4 - write.address) === usual.address);
  if (callEnd === undefined) return [];
  let stub = Buffer.alloc(0);
  const emit = (opcode: string, operand: Buffer): void => {
    stub = Buffer.concat([stub, fromHex(opcode), operand]);
  };
  const jump = (opcode: string, to: Code): void =>
    emit(opcode, ints(to.address - (stubAt + stub.length + fromHex(opcode).length + 4)));
  emit('48 81 fb', ints(limit.hints)); // cmp $hints, %rbx (the descriptor)
  jump('0f 83', usual); // jae
  emit('49 bc', words(address.hints)); // movabs $hints, %r12
  emit('41 f6 04 5c', Buffer.of(hint.isLog)); // testb $isLog, (%r12,%rbx,2)
  jump('0f 84', usual); // jz
  jump('e9', raw); // jmp
  return [
    { address: stubAt, bytes: stub },
    { address: callEnd - 4, bytes: ints(stubAt - callEnd) },
  ];
}

/** By what each patch protects from logging. A patch that does not apply is empty. */
const patchesOf = perFile((elf): Readonly<Record<string, readonly Code[]>> => {
  const functions = goFunctions(elf);
  const codeOf: CodeOf = (name) => {
    // A wrapper for assembly has the same name, and comes later.
    const found = functions.find((one) => one.name === name);
    return found && { address: found.address, bytes: elf.readLoaded(found.address, found.size) };
  };
  return {
    'garbage collection': postponeCollection(codeOf),
    'the order of select': keepRandomState(codeOf),
    'goroutine scheduling': writeLogDirectly(codeOf, stubAddress(elf)),
  };
});

function reportPatches({ simulation, machine }: VirtualProcess, elf: ElfFile): void {
  const runtime = `the Go runtime of ${basename(elf.hostPath)}`;
  const applied: string[] = [];
  for (const [subject, code] of Object.entries(patchesOf(elf))) {
    if (code.length > 0) applied.push(subject);
    else simulation.notice(`${runtime} could not be patched, so logging may change ${subject}`);
  }
  // Not again at each restart, which sequence diagrams would show.
  if (applied.length > 0 && machine.starts <= 1)
    simulation.record?.(machine.name, 'process', `patched ${runtime}: ${applied.join(', ')}`);
}

export function patchGoRuntime({ space, channel, tree }: Guest, elf: ElfFile, base: number): void {
  reportPatches(tree.process, elf);
  space.mapZeros(base + stubAddress(elf), pageBytes, PROT.READ | PROT.EXEC);
  const patches = Object.values(patchesOf(elf)).flat();
  const addresses = patches.flatMap((one) =>
    Array.from(one.bytes, (_, i) => base + one.address + i),
  );
  const data = Buffer.concat([words(...addresses), ...patches.map(({ bytes }) => bytes)]);
  channel.ask(command.patch, addresses.length, 0, 0, data);
}
