/** Clusters of echo nodes, and whether this machine has network namespaces. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { missingPrerequisite } from '#src/cluster/network/namespaces/spaces';
import { startCluster } from '#src/cluster/real-world';
import { skip } from '#test/support/skip';

/** Reached only if the awaited event never happens. */
export const patienceMs = 20_000;

export function needsNamespaces(test) {
  const user = process.getuid?.() === 0 ? [] : ['-Ur'];
  const env = { PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
  const create = [...user, '-n', 'ip', 'link', 'add', 'type', 'veth'];
  if (missingPrerequisite() || spawnSync('unshare', create, { env }).status !== 0) {
    skip(test, 'needs network namespaces and nftables');
  }
}

export async function until(what, look) {
  const deadlineMs = performance.now() + patienceMs;
  while (!(await look())) {
    assert.ok(performance.now() < deadlineMs, `never seen: ${what}`);
    await delay(20);
  }
}

export async function call(address, request, withinMs = 2 * patienceMs) {
  const socket = connect({ ...address, signal: AbortSignal.timeout(Math.ceil(withinMs)) });
  socket.write(`${JSON.stringify(request)}\n`);
  return JSON.parse(await text(socket));
}

const fixture = fileURLToPath(new URL('echo-node.mjs', import.meta.url));

export async function startEchoing(options, program = {}) {
  await using owned = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), 'dissent-network-'));
  owned.defer(() => rmSync(folder, { recursive: true, force: true }));
  const plans = new Map();
  const failures = [];
  const cluster = owned.use(
    await startCluster({
      nodes: ['n1', 'n2', 'n3'],
      folder,
      originNs: process.hrtime.bigint(),
      toxiproxy: 'embedded',
      signal: new AbortController().signal,
      seed: 1,
      onHarnessFailure: (reason) => failures.push(reason),
      program: {
        answersPeers: true,
        mayBypassProxies: true,
        async command(plan) {
          plans.set(plan.node, plan);
          const { peerListen, clientListen } = plan;
          const setting = JSON.stringify({ peerListen, clientListen });
          return { file: process.execPath, args: [fixture, setting] };
        },
        probe: (plan, withinMs) => call(plan.clientListen, { action: 'status' }, withinMs),
        ...program,
      },
      ...options,
    }),
  );
  const tell = (node, request) => call(cluster.directAddress(node), request);
  const held = owned.move();
  return {
    cluster,
    folder,
    failures,
    tell,
    status: (node) => tell(node, { action: 'status' }),
    /** The time of a round trip in ms, `broken` or `silent`. */
    echo: (from, to, more = {}) =>
      tell(from, { action: 'echo', to: plans.get(from).peers[to], withinMs: patienceMs, ...more }),
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

export type Echoing = Awaited<ReturnType<typeof startEchoing>>;

export const link = (from, to) => ({ from, to });
export const between = (a, b) => [link(a, b), link(b, a)];

export const assertPasses = (result) => assert.equal(typeof result, 'number', `it is ${result}`);
