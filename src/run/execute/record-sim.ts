/**
 * Simulates a test into a run folder. It leaves the same files as a real run, so that the analysis
 * is the same.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { writeTest } from '../folder/folder.ts';
import { writeRemoved } from '../folder/removed-directories.ts';
import { runFiles } from '../folder/run-files.ts';
import { append, writeHistory } from '../folder/write-files.ts';
import { programDigestField } from '../program-files/digest.ts';
import { rolesOf } from '../spec/roles.ts';
import { clusterInWords, progressOn, type RunInFolder } from './run-in-folder.ts';
import { simulate } from './simulate.ts';
import type { SimulatedRun } from './simulated-run.ts';

/** Creates the directory in which a run keeps its events and logs until it writes their files. */
function spoolIn(folder: string): Disposable & { readonly path: string } {
  const path = resolve(folder, runFiles.spool);
  mkdirSync(path, { recursive: true });
  // The repetition of a run that has failed may still create a file.
  const remove = (): void => rmSync(path, { recursive: true, force: true, maxRetries: 3 });
  return { path, [Symbol.dispose]: remove };
}

/** Simulates a test, and writes its run folder without analyzing it. Rejects as `simulate` does. */
export async function recordSimulated(run: RunInFolder, isVerified = true): Promise<SimulatedRun> {
  const { folder, status, core, signal, inspectPort } = run;
  const startedAt = new Date().toISOString();
  // Virtual time starts at 0, in histories as in traces.
  const begun = { startedAt, originNs: 0, ...(core && { core }), ...programDigestField(run.spec) };
  writeTest(folder, { spec: run.spec, circumstances: begun });
  status.phase(`simulating ${clusterInWords(run.spec)}`);
  using spool = spoolIn(folder);
  const simulated = await simulate(run.spec, {
    core: core ?? 'all',
    hash: true,
    measure: true,
    isVerified,
    inspectPort,
    files: { folder },
    spool: spool.path,
    ...(signal && { signal }),
    onProgress: progressOn(run),
  });
  const { spec = run.spec, history, traceHash, build, removed = [], neverStored = [] } = simulated;
  const version = build?.version?.replace(/^v/, '') ?? simulated.version;
  writeHistory(join(folder, runFiles.history), history);
  const probes = simulated.probes.map((record) => `${JSON.stringify(record)}\n`);
  append(join(folder, runFiles.probes), probes.join(''));
  // The decoders are loaded on demand, since built-in algorithms have no event log.
  const events = simulated.spooledEvents && (await import('./record-events.ts'));
  const notes = (await events?.recordEvents(run, simulated)) ?? [];
  const byMs = (timeNs: number): number => Date.parse(startedAt) + Math.ceil(timeNs / 1e6);
  await writeRemoved(
    folder,
    removed.map(({ node, path, timeNs }) => ({ node, path, byMs: byMs(timeNs) })),
  );
  writeTest(folder, {
    spec,
    circumstances: {
      ...begun,
      groups: rolesOf(spec).groups,
      traceHash,
      version,
      isNative: simulated.isNative,
      ...(neverStored.length > 0 && { neverStored: [...neverStored] }),
      ...(notes.length > 0 && { messageNotes: notes }),
    },
  });
  return simulated;
}
