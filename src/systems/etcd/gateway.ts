/** Requests to the JSON gateway of an etcd member. */

import { type Address, aborted, refused } from '../../adapter/system.ts';

/**
 * Errors that mean that nothing was proposed. After any other error, the request may still commit.
 */
const definite: ReadonlySet<string> = new Set([
  'etcdserver: no leader',
  'etcdserver: not capable',
  'etcdserver: rpc not supported for learner',
  'etcdserver: too many requests',
  'etcdserver: too many operations in txn request',
  'etcdserver: duplicate key given in txn request',
  'etcdserver: key is not provided',
  'raft proposal dropped',
]);

/**
 * Every member would reject it. gRPC's limit is on the request that a server receives; the
 * gateway's on responses is 2 GB.
 */
const tooLarge = /^etcdserver: request is too large|^grpc: received message larger than max/;

export function errorOf(message: string): Error {
  if (tooLarge.test(message)) return aborted(message);
  return definite.has(message) ? refused(message) : new Error(message);
}

/** 64-bit integers are strings, and fields that are 0 or empty are omitted. */
export interface Pair {
  readonly value?: string;
  readonly mod_revision: string;
}
interface Range {
  readonly kvs?: readonly Pair[];
}
export interface Committed {
  readonly header: { readonly revision: string };
  readonly succeeded?: boolean;
  readonly responses?: readonly {
    readonly response_range?: Range;
    readonly response_delete_range?: { readonly deleted?: string };
  }[];
}

export const base64 = (text: string): string => Buffer.from(text).toString('base64');

/**
 * `hasleader`: refuses at once where no leader is known, rather than letting the request wait for
 * one.
 */
export const needsLeader = { 'grpc-metadata-hasleader': 'true' };

interface Asking {
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

// An import would also load Node's WebSocket and TLS, at the start of every command.
const { Agent, request } = process.getBuiltinModule('node:http');
const agent = new Agent({ keepAlive: true });

/** Not `fetch`, which takes several times the CPU time, and would limit the rate of a test. */
const post = ({ host, port }: Address, path: string, body: string, asking: Asking) =>
  new Promise<{ readonly status: number; readonly text: string }>((resolve, reject) => {
    request({ host, port, path, method: 'POST', agent, ...asking }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('error', reject);
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
    })
      .on('error', reject)
      .end(body);
  });

export async function ask<T>(
  address: Address,
  path: string,
  body: object = {},
  asking: Asking = {},
): Promise<T> {
  const { status, text } = await post(address, `/v3/${path}`, JSON.stringify(body), asking);
  const response = JSON.parse(text) as T & { readonly message?: string };
  if (status === 200) return response;
  // Up to 3.5 the gateway repeats the message in `error`; 3.6 does not.
  throw errorOf(response.message ?? `status ${status}`);
}

export const valueIn = (pair: Pair | undefined): unknown => {
  const text = Buffer.from(pair?.value ?? '', 'base64').toString('utf8');
  return text === '' ? null : JSON.parse(text);
};

export const getting = (key: string, serializable = false) => ({
  request_range: { key: base64(key), serializable },
});
export const putting = (key: string, value: unknown) =>
  value === null || value === undefined
    ? { request_delete_range: { key: base64(key) } }
    : { request_put: { key: base64(key), value: base64(JSON.stringify(value)) } };

export const pairsIn = ({ responses = [] }: Committed): readonly (Pair | undefined)[] =>
  responses.map(({ response_range: range }) => range?.kvs?.[0]);
