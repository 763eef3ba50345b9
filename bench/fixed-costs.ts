/**
 * The CPU time that a user waits for first: the replay of a shrunk repro and the first test of a
 * hunt of a small Rust service, and the rate of a hunt of a Java service with a Java client.
 *
 *     npm run bench -- fixed-costs [--only rust|java] [--work DIR] [--cpu-seconds 120] [DISSENT...]
 *
 * Each DISSENT is an executable, such as an archive's bin/dissent or a checkout's bin/dissent.js.
 * It needs x86-64 Linux, cargo, a JDK and Maven. The builds and repros in `--work` are reused.
 */

import { cpSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import { withCpuTime } from './tree-cpu.ts';

const root = join(import.meta.dirname, '..');
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string' },
    work: { type: 'string', default: join(root, '.cache/fixed-costs') },
    'cpu-seconds': { type: 'string', default: '120' },
  },
});
const work = resolve(values.work);
const builds = (positionals.length > 0 ? positionals : [join(root, 'bin/dissent.js')]).map((one) =>
  resolve(one),
);
const hunt = 'hunt dissent.yaml --world sim --workers 1 --time-budget 100000'.split(' ');

async function prepareRust(): Promise<void> {
  cpSync(join(root, 'examples/tinyraft'), join(work, 'rust'), { recursive: true });
  process.chdir(join(work, 'rust'));
  if (!existsSync('target/debug/tinyraft'))
    await execa('cargo', ['build', '--target-dir', 'target']);
  // What 0.4.0 can read too. Without a declared election timeout, a hunt measures it.
  const { name, command, peers, client } = parse(readFileSync('dissent.yaml', 'utf8'));
  writeFileSync('dissent.yaml', stringify({ name, command, peers, client }));
}

async function prepareJava(): Promise<void> {
  cpSync(join(root, 'bench/fixed-costs/java'), join(work, 'java'), { recursive: true });
  process.chdir(join(work, 'java'));
  if (existsSync('Client.class')) return;
  const example = join(root, 'examples/java-kv');
  cpSync(join(example, 'pom.xml'), 'pom.xml');
  // With its bug, the example would end the hunt at once.
  const server = readFileSync(join(example, 'src/main/java/Server.java'), 'utf8');
  writeFileSync('Server.java', server.replace('EVENTUAL_CONSISTENCY', 'LINEARIZABLE'));
  await execa`mvn -B -q dependency:copy-dependencies -DoutputDirectory=lib -Dmdep.stripVersion`;
  await execa`javac -cp lib/* -d . Server.java ${join(root, 'examples/clients/Client.java')}`;
}

/** The first build finds and shrinks the repro for all, so name the oldest first. */
async function replayCost(dissent: string): Promise<string> {
  const find = () => globSync('found/*.repro.json')[0];
  const flags = '--nodes 3 --nemesis power-loss --runs 50 --shrink-budget 60 --out found'.split(
    ' ',
  );
  if (find() === undefined) await execa(dissent, [...hunt, ...flags], { reject: false });
  const seconds: number[] = [];
  for (let i = 0; i < 3; i += 1) {
    const { stdout, stderr, cpuSeconds } = await withCpuTime(dissent, ['replay', find() ?? '']);
    if (!stdout.includes('Same outcome'))
      throw new Error(`the repro did not fail: ${stdout}${stderr}`);
    seconds.push(cpuSeconds);
  }
  return `replay: ${seconds.toSorted((a, b) => a - b)[1]?.toFixed(1)} CPU s (median of 3)`;
}

/** Until the hunt has stored a result: how often it prints depends on the terminal. */
async function firstTestCost(dissent: string): Promise<string> {
  rmSync('store', { recursive: true, force: true });
  const [stop, file] = [new AbortController(), 'store/hunt/latest/results.jsonl'];
  let seconds = 0;
  const { stderr } = await withCpuTime(dissent, hunt, stop.signal, (used) => {
    if (!stop.signal.aborted) seconds = used;
    if (existsSync(file) && readFileSync(file, 'utf8').trim().includes('\n')) stop.abort();
  });
  if (!stop.signal.aborted) throw new Error(`the hunt reported no test: ${stderr}`);
  return `first test of a hunt: ${seconds.toFixed(1)} CPU s`;
}

/** Start-up included. The store is in memory, so its nodes are not killed. */
async function huntRate(dissent: string): Promise<string> {
  const [stop, limit] = [new AbortController(), Number(values['cpu-seconds'])];
  const flags = '--nemesis partition,pause,slow-link,reset --json'.split(' ');
  const { stdout, cpuSeconds } = await withCpuTime(
    dissent,
    [...hunt, ...flags],
    stop.signal,
    (used) => {
      if (used >= limit) stop.abort();
    },
  );
  const { runs = 0, undecided = 0, idle = 0, failures = [] } = JSON.parse(stdout);
  const tests = runs - undecided - idle;
  const rate = ((60 * tests) / Math.min(limit, cpuSeconds)).toFixed(1);
  return `${tests} conclusive tests of ${runs}, ${failures.length} failed: ${rate} per CPU minute`;
}

const subjects = {
  rust: { prepare: prepareRust, measures: [replayCost, firstTestCost] },
  java: { prepare: prepareJava, measures: [huntRate] },
};
if (values.only !== undefined && !Object.hasOwn(subjects, values.only))
  throw new Error('--only: rust or java');

for (const [name, { prepare, measures }] of Object.entries(subjects)) {
  if ((values.only ?? name) !== name) continue;
  await prepare();
  for (const dissent of builds) {
    for (const measure of measures) console.log(`${dissent}  ${name}  ${await measure(dissent)}`);
  }
}
