/** The option `url`: brokers of a running cluster, and how to authenticate to them. */

import { isIP } from 'node:net';
import type { ConnectionOptions } from '@platformatic/kafka';
import type { Options } from '../../adapter/system.ts';

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

export const urlsOf = ({ url }: Options): readonly string[] =>
  String(url ?? '')
    .split(',')
    .map((one) => one.trim())
    .filter(Boolean);

const parse = (text: string): URL | null =>
  URL.parse(text.includes('://') ? text : `kafka://${text}`);

const mechanismOf = ({ searchParams }: URL) =>
  mechanisms.find((one) => one === (searchParams.get('mechanism') ?? 'PLAIN').toUpperCase());

function hasValidCredentials({ username, password }: URL): boolean {
  try {
    return decodeURIComponent(password) === '' || decodeURIComponent(username) !== '';
  } catch {
    return false;
  }
}

function isSupported(text: string, position: number, [first = '']: readonly string[]): boolean {
  const url = parse(text);
  if (url === null || url.port === '' || url.hash !== '' || url.pathname.length > 1) return false;
  // Only the first one counts, so another must not ask for anything else.
  if (position > 0) {
    const isBare = url.username === '' && url.password === '' && url.search === '';
    return isBare && (!text.includes('://') || url.protocol === parse(first)?.protocol);
  }
  return (
    ['kafka:', 'kafkas:'].includes(url.protocol) &&
    (text.includes('://') || !text.includes('@')) &&
    url.searchParams.keys().every((name) => name === 'mechanism') &&
    hasValidCredentials(url) &&
    mechanismOf(url) !== undefined
  );
}

export function optionProblems(options: Options): Record<string, string> {
  const urls = urlsOf(options);
  if (urls.length > 0 && options['fsync'] === true) {
    return { fsync: 'cannot be applied to a cluster that is already running' };
  }
  return urls.every(isSupported)
    ? {}
    : {
        url: `must be host:port, separated by commas. The first may be kafka://user:password@host:port?mechanism=NAME with a percent-encoded password, or kafkas:// for TLS. Mechanisms: ${mechanisms.join(', ')}`,
      };
}

/** `host` is the broker's own name, which TLS verifies although the socket leads to a proxy. */
export function securityOf(options: Options, host: string): ConnectionOptions {
  const [first] = urlsOf(options);
  const url = first === undefined ? null : parse(first);
  if (url === null) return {};
  const [username, password] = [url.username, url.password].map(decodeURIComponent);
  const mechanism = mechanismOf(url);
  return {
    ...(username && mechanism && { sasl: { mechanism, username, password: password ?? '' } }),
    ...(url.protocol === 'kafkas:' && {
      // An import would parse the root certificates at the start of every command.
      tls: {
        checkServerIdentity: (_, certificate) =>
          process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate),
      },
      tlsServerName: isIP(host) === 0 && host,
    }),
  };
}
