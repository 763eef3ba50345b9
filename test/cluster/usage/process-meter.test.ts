import assert from 'node:assert/strict';
import { processMeter } from '#src/cluster/usage/process-meter';

/** A chain of processes, each the child of the previous one. The last has used 500 ms and 4 KiB. */
function chain(length) {
  const table = new Map(
    Array.from({ length }, (_, i) => [
      i + 1,
      { parent: i, startTime: '1', cpuMs: 0, childCpuMs: 0, diskBytes: 0 },
    ]),
  );
  Object.assign(table.get(length), { cpuMs: 500, diskBytes: 4096 });
  /** As the kernel does when a parent waits for its child. */
  const reapLast = () => {
    const child = table.get(table.size);
    const parent = table.get(child.parent);
    table.delete(table.size);
    parent.childCpuMs += child.cpuMs + child.childCpuMs;
    parent.diskBytes += child.diskBytes;
  };
  return { table, reapLast };
}

describe('the usage of a process tree', () => {
  for (const [order, sorted] of Object.entries({
    'parents first': (pids) => pids,
    'children first': (pids) => pids.toReversed(),
  })) {
    it(`counts a child once if it is reaped at any point of a sample, ${order}`, () => {
      for (const reaped of [1, 2]) {
        for (let at = 1; at <= 15; at += 1) {
          const { table, reapLast } = chain(3);
          let reads = 0;
          const sample = processMeter(
            () => sorted([...table.keys()]),
            (pid) => {
              reads += 1;
              if (reads === at) for (let i = 0; i < reaped; i += 1) reapLast();
              return table.has(pid) ? { ...table.get(pid) } : undefined;
            },
          );
          const { cpuMs, diskBytes } = Array.from({ length: 8 }, sample).at(-1);
          assert.equal(table.size, 3 - reaped);
          assert.deepEqual([cpuMs, diskBytes], [500, 4096], `${reaped} reaped at read ${at}`);
        }
      }
    });
  }
});
