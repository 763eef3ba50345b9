/**
 * Connections to brokers. They use the driver's protocol layer, because its producer and consumer
 * retry requests and buffer messages, which would hide the outcome of an operation.
 */

import type { Connection, ConnectionOptions } from '@platformatic/kafka';
import { type Address, denied } from '../../adapter/system.ts';

type Codecs = typeof import('@platformatic/kafka/apis');
export type Driver = Omit<typeof import('@platformatic/kafka'), keyof Codecs> & Codecs;

/** The codecs replace their deprecated aliases in the main module, which print a warning. */
export const loadDriver = async (): Promise<Driver> => ({
  ...(await import('@platformatic/kafka')),
  ...(await import('@platformatic/kafka/apis')),
});

/** An error response, or with the code `NETWORK` a missing one. */
export class KafkaError extends Error {
  readonly code: string;
  readonly response: unknown;

  constructor(code: string, message: string, response?: unknown) {
    super(message);
    this.code = code;
    this.response = response;
  }
}

export const hasCode = (error: unknown, ...codes: readonly string[]): error is KafkaError =>
  error instanceof KafkaError && codes.includes(error.code);

/** Errors that only the user can fix. */
const forbidden = /AUTHENTICATION|AUTHORIZATION|SASL|POLICY_VIOLATION/;

interface DriverError extends Error {
  readonly code?: string;
  readonly errors?: readonly { readonly apiId?: string; readonly serverErrorMessage?: string }[];
  readonly response?: unknown;
}

const withCauses = ({ message, cause }: Error): string =>
  cause instanceof Error ? `${message} ${withCauses(cause)}` : message;

const isAuthentication = ({ code, cause }: DriverError): boolean =>
  code === 'PLT_KFK_AUTHENTICATION' || (cause instanceof Error && isAuthentication(cause));

function translated(error: DriverError): never {
  if (error.code?.startsWith('PLT_KFK_') !== true) throw error;
  if (isAuthentication(error)) throw denied(withCauses(error));
  const { apiId: code, serverErrorMessage: detail } = error.errors?.[0] ?? {};
  if (code === undefined) throw new KafkaError('NETWORK', withCauses(error));
  const message = detail ? `${code}: ${detail}` : code;
  throw forbidden.test(code) ? denied(message) : new KafkaError(code, message, error.response);
}

/** One version of one request, such as `driver.fetchV12`. */
export interface Api<Arguments extends unknown[], Response> {
  readonly api: { async(connection: Connection, ...args: Arguments): Promise<Response> };
}

export interface Endpoint extends Address {
  readonly security?: ConnectionOptions;
}

/**
 * One connection per address, opened on demand and again after it breaks. A request is never sent
 * twice.
 */
export class Connections {
  readonly #driver: Driver;
  readonly #timeoutMs: number;
  readonly #open = new Map<string, { connection: Connection; ready: Promise<void> }>();
  #isClosed = false;

  constructor(driver: Driver, timeoutMs = 30_000) {
    this.#driver = driver;
    this.#timeoutMs = timeoutMs;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  async connect({ host, port, security }: Endpoint): Promise<Connection> {
    if (this.#isClosed) throw new KafkaError('NETWORK', 'the client was closed');
    const name = `${host}:${port}`;
    let entry = this.#open.get(name);
    if (entry === undefined || /^(?:clos|error)/.test(entry.connection.status)) {
      entry?.connection.socket?.destroy();
      const options = { ...security, requestTimeout: this.#timeoutMs };
      const connection = new this.#driver.Connection('dissent', options);
      // Pending requests are rejected as well.
      connection.on('error', () => undefined);
      entry = { connection, ready: Promise.resolve(connection.connect(host, port)) };
      this.#open.set(name, entry);
    }
    await entry.ready.catch((error: DriverError) => {
      this.#open.get(name)?.connection.socket?.destroy();
      this.#open.delete(name);
      translated(error);
    });
    return entry.connection;
  }

  async request<Arguments extends unknown[], Response>(
    to: Endpoint,
    { api }: Api<Arguments, Response>,
    ...args: Arguments
  ): Promise<Response> {
    return api.async(await this.connect(to), ...args).catch(translated);
  }

  close(): void {
    this.#isClosed = true;
    for (const { connection } of this.#open.values()) {
      connection.close(() => undefined);
      connection.socket?.destroy();
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
