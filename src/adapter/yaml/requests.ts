/** Sends a YAML adapter's requests over HTTP, gRPC or the Redis protocol. */

import { stringifyExact } from '#packages/core/large-integers';
import { shown } from '#packages/core/shape';
import { connectGrpc } from '../grpc/connection.ts';
import { Mistake } from '../mistakes.ts';
import { connectResp, RespError } from '../resp.ts';
import type { Address } from '../system.ts';
import { filled, isNumberPlaceholder, type Values } from '../template.ts';
import { responseOf } from './grpc.ts';
import { fetchClient, type HttpClient } from './http.ts';
import type { Methods } from './proto.ts';
import { conditionsOf, parseJson, type Response } from './responses.ts';
import { type DescribedClient, methods, type Request, type Rules, type Texts } from './schema.ts';

export interface Channel {
  send(request: Request & Rules, values: Values): Promise<Response>;
  /** Also ends the requests that are pending. */
  close(): void;
}

/**
 * Opens a channel in the protocol of this request. `isForLoad`: it will carry a real cluster's
 * workload.
 */
export type Dial = (address: Address, request: Request, isForLoad?: boolean) => Promise<Channel>;

type Common = Pick<DescribedClient, 'headers' | 'refused'>;

function headersOf(values: Values, ...tables: readonly (Texts | undefined)[]) {
  const headers: Record<string, string> = {};
  for (const table of tables) {
    for (const name in table) headers[name.toLowerCase()] = filled(String(table[name]), values);
  }
  return headers;
}

function filledNumber(template: string, values: Values): number | bigint {
  const text = filled(template, values);
  const value = /^-?\d+$/.test(text) ? BigInt(text) : parseJson(text);
  if (typeof value === 'bigint' || Number.isFinite(value)) return value as number | bigint;
  throw new Mistake(`${template} in a body is ${shown(text)}, which is not a number`);
}

/** Fills the placeholders in all names and strings of a structured body. */
function filledBody(body: unknown, values: Values): unknown {
  if (typeof body === 'string')
    return isNumberPlaceholder(body) ? filledNumber(body, values) : filled(body, values);
  if (typeof body !== 'object' || body === null) return body;
  if (Array.isArray(body)) return body.map((one) => filledBody(one, values));
  return Object.fromEntries(
    Object.entries(body).map(([name, one]) => [filled(name, values), filledBody(one, values)]),
  );
}

const refusesRedirects = ({ refused }: Rules): boolean =>
  conditionsOf(refused).some(({ status = [] }) =>
    [status].flat().some((code) => /^30\d$/.test(`${code}`)),
  );

function httpChannel({ host, port }: Address, common: Common, client: HttpClient): Channel {
  const isManual = refusesRedirects(common);
  return {
    close: () => client.close(),
    send(request, values) {
      const method = methods.find((name) => request[name] !== undefined) ?? 'GET';
      const url = `http://${host}:${port}${filled(request[method] ?? '', values, true)}`;
      const body = filledBody(request.body, values);
      const implied: Texts = typeof body === 'object' ? { 'content-type': 'application/json' } : {};
      return client.send(url, {
        method,
        headers: headersOf(values, implied, common.headers, request.headers),
        ...(body !== undefined && { body: typeof body === 'string' ? body : stringifyExact(body) }),
        ...((isManual || (request.refused !== undefined && refusesRedirects(request))) && {
          redirect: 'manual',
        }),
      });
    },
  };
}

function grpcChannel(address: Address, common: Common, methodNamed: Methods): Channel {
  const connection = connectGrpc(address);
  return {
    close: () => connection.close(),
    async send({ rpc = '', body = {}, headers }, values) {
      const given = filledBody(body, values);
      const message = typeof given === 'string' ? parseJson(given) : given;
      if (message === undefined)
        throw new Mistake(`the body of ${rpc} is not JSON: ${given as string}`);
      const method = methodNamed(rpc);
      const metadata = Object.fromEntries(new Headers(headersOf(values, common.headers, headers)));
      return responseOf(
        method,
        await connection.call(method.path, method.encode(message), metadata),
      );
    },
  };
}

async function respChannel(address: Address): Promise<Channel> {
  const connection = await connectResp(address);
  return {
    close: () => connection.close(),
    async send({ send = [] }, values) {
      try {
        const reply = await connection.send(send.map((word) => filled(String(word), values)));
        const text = typeof reply === 'object' && reply !== null ? JSON.stringify(reply) : reply;
        return { code: text ?? 'nil', text: text === null ? null : String(text), isError: false };
      } catch (error) {
        if (error instanceof RespError) return { code: error.message, text: null, isError: true };
        throw error;
      }
    },
  };
}

let keepAlive: Promise<typeof import('./keep-alive.ts')> | undefined;

/** `grpc`: the methods of the adapter's `proto`. `httpClient` replaces the host's clients. */
export const dialOf =
  (common: Common, grpc: Methods | undefined, httpClient?: () => HttpClient): Dial =>
  async (address, { send, rpc }, isForLoad) => {
    if (send !== undefined) return respChannel(address);
    if (rpc && grpc) return grpcChannel(address, common, grpc);
    if (httpClient) return httpChannel(address, common, httpClient());
    if (!isForLoad) return httpChannel(address, common, fetchClient());
    keepAlive ??= import('./keep-alive.ts');
    return httpChannel(address, common, (await keepAlive).keepAliveClient());
  };
