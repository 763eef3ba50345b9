/** Uploads a program's files to a remote host, and downloads what the nodes wrote. */

import { existsSync } from 'node:fs';
import { mkdir, open, readdir, stat } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { BadInput } from '#packages/core/errors';
import type { Connection } from './connection.ts';
import { chunkBytes, decodeChunk, encodeChunk } from './pieces.ts';

type Rpc = Connection['rpc'];

/** Downloads the files under the host's `root` into `folder`. */
export async function collect(rpc: Rpc, root: string, folder: string): Promise<void> {
  for (const path of await rpc('files')) {
    const to = join(folder, path);
    await mkdir(dirname(to), { recursive: true });
    await using file = await open(to, 'w');
    for (let from = 0; ;) {
      const chunk = decodeChunk(await rpc('read', join(root, path), from));
      if (chunk.length === 0) break;
      await file.write(chunk);
      from += chunk.length;
    }
  }
}

/** The file itself, or a folder's files recursively. Follows symbolic links. */
async function filesAt(path: string): Promise<readonly string[]> {
  if (!(await stat(path)).isDirectory()) return [path];
  const names = await readdir(path);
  return (await Promise.all(names.map((name) => filesAt(join(path, name))))).flat();
}

async function send(rpc: Rpc, from: string, to: string): Promise<void> {
  await using file = await open(from);
  const { mode } = await file.stat();
  for (let offset = 0; ;) {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(chunkBytes), 0, chunkBytes, offset);
    // An empty file must be created too.
    if (bytesRead > 0 || offset === 0) {
      await rpc('put', to, offset, encodeChunk(buffer.subarray(0, bytesRead)), mode & 0o777);
    }
    if (bytesRead === 0) return;
    offset += bytesRead;
  }
}

const isWithin = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep);

/**
 * Uploads `files`, which are relative to `folder`, to the same paths relative to `to`. Rejects a
 * folder that contains `runFolder`, which keeps growing during the copy.
 */
export async function copyFiles(
  rpc: Rpc,
  files: readonly string[],
  { folder, to, runFolder }: Readonly<Record<'folder' | 'to' | 'runFolder', string>>,
): Promise<void> {
  const all = new Set<string>();
  for (const name of files) {
    const path = resolve(folder, name);
    if (!existsSync(path)) throw new BadInput(`files: there is no ${name} in ${folder}`);
    if (isWithin(resolve(runFolder), path)) {
      throw new BadInput(
        `files: ${name} holds the results of runs too.\nnext: name what the program needs of it`,
      );
    }
    for (const file of await filesAt(path)) all.add(file);
  }
  for (const file of all) await send(rpc, file, join(to, relative(folder, file)));
}
