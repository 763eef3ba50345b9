/** The CPU time of this process, of the proxies that it has started, and of the whole host. Concurrent runs in one process share them. */

import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import type { HarnessUsage } from '#packages/core/metrics/usage';
import { hasProc } from '#packages/process-clock/proc';
import { msPerTick, procFile, readProcess } from './process-meter.ts';

const proxies = new Set<{ readonly pid: number | undefined; cpuMs: number }>();
let proxyCpuMs = 0;

/** Counts a local proxy or relay until the result is disposed of. Without a pid, it makes the proxies' usage unknown. */
export function trackProxy(pid: number | undefined): Disposable {
  const proxy = { pid, cpuMs: 0 };
  proxies.add(proxy);
  return { [Symbol.dispose]: () => void proxies.delete(proxy) };
}

/** Undefined if a proxy cannot be observed: it is external or remote, or there is no /proc. */
export function proxyUsage() {
  const proxyBusyMs: Record<string, number> = {};
  for (const proxy of proxies) {
    const { pid } = proxy;
    const cpuMs = pid && readProcess(pid)?.cpuMs;
    if (pid === undefined || cpuMs === undefined) return undefined;
    proxyCpuMs += cpuMs - proxy.cpuMs;
    proxy.cpuMs = cpuMs;
    const [runningNs = 0, runnableNs = 0] = procFile(pid, 'schedstat').split(' ').map(Number);
    proxyBusyMs[pid] = Math.round((runningNs + runnableNs) / 1e6) || cpuMs;
  }
  return { proxyCpuMs, proxyBusyMs };
}

/** `cpus()` omits soft interrupts, in which Linux carries loopback traffic, and reads files for every core. */
function busyMsByCore(): readonly number[] {
  if (!hasProc) return cpus().map(({ times }) => times.user + times.nice + times.sys + times.irq);
  return (readFileSync('/proc/stat', 'latin1').match(/^cpu\d.*/gm) ?? []).map((line) => {
    const [, user, nice, system, , , irq, softIrq, steal] = line.split(' ');
    return [user, nice, system, irq, softIrq, steal].reduce(
      (sum, ticks) => sum + msPerTick * Number(ticks ?? 0),
      0,
    );
  });
}

export function harnessUsage(): HarnessUsage {
  const { user, system } = process.cpuUsage();
  const cores = busyMsByCore();
  return {
    cores: Math.max(1, cores.length),
    cpuMs: Math.round((user + system) / 1000),
    eventLoopBusyMs: Math.round(performance.eventLoopUtilization().active),
    hostBusyMs: cores.reduce((sum, ms) => sum + ms, 0),
    ...proxyUsage(),
  };
}
