/** The programs' part of this is in test/integration/sim-programs/agreement.test.ts. */

import { assertSameVerdicts, temporaryStore } from './agreement.ts';

describe('a hunt and a single test of a built-in algorithm', () => {
  const store = temporaryStore();

  it('agree on violations', async () => {
    const systemOptions = { reads: 'local-leader', checkQuorum: false };
    const subject = { system: 'raft', systemOptions, workload: 'register', nodes: 3, rate: 40 };
    await assertSameVerdicts({ ...subject, nemesis: ['partition', 'pause'] }, store, 6);
  });
});
