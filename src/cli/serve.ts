/** `dissent serve`: serves a store as a web page. */

import type { Command } from 'commander';
import { byteSize, grouped, plural } from '#reports/kit/text';
import { requireIntegers } from '../batch/require-integers.ts';
import { exportStore } from '../store/export-store.ts';
import { StoreIndex } from '../store/store-index.ts';
import { StoreServer } from '../store/store-server.ts';
import { newCommand } from './command.ts';
import { number, size } from './options.ts';
import { resultsFolder } from './results-folder.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

interface Flags {
  readonly port: number;
  readonly export?: string;
  readonly maxSize: number;
}

/** Entries between progress lines. Indexing a store for the first time may take a while. */
const toldEach = 1000;

async function runExport(
  index: StoreIndex,
  store: string,
  flags: Flags,
  shell: Shell,
): Promise<Outcome> {
  const { export: folder = '', maxSize: maxBytes } = flags;
  const { page, copied, left, bytes } = await exportStore(index, { store, folder, maxBytes });
  const what = copied === 0 ? 'one page' : `one page and ${plural(copied, 'report')}`;
  shell.line(`${page}: ${what}, ${byteSize(bytes)}`);
  if (left > 0) {
    shell.line(
      `${plural(left, 'report')} more did not fit into ${byteSize(maxBytes)}: failures came first, then the newest. --max-size allows more.`,
    );
  }
  return {};
}

async function run(shell: Shell, store: string, flags: Flags): Promise<Outcome> {
  const { port } = flags;
  requireIntegers(0, { port }, 65_535);
  const index = new StoreIndex(store, (read) => {
    if (read % toldEach === 0) shell.line(`${grouped(read)} entries read`);
  });
  if (flags.export !== undefined) return await runExport(index, store, flags, shell);
  const { signal } = shell;
  const server = await StoreServer.start(index, { store, port });
  shell.line(`${server.url} shows ${store}. Press Ctrl-C to stop.`);
  // Starts indexing early. The first request reports any error.
  if (index.isNew) index.read().catch(() => {});
  await new Promise((done) => signal.addEventListener('abort', done));
  await server.close();
  return {};
}

export const serveCommand = (): Command =>
  newCommand(
    'serve',
    'dissent serve',
    'dissent serve store --port 8080',
    'dissent serve --export public',
  )
    .argument('[store]', 'results directory', resultsFolder())
    .option('--port <n>', 'the port, on 127.0.0.1 only; 0 picks a free one', number, 7357)
    .option('--export <dir>', 'export the site as static files instead, for CI')
    .option(
      '--max-size <size>',
      'maximum total size of the reports in an export',
      size,
      200_000_000,
    )
    .action(inShell(run));
