/** Servers with a known capacity, and load steps on them in virtual time. */

import assert from 'node:assert/strict';
import { simulate } from '#packages/core/generator/simulate';
import { fraction } from '#packages/core/random/random';
import { searchSteps } from '#src/run/load/search';
import { SteppedLoad } from '#src/run/load/stepped-load';
import { register } from '#workloads/register';

/** `server(nowMs, random)` returns when it responds, or undefined to reject the request. */
export function drive(server, stepsAt, clients, seed = 1) {
  const measured = [];
  let nowMs = 0;
  const { generator } = register.create(register.options.parse({}), {
    concurrency: clients,
    nodes: ['n1'],
  });
  const load = new SteppedLoad(generator, {
    steps: stepsAt(() => nowMs),
    clients,
    servers: 1,
    onStep: (step) => measured.push(step),
  });
  const next = load.next.bind(load);
  load.next = (context) => {
    nowMs = context.timeNs / 1e6;
    return next(context);
  };
  const answer = (_op, random) => {
    const endMs = server(nowMs, random);
    return {
      afterNs: ((endMs ?? nowMs + 1) - nowMs) * 1e6,
      completion: { type: endMs === undefined ? 'info' : 'ok' },
    };
  };
  assert.equal(
    simulate(load, { concurrency: clients, answer, seed, operationsMax: 1e6 }).ended,
    'exhausted',
  );
  return measured;
}

export function queue(
  serviceMs,
  { workers = 1, roundTripMs = 0, jitter = 0, limitMs = Infinity } = {},
) {
  const freeAt = Array(workers).fill(0);
  return (nowMs, random) => {
    freeAt.sort((a, b) => a - b);
    if (freeAt[0] - nowMs > limitMs) return undefined;
    freeAt[0] = Math.max(freeAt[0], nowMs) + serviceMs * (1 + jitter * (2 * fraction(random) - 1));
    return freeAt[0] + roundTripMs;
  };
}

export const search = (server, { clients = 512, seed = 1, ...options } = {}) =>
  drive(
    server,
    () =>
      searchSteps({
        stepMs: 1500,
        maxClients: clients,
        opTimeoutMs: 5000,
        isReady: () => true,
        ...options,
      }),
    clients,
    seed,
  );

/**
 * A queue that stops for `stallMs` after `every` requests, or at the end of each `periodMs`.
 * Returns it with its capacity.
 */
export function stalling({
  serviceMs,
  stallMs,
  every = Infinity,
  periodMs = Infinity,
  phase = 0,
  jitter = 0,
  roundTripMs = 0,
}) {
  let [freeMs, count] = [0, every < Infinity ? Math.floor(phase * every) : 0];
  const server = (nowMs, random) => {
    freeMs = Math.max(freeMs, nowMs);
    let workMs = serviceMs * (1 + jitter * (2 * fraction(random) - 1));
    if (periodMs < Infinity) {
      const [upMs, atMs] = [periodMs - stallMs, (freeMs + phase * periodMs) % periodMs];
      const stalls = Math.floor((Math.min(atMs, upMs) + workMs) / upMs);
      workMs += stalls * stallMs - Math.max(0, atMs - upMs);
    }
    freeMs += workMs + (++count % every === 0 ? stallMs : 0);
    return freeMs + roundTripMs;
  };
  return { server, perSecond: (1000 * (1 - stallMs / periodMs)) / (serviceMs + stallMs / every) };
}
