/**
 * What `events.messages` costs.
 *
 *     node bench/message-events.ts                  memory, by the bytes that a leader sends
 *     node bench/message-events.ts ADAPTER [TESTS]  CPU time of a hunt's tests, with and without it
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { parseDocument } from 'yaml';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { LiveDecoder } from '#src/run/messages/live';
import { simulatedTrial } from '#src/run/programs/simulate-program';
import { loadSystemFile } from '#src/run/spec/system-files';
import { mappedIn } from '#src/system-kind/messages/mapping';
import { MessageReader } from '#src/system-kind/messages/reader';
import { ownCpuSeconds } from './tree-cpu.ts';

const entries = 2000;

function usedBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc(); gc()');
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

function measureMemory(valueBytes: number, copies: number): void {
  const log = {
    prevIndex: 'prev',
    commit: 'prev',
    entries: 'entries',
    entryTerm: 'term',
    entryValue: 'data',
  };
  const messages = { appendEntries: { type: 'append', term: 'term', ...log } };
  const events: object[] = [];
  const reader = new MessageReader(mappedIn({ messages }), (_, event) => events.push(event));
  const decoder = new LiveDecoder({}, (message) => reader.read(message));
  const [before, data] = [usedBytes(), 'x'.repeat(valueBytes)];
  let sent = 0;
  for (let prev = 0; prev < entries; prev += 1) {
    const bytes = Buffer.from(
      JSON.stringify({ type: 'append', term: 1, prev, entries: [{ term: 1, data }] }),
    );
    for (let i = 0; i < copies; i += 1)
      decoder.onWrite({ from: 'n1', to: 'n2' }, bytes, reader)?.();
    sent += copies * bytes.length;
  }
  const kept = ((usedBytes() - before) / 1e6).toFixed(1);
  const { count } = reader.summary(decoder.undecoded()).mappings['messages.appendEntries'] ?? {};
  console.log(
    `${(sent / 1e6).toFixed(1)} MB in ${count} messages: ${events.length} events, ${kept} MB kept`,
  );
}

/**
 * Both get the tests of the adapter without mappings, in alternating order. Only equal executions
 * compare: mappings reveal the leader to faults, unless `leads` or log events do.
 */
async function measureCpu(file: string, tests: number): Promise<void> {
  const adapter = parseDocument(readFileSync(file, 'utf8'));
  if (!adapter.deleteIn(['events', 'messages'])) throw new RangeError(`${file} maps no messages`);
  adapter.set('name', 'unmapped');
  const plainFile = `${file}.unmapped.yaml`;
  writeFileSync(plainFile, String(adapter), { flag: 'wx' });
  using _ = { [Symbol.dispose]: () => rmSync(plainFile) };
  const plain = { system: await loadSystemFile(plainFile), systemFile: plainFile };
  const mapped = { system: await loadSystemFile(file), systemFile: file };
  const seconds = new Map([plain, mapped].map((side) => [side, 0]));
  const { isNative, supported } = await simulatedTrial(drawTest(plain, 1));
  let identical = 0;
  // Seed 0 starts the worker.
  for (let seed = 0; seed <= tests; seed += 1) {
    const spec = drawTest({ ...plain, isNative, ...supported }, seed);
    const hashes = new Set<unknown>();
    const spent = new Map<typeof plain, number>();
    for (const side of seed % 2 === 0 ? [plain, mapped] : [mapped, plain]) {
      const before = ownCpuSeconds();
      hashes.add((await runSimulated({ ...spec, ...side }, {})).traceHash);
      spent.set(side, ownCpuSeconds() - before);
    }
    const times = [plain, mapped].map((side) => spent.get(side)?.toFixed(2)).join(' and ');
    console.error(
      `seed ${seed}: ${times} CPU s${hashes.size > 1 ? ', in different executions' : ''}`,
    );
    if (seed === 0 || hashes.size > 1) continue;
    identical += 1;
    for (const [side, own] of spent) seconds.set(side, (seconds.get(side) ?? 0) + own);
  }
  if (identical === 0)
    throw new RangeError('all executions differ; add `leads` or `events.leader`');
  const [without = 0, withMappings = 0] = seconds.values();
  console.log(
    `${identical} of ${tests} tests with the same execution: ${without.toFixed(1)} CPU s without mappings, ` +
      `${withMappings.toFixed(1)} with them (${(100 * (withMappings / without - 1)).toFixed(0)} % more)`,
  );
}

const [file, tests = '40'] = process.argv.slice(2);
if (file !== undefined) await measureCpu(file, Number(tests));
else {
  measureMemory(100, 1);
  measureMemory(100, 100);
  measureMemory(250_000, 1);
}
