import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { exportStore } from '#src/store/export-store';
import { StoreIndex } from '#src/store/store-index';
import { plainPath, StoreServer } from '#src/store/store-server';
import { writeRun } from './support.ts';

const path = 'raft-register/2026-12-01T01-00-00.000';
const report = `/store/${path}/report.html`;

describe('the store server', () => {
  let outside = '';
  let store = '';
  let server: StoreServer;
  before(async () => {
    outside = mkdtempSync(join(tmpdir(), 'dissent-served-'));
    store = join(outside, 'store');
    const run = writeRun(store, { path, startedAt: '2026-12-01T01:00:00.000Z' });
    writeFileSync(join(outside, 'secret.html'), 'secret');
    writeFileSync(join(store, 'notes.html'), 'secret');
    symlinkSync(join(outside, 'secret.html'), join(run, 'linked.html'));
    symlinkSync(outside, join(run, 'folder'));
    symlinkSync('report.html', join(run, 'own.html'));
    mkdirSync(join(run, 'folder.html'));
    server = await StoreServer.start(new StoreIndex(store), { store: 'store', port: 0 });
  });
  after(async () => {
    await server.close();
    rmSync(outside, { recursive: true });
  });

  /** Sends the path verbatim; `fetch` would normalize `..` away. */
  const send = (
    target: string,
    headers: Readonly<Record<string, string>> = {},
    method = 'GET',
  ): Promise<{ status: number; text: string; headers: Readonly<Record<string, unknown>> }> =>
    new Promise((done, failed) => {
      const { port } = new URL(server.url);
      const outgoing = request(
        { host: '127.0.0.1', port, path: target, headers, method },
        (response) => {
          let text = '';
          response.setEncoding('utf8').on('data', (chunk) => {
            text += chunk;
          });
          response.on('end', () =>
            done({ status: response.statusCode ?? 0, text, headers: response.headers }),
          );
        },
      );
      outgoing.on('error', failed).end();
    });

  it('serves the index page and the reports', async () => {
    assert.match((await send('/')).text, /Nothing failed\./);
    const response = await send(report);
    assert.deepEqual([response.status, /a report/.test(response.text)], [200, true]);
    // Reports may be untrusted, so they are sandboxed from this origin.
    assert.match(String(response.headers['content-security-policy']), /^sandbox allow-scripts/);
    assert.equal((await send(`/store/${path}/own.html`)).status, 200);
  });

  it('returns 404 for other files, path traversal and escaping symlinks', async () => {
    const up = ['..', '%2e%2e', '%2E.', '..%2f..', '..%5c..', '.%00.'];
    const targets = [
      ...up.flatMap((part) => [
        `/store/${part}/secret.html`,
        `/store/${path}/${part}/${part}/${part}/secret.html`,
        `/${part}/secret.html`,
      ]),
      ...['linked.html', 'folder/secret.html', 'folder.html', 'results.json', '%ff.html'].map(
        (name) => `/store/${path}/${name}`,
      ),
      `/store//${outside}/secret.html`,
      `/store/${encodeURIComponent(`${outside}/secret.html`)}`,
      '/store/notes.html',
      '/store/.index.json',
      '/store',
      '/compared/',
      '/compared/../secret.html',
      '*',
    ];
    for (const target of targets) {
      const { status, text } = await send(target);
      assert.equal(status, 404, target);
      assert.doesNotMatch(text, /secret/, target);
    }
    assert.equal(plainPath('a/b%20c.html'), 'a/b c.html');
  });

  it('rejects foreign hosts, cross-site requests and POST', async () => {
    const port = new URL(server.url).port;
    for (const host of ['evil.example', `evil.example:${port}`, '127.0.0.1.evil.example']) {
      assert.equal((await send('/', { host })).status, 403, host);
    }
    // The port differs behind a tunnel.
    assert.equal((await send('/', { host: 'localhost:1234' })).status, 200);
    assert.equal((await send('/', {}, 'POST')).status, 405);
    const compare = `/compare?run=${path}&run=${path}`;
    assert.equal((await send(compare, { 'sec-fetch-site': 'cross-site' })).status, 403);
    const { headers } = await send('/');
    assert.equal(headers['access-control-allow-origin'], undefined);
    assert.equal(headers['cross-origin-resource-policy'], 'same-origin');
    assert.match(String(headers['content-security-policy']), /frame-ancestors 'none'/);
  });

  it('says what to do when its port is taken', async () => {
    const port = Number(new URL(server.url).port);
    await assert.rejects(
      StoreServer.start(new StoreIndex(store), { store, port }),
      (error) => error instanceof BadInput && /--port/.test(error.message),
    );
  });

  it('exports reports up to a size limit, and overwrites only an earlier export', async () => {
    const index = new StoreIndex(store);
    const folder = join(outside, 'public');
    const options = { store: 'store', folder, maxBytes: 1e6 };
    const exported = await exportStore(index, options);
    assert.deepEqual([exported.copied, exported.left], [1, 0]);
    const copy = join(folder, 'dissent-reports', path, 'report.html');
    assert.match(readFileSync(copy, 'utf8'), /a report/);
    const less = await exportStore(index, { ...options, maxBytes: 10 });
    assert.deepEqual([less.copied, less.left, existsSync(copy)], [0, 1, false]);
    // The store is inside the export folder, so reports are linked instead of copied.
    const beside = await exportStore(index, { ...options, folder: outside });
    assert.deepEqual([beside.copied, existsSync(join(outside, 'dissent-reports'))], [0, false]);
    writeFileSync(join(folder, 'index.html'), 'my own page');
    await assert.rejects(exportStore(index, options), BadInput);
    assert.equal(readFileSync(join(folder, 'index.html'), 'utf8'), 'my own page');
  });
});
