/**
 * Which Toxiproxy server to use: the embedded one, unless a running one or the upstream binary is
 * requested.
 */

import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInput, HarnessFailure, messageOf } from '#packages/core/errors';
import { isExecutable } from '#packages/core/executable';
import { requireHold } from './preflight.ts';
import { connectProxies, isEmbedded } from './proxies.ts';
import type { Toxiproxy, ToxiproxyOptions } from './server.ts';
import { startChild } from './start.ts';

/**
 * Resolves once the server responds. Throws BadInput for an unusable URL or TOXIPROXY_SERVER, and
 * HarnessFailure with the log tail if the server does not start. An upstream server must also pass
 * `requireHold`. A started server exits with this process, even if this one is killed.
 */
export async function startToxiproxy(options: ToxiproxyOptions): Promise<Toxiproxy> {
  const env = options.env ?? process.env;
  const url = options.url ?? env['TOXIPROXY_URL'];
  if (options.prefer !== 'embedded' && url !== undefined && url !== '') return useExternal(url);
  // The embedded server is the default even if upstream is installed: it counts bytes as they pass
  // and cannot deadlock (Shopify/toxiproxy#558).
  if (options.prefer !== 'real') return startChild({ kind: 'embedded' }, options);
  const binary = findRealServer(env);
  if (binary === undefined) throw new HarnessFailure(notFound(env));
  await using owner = new AsyncDisposableStack();
  const server = owner.use(await startChild({ kind: 'real', binary }, options));
  await requireHold(server);
  owner.move();
  return server;
}

/**
 * The upstream server's binary: TOXIPROXY_SERVER, or `toxiproxy-server` in the project's
 * .cache/bin, on PATH, in GOBIN or in GOPATH/bin. Undefined when there is none. Throws BadInput
 * when TOXIPROXY_SERVER is not an executable.
 */
export function findRealServer(env: NodeJS.ProcessEnv = process.env): string | undefined {
  const named = env['TOXIPROXY_SERVER'];
  if (named !== undefined && named !== '') {
    if (isExecutable(named)) return resolve(named);
    throw new BadInput(
      `TOXIPROXY_SERVER is ${named}, which is not an executable file. Name the toxiproxy-server binary, or unset it.`,
    );
  }
  return foldersOf(env)
    .map((folder) => join(folder, 'toxiproxy-server'))
    .find(isExecutable);
}

const projectRoot = fileURLToPath(new URL('.', import.meta.resolve('dissent/package.json')));

function foldersOf(env: NodeJS.ProcessEnv): readonly string[] {
  const gopath = env['GOPATH'] ?? join(env['HOME'] ?? homedir(), 'go');
  return [
    join(projectRoot, '.cache', 'bin'),
    ...(env['PATH'] ?? '').split(delimiter),
    env['GOBIN'] ?? '',
    ...gopath.split(delimiter).map((folder) => (folder === '' ? '' : join(folder, 'bin'))),
  ].filter((folder) => folder !== '');
}

const notFound = (env: NodeJS.ProcessEnv): string =>
  `Upstream Toxiproxy was requested, but there is no toxiproxy-server in ${foldersOf(env).join(', ')}.
next: use the embedded server, name the binary in TOXIPROXY_SERVER, or build it with Go, which calls it \`server\`:
  go install github.com/Shopify/toxiproxy/v2/cmd/server@v2.13.0
  cd "$(go env GOPATH)/bin" && mv server toxiproxy-server`;

/**
 * The URLs of the running servers that have passed the preflight. A campaign has many runs on one.
 */
const proven = new Set<string>();

async function useExternal(url: string): Promise<Toxiproxy> {
  if (!URL.canParse(url) || !/^https?:$/.test(new URL(url).protocol))
    throw new BadInput(`The Toxiproxy URL is "${url}"; it must look like http://127.0.0.1:8474.`);
  const version = await connectProxies(url, { timeoutMs: 3000 })
    .version()
    .catch((error: unknown) => {
      throw new HarnessFailure(
        `No Toxiproxy responds at ${url}: ${messageOf(error)}. Start one there, or omit the URL to use the embedded server.`,
        { cause: error },
      );
    });
  const server: Toxiproxy = {
    url: url.replace(/\/+$/, ''),
    kind: 'external',
    version,
    died: new Promise(() => {}),
    stop: async () => {},
    [Symbol.asyncDispose]: async () => {},
  };
  if (!isEmbedded(version) && !proven.has(server.url)) {
    await requireHold(server);
    proven.add(server.url);
  }
  return server;
}
