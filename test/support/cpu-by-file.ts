/**
 * Samples the CPU time of each mocha worker and its descendants. The kernel's total for reaped
 * children covers short-lived commands, but not simulation workers, for which nobody waits.
 */

import { readdirSync, readFileSync } from 'node:fs';

const sampleMs = 500;
const ticksPerSecond = 100;

/** Empty once the process is gone. */
function read(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/** The fields after the name. */
const statOf = (pid: string): string[] =>
  read(pid, 'stat')
    .replace(/^.*\) /s, '')
    .split(' ');

/** With those of its reaped children. */
const ticksOf = (pid: string): number =>
  statOf(pid)
    .slice(11, 15)
    .reduce((sum, ticks) => sum + Number(ticks), 0);

/** The returned map keeps growing: seconds by the titles of `worker-title.ts`. Linux only. */
export function sampleCpuByFile(): ReadonlyMap<string, number> {
  const secondsByFile = new Map<string, number>();
  const ticksByWorker = new Map<string, number>();
  // Remembered, so that orphans keep their worker and unrelated processes are read once.
  let workerByPid = new Map<string, string | undefined>();

  function workerOf(pid: string): string | undefined {
    if (workerByPid.has(pid)) return workerByPid.get(pid);
    const [, parent] = statOf(pid);
    return parent === `${process.pid}` ? pid : parent && workerOf(parent);
  }

  function sample(): void {
    const pids = readdirSync('/proc').filter((name) => /^\d/.test(name));
    workerByPid = new Map(pids.map((pid) => [pid, workerOf(pid)]));
    for (const [worker, tree] of Map.groupBy(pids, workerOf)) {
      if (worker === undefined) continue;
      const [title] = read(worker, 'cmdline').split('\0');
      if (title === '' || title.startsWith('/')) continue;
      const ticks = tree.reduce((sum, pid) => sum + ticksOf(pid), 0);
      // The sum drops when an orphan exits, which loses one sample.
      const seconds = Math.max(0, ticks - (ticksByWorker.get(worker) ?? 0)) / ticksPerSecond;
      ticksByWorker.set(worker, ticks);
      secondsByFile.set(title, (secondsByFile.get(title) ?? 0) + seconds);
    }
  }

  if (process.platform === 'linux') setInterval(sample, sampleMs).unref();
  return secondsByFile;
}
