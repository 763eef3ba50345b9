/**
 * Serves a store to this machine only: its page, its reports, and comparisons of two runs on
 * demand. It writes only the index. Other sites can neither read it nor make it compute anything.
 */

import { createReadStream, realpathSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, relative, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { BadInput, messageOf } from '#packages/core/errors';
import { renderStoreHtml } from '#reports/store/html';
import { ownedFolder } from '../cluster/owned-folder.ts';
import type { StoreIndex } from './store-index.ts';
import { storePageOf } from './store-page.ts';
import { fileWithin, isWithin } from './store-reader.ts';

/** Any other name for 127.0.0.1 would let another site pass for this one (DNS rebinding). */
const isOwnHost = (host = ''): boolean => /^(127\.0\.0\.1|localhost)(:\d+)?$/i.test(host);

const commonHeaders = {
  'cache-control': 'no-store',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
} as const;

const ownPolicy = "frame-ancestors 'none'";

/**
 * Stored pages may be untrusted, so they run in their own origin, without access to this one or the
 * network. Dissent's own pages also carry a stricter policy.
 */
const storedPolicy = [
  'sandbox allow-scripts allow-popups allow-downloads allow-modals',
  "default-src 'none'",
  "script-src 'unsafe-inline'",
  "style-src 'unsafe-inline'",
  'img-src data:',
  "form-action 'none'",
  "base-uri 'none'",
  ownPolicy,
].join('; ');

/** An error response. */
class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

const notThere = (): Refusal => new Refusal(404, 'there is no such page in this store');

/** The relative path of a request; undefined if a segment is not a plain name. */
export function plainPath(encoded: string): string | undefined {
  try {
    const parts = encoded.split('/').map(decodeURIComponent);
    const isPlain = parts.every((part) => /^[^./\\\0][^/\\\0]*$/.test(part));
    return isPlain ? parts.join('/') : undefined;
  } catch {
    return undefined;
  }
}

export interface StoreServerOptions {
  /** The store, as the user named it. */
  readonly store: string;
  /** 0: any free one. */
  readonly port: number;
}

export class StoreServer {
  readonly #index: StoreIndex;
  readonly #store: string;
  readonly #server: Server;
  /** Comparisons are deleted with the server. */
  readonly #compared = realpathSync(ownedFolder('serve'));
  readonly #comparisons = new Map<string, Promise<string>>();

  private constructor(index: StoreIndex, store: string) {
    this.#index = index;
    this.#store = store;
    this.#server = createServer((request, response) => {
      this.#answer(request, response).catch((error: unknown) => refuse(response, error));
    });
  }

  /** Rejects with BadInput if the port is not available. */
  static async start(index: StoreIndex, { store, port }: StoreServerOptions): Promise<StoreServer> {
    const started = new StoreServer(index, store);
    const server = started.#server;
    try {
      await new Promise<void>((done, failed) => {
        server.once('error', failed).listen(port, '127.0.0.1', done);
      });
    } catch (error) {
      await started.close();
      const { code, message } = error as NodeJS.ErrnoException;
      const why = code === 'EADDRINUSE' ? 'something else listens there' : message;
      throw new BadInput(
        `port ${port} cannot be used: ${why}.\nnext: name another one with --port, or 0 for any that is free`,
        { cause: error },
      );
    }
    return started;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  async close(): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await Promise.allSettled(this.#comparisons.values());
    rmSync(this.#compared, { recursive: true, force: true });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, headers, url = '/' } = request;
    if (!isOwnHost(headers.host)) {
      throw new Refusal(403, 'open this page as http://127.0.0.1 or http://localhost');
    }
    if (method !== 'GET' && method !== 'HEAD') throw new Refusal(405, 'this page is only read');
    const [path = '', query = ''] = url.split('?');
    const [, place, rest = ''] = /^\/([^/]*)(?:\/(.*))?$/.exec(path) ?? [];
    if (path === '/') return await this.#sendPage(response);
    if (place === 'store') return await this.#sendStored(this.#index.root, rest, response);
    if (place === 'compared') return await this.#sendStored(this.#compared, rest, response);
    if (path !== '/compare') throw notThere();
    // Typed, or followed from the page itself.
    if (!['same-origin', 'none', undefined].includes(headers['sec-fetch-site'] as string)) {
      throw new Refusal(403, 'runs are compared only from the page of the store');
    }
    const report = await this.#compare(new URLSearchParams(query).getAll('run'));
    response.writeHead(303, { ...commonHeaders, location: `/compared/${report}` }).end();
  }

  async #sendPage(response: ServerResponse): Promise<void> {
    const contents = await this.#index.read();
    const data = storePageOf(contents, { store: this.#store, base: 'store/', isServed: true });
    response
      .writeHead(200, {
        ...commonHeaders,
        'content-security-policy': ownPolicy,
        'content-type': 'text/html; charset=utf-8',
      })
      .end(renderStoreHtml(data));
  }

  /** Serves only the pages of entries, wherever links lead: the store may contain other files. */
  async #sendStored(folder: string, encoded: string, response: ServerResponse): Promise<void> {
    const path = plainPath(encoded);
    if (path === undefined || !path.endsWith('.html')) throw notThere();
    const { root } = this.#index;
    const file = fileWithin(join(folder, path), [root, folder]);
    if (file === undefined) throw notThere();
    if (isWithin(root, file) && !(await this.#isOfEntry(relative(root, file)))) throw notThere();
    response.writeHead(200, {
      ...commonHeaders,
      'content-security-policy': storedPolicy,
      'content-type': 'text/html; charset=utf-8',
    });
    await pipeline(createReadStream(file), response);
  }

  /** A link may be followed before the index was ever read. */
  async #isOfEntry(path: string): Promise<boolean> {
    const name = path.split(sep).join('/');
    if (this.#index.hasPage(name)) return true;
    await this.#index.read();
    return this.#index.hasPage(name);
  }

  /** Path of the report below `#compared`. */
  async #compare(paths: readonly string[]): Promise<string> {
    const { entries } = await this.#index.read();
    const runs = paths.map((path) =>
      entries.find((one) => one.kind === 'run' && one.path === path),
    );
    // Other runs would have to be analyzed first, which executes the programs that their tests
    // name.
    if (runs.length !== 2 || !runs.every((run) => run !== undefined && run.tested.length > 0)) {
      throw new Refusal(400, 'two analyzed runs of this store are needed');
    }
    const key = JSON.stringify(paths);
    const made = this.#comparisons.get(key) ?? this.#compareAnew(paths);
    this.#comparisons.set(key, made);
    // A failed comparison may succeed later.
    made.catch(() => this.#comparisons.delete(key));
    return made;
  }

  async #compareAnew(paths: readonly string[]): Promise<string> {
    const { compareStored } = await import('../batch/compare/stored.ts');
    const { root } = this.#index;
    const { folder } = await compareStored(
      paths.map((path) => join(root, path)),
      { store: root, out: this.#compared },
    );
    return relative(this.#compared, join(folder, 'report.html'))
      .split(sep)
      .map(encodeURIComponent)
      .join('/');
  }
}

/** As plain text, since a message may contain anything. */
function refuse(response: ServerResponse, error: unknown): void {
  // The client has disconnected in the middle of a page.
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const status = error instanceof Refusal ? error.status : error instanceof BadInput ? 400 : 500;
  const message = messageOf(error);
  response
    .writeHead(status, { ...commonHeaders, 'content-type': 'text/plain; charset=utf-8' })
    .end(`${message}\n`);
}
