/**
 * The client of one process: translates a workload's operations into requests on a connection to
 * one node.
 */

import type { Connection, Outcome } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import type { Workload } from '#workloads/workload';
import type { Client, Completed } from './worker.ts';

export interface ProcessClient extends Client {
  close(): void;
}

/**
 * Returns a client that sends the workload's operations on this connection. Each call times out
 * after `opTimeoutMs`.
 */
export function processClient<Request>(
  workload: Pick<Workload<Request>, 'call' | 'completion'>,
  connection: Connection<Request>,
  opTimeoutMs: number | (() => number),
): ProcessClient {
  const timeoutMs = typeof opTimeoutMs === 'number' ? () => opTimeoutMs : opTimeoutMs;
  const complete = (op: Invocation, outcome: Outcome): Completed => {
    const completion = workload.completion(op, outcome);
    const { node, rawResponse } = outcome;
    const located = node === undefined ? completion : { ...completion, node };
    return rawResponse === undefined ? located : { ...located, rawResponse };
  };
  const client: ProcessClient = {
    invoke: (op) =>
      connection.call(workload.call(op), timeoutMs()).then((outcome) => complete(op, outcome)),
    prepare: () => connection.prepare?.(),
    close: () => connection.close(),
  };
  if (connection.start === undefined) return client;
  client.start = (op, ended, failed) => {
    connection.start?.(workload.call(op), timeoutMs(), (outcome) => {
      let completion: Completed;
      try {
        completion = complete(op, outcome);
      } catch (error) {
        return failed(error);
      }
      ended(completion);
    });
  };
  return client;
}

/** Replaces the connection after every `callsMax` calls, if that is given. */
export function reconnecting<Request>(
  connect: () => Connection<Request>,
  callsMax: number | undefined,
): Connection<Request> {
  let connection = connect();
  if (callsMax === undefined) return connection;
  let calls = 0;
  return {
    call(request, timeoutMs) {
      if (calls > 0 && calls % callsMax === 0) {
        connection.close();
        connection = connect();
      }
      calls += 1;
      return connection.call(request, timeoutMs);
    },
    close: () => connection.close(),
  };
}
