/** Startup fails fast if a node exits after its first successful probe. */

import assert from 'node:assert/strict';
import type { UserProgram, UserView } from '#src/adapter/program';
import { formCluster, untilAllRespond } from '#src/adapter/ready';
import { eventsOf } from '#src/adapter/stepped/events';
import type { System } from '#src/adapter/system';
import type { RealCluster } from '#src/cluster/real-world';

const exit = {
  node: 'n2',
  atNs: 0,
  code: 1,
  signal: null,
  lastLines: ['Error: listen EADDRINUSE'],
};
const cluster = {
  nodes: ['n1', 'n2'],
  exits: [exit],
  statuses: async () => new Map(),
  logFile: (node: string) => `/run/nodes/${node}/log`,
} as unknown as RealCluster<UserView>;
const program = { at: () => ({}), lastError: () => undefined } as unknown as UserProgram;
const system = { form: () => new Promise(() => undefined) } as unknown as System;
const expectedError = {
  name: 'BadInput',
  message:
    /^mine\.yaml: .*node n2 exited .*code 1; .*\n +Error: listen EADDRINUSE\n +next: open \/run\/nodes\/n2\/log$/,
};

describe('stepped nodes without a leader', () => {
  /** Resolves with the number of polls. */
  async function start(events: string[], startTimeoutMs: number): Promise<number> {
    let polls = 0;
    const statuses = async () => new Map([['n1', { poll: ++polls }]]);
    await untilAllRespond(
      'mine.yaml',
      Object({ events: eventsOf(), startTimeoutMs }),
      Object({
        recorder: { matches: new Map(events.map((ev) => [ev, { count: events.length }])) },
      }),
      Object({ ...cluster, nodes: ['n1'], exits: [], statuses }),
      { signal: new AbortController().signal, options: { electionTimeoutMs: 1 } },
    );
    return polls;
  }

  it("get requests after ten of the run's election timeouts", async () =>
    assert.ok((await start([], 1000)) <= 2));

  it('do not start if they stop campaigning without a leader', () =>
    assert.rejects(start(['becomeCandidate'], 20), /no node leads/));

  it('start at their timeout if their elections keep failing', async () =>
    assert.ok((await start(Array(3).fill('becomeCandidate'), 20)) >= 1));
});

describe('a node that exits during startup', () => {
  it('is reported immediately, with its error and log path', async () => {
    const { signal } = new AbortController();
    await assert.rejects(
      untilAllRespond('mine.yaml', system, program, cluster, { signal, options: {} }),
      expectedError,
    );
  });

  it('is reported while `form` waits for it', async () => {
    await assert.rejects(formCluster(system, 'mine.yaml', program, cluster), expectedError);
  });
});
