/**
 * The local files that an adapter names, such as its server, its client program and their
 * configuration. Nothing is executed.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';

const bytesMax = 20 * 2 ** 20;

/**
 * Words that begin with a placeholder, such as `{dir}/node.conf`, name files that the run creates.
 */
const word = /(?<![\p{L}\p{N}_.@+/}-])[\p{L}\p{N}_.@+/-]+/gu;
const quoted = /"([^"\n]+)"|'([^'\n]+)'/g;
const comment = /^\s*(?:#|\/\/|\/?\*).*$|\s(?:#|\/\/) .*$/gm;
/** Words that name a local program even if there is no such file. */
const program = /^\.{1,2}\/.*[^/.]$|^[^/].*\.(?:[cm]?[jt]s|py|rb|sh|jar|java|go|proto)$/;
const secret = /^\.|^id_|\.(?:key|pem|p12|pfx|jks|env)$|secret|password|credential|token/i;

export interface NamedFiles {
  /** Absolute. */
  readonly found: readonly string[];
  /** Why each of the others is not packed, by path. */
  readonly omitted: Readonly<Record<string, string>>;
}

/** The words and the quoted strings of a text, any of which may be a path. */
export function namesIn(text: string): readonly string[] {
  const strings = [...text.matchAll(quoted)].map(([, double, single]) => double ?? single ?? '');
  return [...new Set([...(text.match(word) ?? []), ...strings])];
}

export function statOf(path: string) {
  try {
    return statSync(path);
  } catch {
    // Most words are not file names, and some are too long to be one.
    return undefined;
  }
}

/** The names with the contents of the folders among them that the adapter lists in `files`. */
function candidatesIn(adapter: string): readonly string[] {
  const folder = dirname(resolve(adapter));
  const text = readFileSync(adapter, 'utf8').replace(comment, '');
  const listed = namesIn(/\bfiles:\s*(\[[^\]]*\]|(?:\s*- .*)+)/.exec(text)?.[1] ?? '');
  return namesIn(text).flatMap((name) => {
    const path = resolve(folder, name);
    if (!listed.includes(name) || path === folder || !statOf(path)?.isDirectory()) return [name];
    return readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => relative(folder, join(entry.parentPath, entry.name)));
  });
}

/** Every word of the adapter as an absolute path. Most of them do not exist. */
export const pathsNamedBy = (adapter: string): string[] =>
  candidatesIn(adapter).map((name) => resolve(dirname(adapter), name));

/** The files that may be packed. */
export function filesNamedBy(adapter: string): NamedFiles {
  const folder = dirname(resolve(adapter));
  const found: string[] = [];
  const omitted: Record<string, string> = {};
  for (const name of candidatesIn(adapter)) {
    const path = resolve(folder, name);
    const stat = statOf(path);
    if (!stat?.isFile()) {
      const isProgram = program.test(name) && !/[\s{]/.test(name);
      if (isProgram) omitted[name] = stat === undefined ? 'it does not exist' : 'it is a folder';
    } else if (isAbsolute(name)) omitted[name] = 'its path is absolute';
    else if (secret.test(basename(path))) omitted[name] = 'it may hold a secret';
    else if (stat.size > bytesMax) omitted[name] = `it is larger than ${bytesMax / 2 ** 20} MiB`;
    else found.push(path);
  }
  return { found, omitted };
}
