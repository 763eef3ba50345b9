/** `dissent check` accepts the histories of the workloads that need a real server. */

import { buildSpec } from 'dissent';
import { diagnoseTest } from '#src/run/validate/diagnosis';
import { skip } from '#test/support/skip';
import { assertValid } from '../own-histories.ts';

describe('checking the histories of real servers', () => {
  for (const [workload, system, options] of [
    ['watch', 'etcd', {}],
    ['predicate', 'postgres', { consistencyModels: ['serializable'] }],
  ] as const) {
    it(workload, async function () {
      const request = { system, world: 'real', nodes: 1, opTimeoutMs: 10_000 } as const;
      const { works, details } = await diagnoseTest(buildSpec(request, 1));
      if (!works) skip(this, details.join('; '));
      // Three clients could meet the commit race of docs/sql.md.
      await assertValid(
        workload,
        { ...request, ...(system === 'postgres' && { clients: 2 }) },
        options,
      );
    });
  }
});
