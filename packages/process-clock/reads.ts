/**
 * Detects whether processes read their patched clock. The patch cannot count its calls, because its
 * page is read-only, but the kernel tracks whether that page was accessed: see
 * proc_pid_clear_refs(5).
 */

import { readFile, writeFile } from 'node:fs/promises';

async function isReferenced(pid: number): Promise<boolean> {
  const maps = await readFile(`/proc/${pid}/smaps`, 'latin1');
  return Number(/\[vdso\]\n.*?^Referenced: +(\d+)/ms.exec(maps)?.[1]) > 0;
}

async function clear(pid: number): Promise<boolean> {
  // Patching has just accessed the page, so this kernel does not track it.
  if (!(await isReferenced(pid))) return false;
  await writeFile(`/proc/${pid}/clear_refs`, '2');
  // Only this mode flushes the TLB, whose entries would hide later accesses.
  await writeFile(`/proc/${pid}/clear_refs`, '4');
  return true;
}

/**
 * Call it right after the clocks were set, and the result before they are next set or read back.
 * That says whether any of the processes has read its clock, or undefined if it cannot be known.
 */
export function watchReads(pids: readonly number[]): () => Promise<boolean | undefined> {
  const cleared = pids.map((pid) => clear(pid).catch(() => false));
  return async () => {
    const seen = await Promise.all(
      pids.map(async (pid, i) =>
        (await cleared[i]) ? isReferenced(pid).catch(() => undefined) : undefined,
      ),
    );
    return seen.includes(true) || (seen.includes(undefined) ? undefined : false);
  };
}
