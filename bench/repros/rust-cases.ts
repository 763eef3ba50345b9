/** Builds the cases of tinyraft and of the planted bugs: with the bug, edited, and fixed. */

import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { heldOut } from '../protocol-bugs/bugs/held-out.ts';
import { operationsHeldOut } from '../protocol-bugs/bugs/operations-held-out.ts';
import { operationsTuning } from '../protocol-bugs/bugs/operations-tuning.ts';
import { tuning } from '../protocol-bugs/bugs/tuning.ts';
import { adapterName, build, writePlanted } from '../protocol-bugs/build.ts';

/** A file below `src`, and the arguments of `replace`. */
type Change = readonly [file: string, from: string | RegExp, to: string];

interface Variant {
  readonly changes: readonly Change[];
  readonly rustc?: readonly string[];
}

interface Crate {
  readonly folder: string;
  readonly target: string;
  readonly binary: string;
}

const atStart = (code: string): Variant => ({
  changes: [['main.rs', /^fn main\(.*/m, `$&\n${code}`]],
});

const unrelatedEdits = (random: string, interval: Change): Record<string, Variant> => ({
  'edit-allocation': atStart(
    'let _map = std::hint::black_box(std::collections::HashMap::from([(0, vec![1u8; 300_000])]));',
  ),
  'edit-thread': atStart(
    'std::thread::spawn(|| loop { std::thread::sleep(std::time::Duration::from_millis(370)) });',
  ),
  'edit-random': atStart(random),
  'edit-interval': { changes: [interval] },
  'edit-optimization': { changes: [], rustc: ['-Copt-level=2'] },
});

/** Leaves the sources as they were. */
function compile(crate: Crate, { changes, rustc = [] }: Variant, output: string): void {
  if (existsSync(output)) return;
  console.error(`building ${output}`);
  using undo = new DisposableStack();
  for (const [file, from, to] of changes) {
    const path = join(crate.folder, 'src', file);
    const text = readFileSync(path, 'utf8');
    if (text.replace(from, to) === text) throw new Error(`${path} has no ${from}`);
    undo.defer(() => writeFileSync(path, text));
    writeFileSync(path, text.replace(from, to));
  }
  const args = ['rustc', '--quiet', `--target-dir=${crate.target}`, '--', ...rustc];
  execFileSync('cargo', args, { cwd: crate.folder, stdio: 'pipe' });
  copyFileSync(join(crate.target, 'debug', crate.binary), output);
}

function writeAdapter(folder: string, variant: string, text: string, binary: string): void {
  // Release 0.5.0 knows none of these fields.
  const { world: _world, repros: _repros, build: _build, command, ...adapter } = parse(text);
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `${variant}.yaml`);
  writeFileSync(file, stringify({ ...adapter, command: command.replace(/^\S+/, binary) }));
}

export const voteFix: Change = [
  'raft.rs',
  'self.storage.save_vote(term, None)?;',
  'if term > self.term() { $& }',
];
export const syncFix: Change = [
  'storage.rs',
  /self\.file\.flush\(\)$/m,
  '$&?; self.file.get_ref().sync_data()',
];

/** Each case has the fix of the other bug. */
export function prepareTinyraft(work: string): void {
  const folder = join(work, 'builds', 'tinyraft');
  cpSync(join(import.meta.dirname, '../../examples/tinyraft'), folder, { recursive: true });
  const crate = { folder, target: join(folder, 'target'), binary: 'tinyraft' };
  const edits = unrelatedEdits(
    'for _ in 0..7 { std::hint::black_box(std::hash::RandomState::new()); }',
    ['raft.rs', 'from_millis(150)', 'from_millis(130)'],
  );
  const adapter = readFileSync(join(folder, 'dissent.yaml'), 'utf8');
  const bugs = [
    ['double-vote', voteFix, syncFix],
    ['lost-entry', syncFix, voteFix],
  ] as const;
  for (const [bug, fix, otherFix] of bugs) {
    const variants = { buggy: { changes: [] }, fixed: { changes: [fix] }, ...edits };
    for (const [name, variant] of Object.entries<Variant>(variants)) {
      const binary = join(folder, `${bug}-${name}`);
      compile(crate, { ...variant, changes: [otherFix, ...variant.changes] }, binary);
      writeAdapter(join(work, bug), name, adapter, binary);
    }
  }
}

/** `cache`: that of `protocol-bugs`. */
export function preparePlanted(work: string, cache: string, names: readonly string[]): void {
  const bugs = [...tuning, ...heldOut, ...operationsTuning, ...operationsHeldOut];
  const chosen = bugs.filter(({ name }) => names.includes(name));
  if (chosen.length === 0) return;
  const built = build(cache, bugs);
  const folder = writePlanted(cache, bugs);
  const binaries = new Map([
    ['buggy', join(built, 'planted', 'server')],
    ['fixed', join(built, 'control', 'server')],
  ]);
  const interval: Change = ['serve.rs', 'from_millis(50)', 'from_millis(47)'];
  const edits = unrelatedEdits('std::hint::black_box(rand::random::<u64>());', interval);
  for (const [name, variant] of Object.entries(edits)) {
    const binary = join(built, 'planted', name);
    compile({ folder, target: join(cache, 'target'), binary: 'server' }, variant, binary);
    binaries.set(name, binary);
  }
  for (const { name, server } of chosen) {
    const adapter = readFileSync(join(built, 'planted', adapterName(server, 'events')), 'utf8');
    for (const [variant, binary] of binaries)
      writeAdapter(join(work, name), variant, adapter.replace('bug: none', `bug: ${name}`), binary);
  }
}
