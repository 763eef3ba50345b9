/** Writes the inputs of the features. None of this is timed. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { serializeHistory } from '#packages/core/history/index';
import { stream } from '#packages/core/random/random';
import { analyze } from '#src/index';
import { simulate, simulation } from '#test/checkers/transactions/simulate';
import { writeRecordedRun } from '../analyze/recorded-run.ts';

const root = join(import.meta.dirname, '../..');
const argsOf = (line: string): string[] => [join(root, 'bin/dissent.js'), ...line.split(' ')];
const dissent = (line: string): string =>
  execFileSync(process.execPath, argsOf(line), { encoding: 'utf8', stdio: 'pipe' });

const times = (size: number): number[] => Array.from({ length: size }, (_, i) => i + 1);

type Writer = (folder: string, size: number, seed: number) => string | Promise<string>;

const writers = {
  async run(folder, operations, seed) {
    writeRecordedRun(folder, operations, seed);
    await analyze(folder);
    return folder;
  },
  transactions(folder, transactions, seed) {
    const settings = { ...simulation, kind: 'list', transactions, writesPerKey: 30 } as const;
    const file = join(folder, 'history.jsonl');
    writeFileSync(file, serializeHistory(simulate(stream(seed, 'bench'), settings)));
    return file;
  },
  /** The repro of a stale read, as a hunt saves it before shrinking. */
  repro(folder, rate, seed) {
    const options = '--system-options {"reads":"local-leader"} --workload register --time 10';
    const line = `hunt raft ${options} --rate ${rate} --nemesis partition --seed ${seed} --runs 1000 --workers 1 --shrink-budget 0 --out ${folder} --json`;
    const { stdout } = spawnSync(process.execPath, argsOf(line), { encoding: 'utf8' });
    const [failure] = (JSON.parse(stdout) as { failures: { repro: string }[] }).failures;
    if (failure === undefined) throw new Error('the hunt for a repro found no failure');
    return realpathSync(failure.repro);
  },
  store(folder, runs, seed) {
    dissent(`test raft --world sim --time 2 --seed ${seed} --out ${folder}`);
    const first = realpathSync(join(folder, 'latest'));
    for (const i of times(runs - 1))
      cpSync(first, join(`${dirname(first)}-${i}`, basename(first)), { recursive: true });
    return folder;
  },
  /** The results of all shards of a hunt, separated by spaces. */
  shards(folder, of, seed) {
    const line = `hunt raft --runs 10 --seed ${seed} --workers 1 --out ${folder} --json`;
    const result: object = JSON.parse(dissent(line));
    const files = times(of).map((index) => {
      const file = join(folder, `${index}.json`);
      writeFileSync(file, JSON.stringify({ ...result, shard: { index, of } }));
      return file;
    });
    return files.join(' ');
  },
  comparison(folder, _rounds, seed) {
    dissent(`compare raft paxos --world sim --time 3 --rounds 1 --seed ${seed} --out ${folder}`);
    return realpathSync(join(folder, 'latest'));
  },
  project(folder, files) {
    const library = join(root, 'examples/basic-raft');
    cpSync(library, folder, { recursive: true });
    mkdirSync(join(folder, 'src/more'));
    for (const i of times(files))
      cpSync(join(library, 'src/raft.js'), join(folder, `src/more/raft-${i}.js`));
    return folder;
  },
} satisfies Record<string, Writer>;

export type InputKind = keyof typeof writers;

/** Writes an input into a new folder, which is the working directory, and returns its path. */
export const writeInput = async (kind: InputKind, folder: string, size: number, seed: number) =>
  (writers[kind] as Writer)(folder, size, seed);
