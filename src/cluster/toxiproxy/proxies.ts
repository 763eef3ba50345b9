/**
 * The harness's Toxiproxy client. It builds on `toxiproxy-node-client` but replaces its HTTP layer,
 * which loses the server's error message, never times out and does not tie a toxic's type to its
 * attributes. Everything that a nemesis calls is idempotent: installing again updates, and removing
 * what is absent succeeds.
 */

import { isDeepStrictEqual } from 'node:util';
import {
  Toxiproxy as Client,
  Proxy as ClientProxy,
  type ICreateToxicBody,
} from 'toxiproxy-node-client';
import type { Address } from '#packages/core/address';
import { HarnessFailure } from '#packages/core/errors';
import { type Fetch, request, ToxiproxyRefusal } from './requests.ts';
import type { Direction, ProxyState, Toxic, ToxicState } from './toxic.ts';
import {
  decodeProxies,
  decodeProxyState,
  decodeToxicState,
  embeddedHold,
  encodeToxic,
  type ServerToxic,
  upstreamHold,
} from './wire.ts';

export { ToxiproxyRefusal } from './requests.ts';

/**
 * Every method throws RangeError for a name that is not URL-safe, HarnessFailure if the server
 * cannot be reached in time, and ToxiproxyRefusal if it returns an error.
 */
export interface Proxies {
  readonly url: string;
  /**
   * Creates a proxy without toxics, by default enabled and on a free loopback port. Replaces one of
   * the same name.
   */
  create(name: string, upstream: Address, listen?: Address, enabled?: boolean): Promise<ProxyState>;
  get(name: string): Promise<ProxyState>;
  list(): Promise<readonly ProxyState[]>;
  /** Succeeds if the proxy does not exist. */
  remove(name: string): Promise<void>;
  /**
   * Installs the toxic, or updates the one of that name. Resolves once the server has confirmed
   * exactly that state.
   */
  setToxic(
    proxy: string,
    toxic: Omit<ToxicState, 'toxicity'> & { toxicity?: number },
  ): Promise<ToxicState>;
  /** Succeeds if the toxic does not exist. */
  removeToxic(proxy: string, toxic: string): Promise<void>;
  /**
   * Disabling closes the connections and refuses new ones. Resolves once the server has confirmed
   * it.
   */
  setEnabled(proxy: string, enabled: boolean): Promise<ProxyState>;
  /** Enables every proxy and removes every toxic. */
  reset(): Promise<void>;
  version(): Promise<string>;
  /**
   * By proxy, the bytes forwarded; undefined if the server has no metrics. Upstream Toxiproxy
   * counts a connection only when it ends.
   */
  carried(): Promise<ReadonlyMap<string, ByteCounts> | undefined>;
  /** By proxy, the ports from which it has dialled. Undefined for upstream Toxiproxy. */
  sourcePorts(): Promise<Readonly<Record<string, readonly number[]>> | undefined>;
}

/** Bytes since the proxy was created, by direction. */
export type ByteCounts = Readonly<Record<Direction, number>>;

/** Whether a server of this version is Dissent's own, also if it was started separately. */
export const isEmbedded = (version: string): boolean => version.endsWith('+dissent.embedded');

/** `timeoutMs` limits each request (default 5000), and `fetch` replaces the transport. */
export function connectProxies(
  url: string,
  options: { readonly timeoutMs?: number; readonly fetch?: Fetch } = {},
): Proxies {
  const { timeoutMs = 5000, fetch: transport } = options;
  const client = clientOf(url.replace(/\/+$/, ''), timeoutMs, transport);
  const read = async (name: string) =>
    decodeProxyState((await client.api.get<unknown>(proxyUrl(client, name))).data);
  const version = async (): Promise<string> => {
    const text = await client.getVersion();
    return /"version":\s*"([^"]*)"/.exec(text)?.[1] ?? text.trim();
  };
  let isUpstream: boolean | undefined;
  const supported = async (toxic: Toxic): Promise<ServerToxic> => {
    if (toxic.kind !== 'hold') return toxic;
    isUpstream ??= !isEmbedded(await version());
    return isUpstream ? upstreamHold : embeddedHold;
  };
  return {
    url: client.host,
    get: read,
    create: (name, upstream, listen, enabled) =>
      create(client, name, upstream, { listen, enabled }),
    list: async () => decodeProxies((await client.api.get<unknown>(`${client.host}/proxies`)).data),
    remove: (name) => unlessAbsent(client.api.delete(proxyUrl(client, name))),
    setToxic: async (proxy, state) =>
      setToxic(client, proxy, { toxicity: 1, ...state }, await supported(state.toxic)),
    removeToxic: (proxy, toxic) =>
      unlessAbsent(client.api.delete(`${proxyUrl(client, proxy)}/toxics/${checkedName(toxic)}`)),
    setEnabled: async (proxy, enabled) => {
      const { data } = await client.api.post<unknown>(proxyUrl(client, proxy), { enabled });
      const state = decodeProxyState(data);
      if (state.enabled !== enabled)
        throw new HarnessFailure(
          `Toxiproxy at ${client.host} confirmed a change of proxy ${proxy}, but it is ${state.enabled ? 'enabled' : 'disabled'} still.`,
        );
      return state;
    },
    reset: () => client.reset(),
    version,
    sourcePorts: () => sourcePortsOf(client),
    carried: async () => {
      try {
        const { text } = await request(
          'GET',
          `${client.host}/metrics`,
          timeoutMs,
          undefined,
          transport,
        );
        return carriedIn(text);
      } catch (error) {
        if (isRefusal(error, 404)) return undefined;
        throw error;
      }
    },
  };
}

async function sourcePortsOf({ api, host }: Client): ReturnType<Proxies['sourcePorts']> {
  try {
    return (await api.get<Record<string, number[]>>(`${host}/source-ports`)).data;
  } catch (error) {
    if (isRefusal(error, 404)) return undefined;
    throw error;
  }
}

const sample =
  /^toxiproxy_proxy_sent_bytes_total\{direction="(upstream|downstream)",.*\bproxy="([^"]*)".*\} (\S+)$/gm;

function carriedIn(metrics: string): ReadonlyMap<string, ByteCounts> {
  const found = new Map<string, ByteCounts>();
  for (const [, direction = '', name = '', bytes] of metrics.matchAll(sample)) {
    const known = found.get(name) ?? { upstream: 0, downstream: 0 };
    found.set(name, { ...known, [direction]: Number(bytes) });
  }
  return found;
}

/** Replaces the client's HTTP methods, which all objects that it creates share. */
function clientOf(url: string, timeoutMs: number, transport: Fetch | undefined): Client {
  const client = new Client(url);
  const api = client.getApi();
  const send = (method: string, at: string, body?: unknown) =>
    request(method, at, timeoutMs, body, transport);
  api.get = async <T>(at: string) => ({ data: (await send('GET', at)).json<T>() });
  api.post = async <T>(at: string, body?: unknown) => ({
    data: (await send('POST', at, body)).json<T>(),
  });
  api.delete = async (at) => {
    await send('DELETE', at);
  };
  api.getText = async (at) => (await send('GET', at)).text;
  return client;
}

/**
 * The client does not escape names in URLs, so a name that would change the path throws RangeError.
 */
function checkedName(name: string): string {
  if (name === '' || name === '.' || name === '..' || /[/?#%\\]/.test(name))
    throw new RangeError(
      `not a name for a proxy or toxic: "${name}"; it must not be empty or contain / ? # % \\`,
    );
  return name;
}

const proxyUrl = (client: Client, name: string): string =>
  `${client.host}/proxies/${checkedName(name)}`;

async function create(
  client: Client,
  name: string,
  upstream: Address,
  options: { readonly listen: Address | undefined; readonly enabled: boolean | undefined },
): Promise<ProxyState> {
  const { listen = { host: '127.0.0.1', port: 0 }, enabled = true } = options;
  await unlessAbsent(client.api.delete(proxyUrl(client, name)));
  const text = ({ host, port }: Address) => `${host.includes(':') ? `[${host}]` : host}:${port}`;
  const addresses = { listen: text(listen), upstream: text(upstream) };
  const proxy = await client.createProxy({ name, ...addresses, enabled });
  return decodeProxyState({ ...proxy.toJson(), toxics: [] });
}

/** `toxic` is the form in which this server supports the wanted one. */
async function setToxic(
  client: Client,
  proxy: string,
  wanted: ToxicState,
  toxic: ServerToxic,
): Promise<ToxicState> {
  // Only its name matters, which the client uses in request paths.
  const at = new ClientProxy(client, {
    name: checkedName(proxy),
    listen: '',
    upstream: '',
    enabled: true,
    toxics: [],
  });
  checkedName(wanted.name);
  const body = encodeToxic({ ...wanted, toxic });
  const installed = decodeToxicState((await addOrUpdate(at, body)).toJson());
  if (!isDeepStrictEqual(installed, wanted))
    throw new HarnessFailure(
      `Toxiproxy at ${client.host} did not install the toxic as asked: wanted ${JSON.stringify(wanted)}, got ${JSON.stringify(installed)}.`,
    );
  return installed;
}

type Body = ICreateToxicBody<Readonly<Record<string, number>>>;

async function addOrUpdate(at: ClientProxy, body: Body) {
  try {
    return await at.addToxic(body);
  } catch (error) {
    if (!isRefusal(error, 409)) throw error;
  }
  const existing = await at.getToxic(body.name);
  if (existing.type === body.type && existing.stream === body.stream) return existing.update(body);
  // Neither the type nor the direction of a toxic can change.
  await unlessAbsent(existing.remove());
  return at.addToxic(body);
}

const isRefusal = (error: unknown, status: number): boolean =>
  error instanceof ToxiproxyRefusal && error.status === status;

async function unlessAbsent(work: Promise<void>): Promise<void> {
  await work.catch((error: unknown) => {
    if (!isRefusal(error, 404)) throw error;
  });
}
