/** Exports the page of a store and its reports as static files. */

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { renderStoreHtml } from '#reports/store/html';
import type { StorePageData } from '#reports/store/types';
import type { Indexed } from './indexed.ts';
import { itemsOf } from './places.ts';
import type { StoreIndex } from './store-index.ts';
import { storePageOf } from './store-page.ts';
import { fileWithin, isWithin, realWithin } from './store-reader.ts';

const pageFile = 'index.html';

/** Where reports are copied to. */
const copies = 'dissent-reports';

/** Every page that Dissent writes contains it. */
const mark = '<template id="report-data">';

/** Runs of campaigns and of shards lie a few folders deep. */
const depthMax = 5;

export interface ExportOptions {
  /** The store, as the user named it. */
  readonly store: string;
  readonly folder: string;
  /** The most bytes of reports to copy. */
  readonly maxBytes: number;
}

export interface Exported {
  /** The page. */
  readonly page: string;
  /** The number of copied reports; 0 if the store is below the page, which then links to it. */
  readonly copied: number;
  /** The reports that did not fit. */
  readonly left: number;
  readonly bytes: number;
}

/** The pages in a folder, including those of linked runs within the store. */
function pagesIn(root: string, path: string, depth = depthMax): readonly string[] {
  if (realWithin(join(root, path), [root]) === undefined) return [];
  return itemsOf(join(root, path)).flatMap((item) => {
    const own = `${path}/${item.name}`;
    if (item.name.startsWith('.') || item.name === 'nodes') return [];
    if (item.isFile()) return item.name.endsWith('.html') ? [own] : [];
    return depth === 0 ? [] : pagesIn(root, own, depth - 1);
  });
}

/** Failures first, then the newest. */
function pagesOf(root: string, entries: readonly Indexed[]): readonly string[] {
  const hasFailed = ({ tested }: Indexed): boolean =>
    tested.some(({ failures }) => failures.length > 0);
  const inOrder = [...entries.filter(hasFailed), ...entries.filter((one) => !hasFailed(one))];
  const isBatch = ({ kind }: Indexed): boolean => kind === 'comparison' || kind === 'campaign';
  return [
    ...new Set([
      ...inOrder.flatMap(({ report }) => report ?? []),
      ...inOrder.filter(isBatch).flatMap(({ path }) => pagesIn(root, path)),
    ]),
  ];
}

/** Without links to what was not copied. */
function withLinks(data: StorePageData, has: ReadonlySet<string>): StorePageData {
  const linked = <One extends { readonly report?: string }>({ report, ...one }: One) =>
    report === undefined || !has.has(report) ? one : { ...one, report };
  return {
    ...data,
    rows: data.rows.map(linked),
    bugs: data.bugs.map(linked),
  } as StorePageData;
}

/** Rejects with BadInput if it would overwrite a foreign page, or cannot write. */
export async function exportStore(index: StoreIndex, options: ExportOptions): Promise<Exported> {
  const { store, folder, maxBytes } = options;
  const page = join(folder, pageFile);
  if (existsSync(page) && !readFileSync(page, 'utf8').includes(mark)) {
    throw new BadInput(
      `${page} is not from an earlier export, and would be lost.\nnext: name another folder with --export`,
    );
  }
  const contents = await index.read();
  try {
    mkdirSync(folder, { recursive: true });
    const to = realpathSync(folder);
    const { root } = index;
    if (isWithin(to, root)) {
      const way = relative(to, root).split(sep).join('/');
      const base = way === '' ? '' : `${way}/`;
      const html = renderStoreHtml(storePageOf(contents, { store, base, isServed: false }));
      writeFileSync(page, html);
      return { page, copied: 0, left: 0, bytes: html.length };
    }
    if (existsSync(page)) rmSync(join(to, copies), { recursive: true, force: true });
    const has = new Set<string>();
    let [bytes, left] = [0, 0];
    for (const path of pagesOf(root, contents.entries)) {
      const from = fileWithin(join(root, path), [root]);
      if (from === undefined) continue;
      const { size } = statSync(from);
      if (bytes + size > maxBytes) {
        left += 1;
        continue;
      }
      const copy = join(to, copies, path);
      mkdirSync(dirname(copy), { recursive: true });
      copyFileSync(from, copy);
      has.add(path);
      bytes += size;
    }
    const data = storePageOf(contents, { store, base: `${copies}/`, isServed: false });
    const html = renderStoreHtml(withLinks(data, has));
    writeFileSync(page, html);
    return { page, copied: has.size, left, bytes: bytes + html.length };
  } catch (error) {
    if (!(error instanceof Error) || !('code' in error)) throw error;
    throw new BadInput(
      `cannot write into ${folder}: ${error.message}.\nnext: name a writable folder with --export`,
      { cause: error },
    );
  }
}
