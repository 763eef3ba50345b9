/** The addresses of a cluster that is already running. */

import type { Address } from '#packages/core/address';
import { maskText } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { describeWithStack } from '../mistakes.ts';
import type { Endpoint, Options, System } from '../system.ts';

const defaultPorts: ReadonlyMap<string, number> = new Map([
  ['http:', 80],
  ['https:', 443],
  ['mariadb:', 3306],
  ['mongodb:', 27_017],
  ['mysql:', 3306],
  ['nats:', 4222],
  ['postgres:', 5432],
  ['postgresql:', 5432],
  ['redis:', 6379],
]);

function parsed(endpoint: Endpoint): Partial<Address> | undefined {
  if (typeof endpoint !== 'string') return endpoint;
  const url = URL.parse(endpoint.includes('://') ? endpoint : `tcp://${endpoint}`);
  if (url === null) return undefined;
  const port = url.port === '' ? (defaultPorts.get(url.protocol) ?? 0) : Number(url.port);
  return { host: url.hostname.replace(/^\[(.*)\]$/, '$1'), port };
}

function addressOf(endpoint: Endpoint, name: string): Address {
  const { host, port = 0 } = parsed(endpoint) ?? {};
  if (host && Number.isInteger(port) && port > 0 && port < 65_536) return { host, port };
  throw new BadInput(
    `${name}: ${maskText(JSON.stringify(endpoint) ?? 'undefined')} is not an endpoint; allowed: host:port, or a URL with one host and a port`,
  );
}

function declared({ name, endpoints }: System, options: Options): unknown {
  try {
    return (typeof endpoints === 'function' ? endpoints(options) : endpoints) ?? [];
  } catch (error) {
    throw new BadInput(`${name}: endpoints threw ${describeWithStack(error)}`, { cause: error });
  }
}

/** One per node; empty if Dissent starts the nodes. Throws BadInput. */
export function endpointsOf(system: System, options: Options): readonly Address[] {
  const endpoints = declared(system, options);
  if (!Array.isArray(endpoints)) throw new BadInput(`${system.name}: endpoints must be a list`);
  return endpoints.map((endpoint: Endpoint) => addressOf(endpoint, system.name));
}
