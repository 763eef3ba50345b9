/** Records which of an adapter's clients a run used, and which commands Dissent had to emulate. */

import type { Call } from '#packages/core/client/connection';
import type { Workload } from '#workloads/workload';
import type { Session } from '../../system-kind/system.ts';
import type { Circumstances } from '../folder/folder.ts';

interface ClientUse {
  /** Returns the workload to run instead. */
  readonly watch: (workload: Workload<unknown>) => Workload<unknown>;
  /** For `test.json`; empty unless the system has an adapter. */
  used(): Pick<Circumstances, 'client'>;
}

/** Tracks which kind of client a test uses, and which of its operations are emulated. */
export function clientUse(session: Session): ClientUse {
  const { client: kind, prefix } = session;
  const emulated: Record<string, string> = {};
  const note = (request: Call): Call => {
    const by = emulated[request.f] ?? session.emulation?.(request);
    if (by !== undefined) emulated[request.f] = by;
    return request;
  };
  return {
    watch: (workload) =>
      kind === 'key-value'
        ? { ...workload, call: (op) => note(workload.call(op) as Call) }
        : workload,
    used: () =>
      kind ? { client: { kind, emulated, ...(prefix !== undefined && { prefix }) } } : {},
  };
}
