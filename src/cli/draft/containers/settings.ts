/** A container's arguments, variables and configuration files, with paths on this machine. */

import { basename, extname, posix, relative } from 'node:path';
import { type Container, textAt } from './compose.ts';
import { below, kindOf, originOf } from './dockerfile.ts';
import type { Launch, Variables } from './shell.ts';

/** A value, with the flag, variable or key that names it. */
export interface Setting {
  readonly label: string;
  readonly value: string;
}

/** All texts are templates, with `{dir}` and `{home}`. */
export interface NodeSettings extends Launch {
  readonly container: Container;
  /** The files to write into its data directory. */
  readonly config: Variables;
  /** Also those of configuration files that stay in the project. */
  readonly settings: readonly Setting[];
  /** Whether it may use paths relative to its working directory. */
  readonly needsCwd: boolean;
  /** Its volumes at paths that no setting names. */
  readonly fixedPaths: readonly string[];
}

export interface Place {
  /** The adapter's folder, as an absolute path. */
  readonly root: string;
  /** Files outside this folder are not read. */
  readonly repository: string;
  /** The configuration files that the program's sources name. */
  readonly named: readonly string[];
}

export const configFile = /\.(?:json|ya?ml|toml|conf|ini|cfg|properties|txt)$/;

/** They describe the image, and would break the program elsewhere. */
const imageVariable =
  /^(?:(?:LD_LIBRARY_|PYTHON|CLASS)?PATH|HOME|VIRTUAL_ENV|JAVA_HOME|DEBIAN_FRONTEND|GO(?:OS|ARCH|PATH|PROXY|FLAGS|111MODULE)|(?:CGO|CARGO|RUSTUP|PIP|POETRY|UV)_\w+)$/;

const dataLabel = /data|dir|stor|wal|db|state|snap|log_?(?:file|path)|file|persist/i;

const escaped = (text: string): string => text.replace(/\{(?=[\p{L}_])/gu, '{lbrace}');

/** A key's label includes its section, as in `http: port: 80`. */
function settingsIn(text: string): readonly Setting[] {
  let section = '';
  return text.split('\n').map((line) => {
    const [, key = '', value = line] =
      /^[\s"'-]*([\w.-]+)["']?\s*[:=](?![\d/])\s*(.*)$/.exec(line) ??
      /^([\w.-]+)=(.*)$/.exec(line) ??
      [];
    if (/^\s*\[[\w.]+\]|[:{]\s*$/.test(line)) section = line.trim();
    return { label: `${section} ${key}`, value: value.replace(/\s#.*|^["']|["']?,?\s*$/g, '') };
  });
}

function settingOf(word: string, before = ''): Setting {
  const [, label, value = ''] = /^(-[\w.-]+)=(.*)$/s.exec(word) ?? [];
  if (label !== undefined) return { label, value };
  return { label: /^-[\w.-]+$/.test(before) ? before : '', value: word };
}

/** Rewrites the paths of one container, and collects the files that they name. */
class Paths {
  readonly config: Record<string, string> = {};
  readonly settings: Setting[] = [];
  readonly usedVolumes = new Set<string>();
  readonly #container: Container;
  readonly #place: Place;

  constructor(container: Container, place: Place) {
    this.#container = container;
    this.#place = place;
  }

  /** Returns `text`, which has the setting's value, as a template. */
  rewritten(text: string, setting: Setting, isInFile = false): string {
    this.settings.push(setting);
    const { label, value } = setting;
    const isPath = /^[\w./-]+$/.test(value) && (/^\.?\//.test(value) || configFile.test(value));
    const path = isPath ? this.#pathFor(value, label, isInFile) : undefined;
    const at = text.lastIndexOf(value);
    return path === undefined
      ? escaped(text)
      : escaped(text.slice(0, at)) + path + escaped(text.slice(at + value.length));
  }

  /** The file as a template. Undefined unless it is a configuration file of the repository. */
  textOf(path: string): string | undefined {
    const origin = this.#originOf(path);
    if (origin === undefined || kindOf(origin) !== 'file' || !configFile.test(origin))
      return undefined;
    const original = textAt(origin);
    const lines = original.split('\n');
    return settingsIn(original)
      .map((setting, i) => this.rewritten(lines[i] ?? '', setting, true))
      .join('\n');
  }

  #originOf(path: string): string | undefined {
    const origin = originOf(this.#container, path);
    return origin && below(this.#place.repository, origin) !== undefined ? origin : undefined;
  }

  #pathFor(value: string, label: string, isInFile: boolean): string | undefined {
    const path = posix.resolve(this.#container.workdir, value);
    for (const volume of this.#container.volumes) {
      const rest = below(volume, path);
      if (rest === undefined) continue;
      this.usedVolumes.add(volume);
      return posix.join('{dir}', rest);
    }
    const origin = this.#originOf(path);
    const text = isInFile ? '' : (this.textOf(path) ?? '');
    if (/\{(?:dir|home)\}/.test(text)) {
      // The project's files may have a name for each node.
      const name = `config${Object.keys(this.config).length || ''}${extname(path)}`;
      this.config[name] = text;
      return `{dir}/${name}`;
    }
    const isData = dataLabel.test(label) && !/conf/i.test(label);
    if (origin !== undefined && !(isData && kindOf(origin) === 'folder'))
      return `{home}/${escaped(relative(this.#place.root, origin))}`;
    if (!isData) return undefined;
    return /(?:dir|directory|data)$/i.test(label) ? '{dir}' : `{dir}/${basename(path)}`;
  }
}

/** The configuration files that the program finds in its working directory. */
function implicitFiles({ mounts, workdir }: Container, { named }: Place): readonly string[] {
  const mounted = mounts.flatMap(({ to }) => below(workdir, to) ?? []);
  return [...new Set([...mounted, ...named.map((one) => posix.normalize(one))])];
}

export function settingsOf(container: Container, launch: Launch, place: Place): NodeSettings {
  const paths = new Paths(container, place);
  const words = launch.words.map((word, i) =>
    paths.rewritten(word, settingOf(word, launch.words[i - 1])),
  );
  const env = Object.entries(launch.env)
    .filter(([name]) => !imageVariable.test(name))
    .map(([label, value]) => [label, paths.rewritten(value, { label, value })]);
  const isPassed = (file: string): boolean =>
    paths.settings.some(({ value }) => value.endsWith(file));
  const implicit = implicitFiles(container, place)
    .filter((file) => !isPassed(file))
    .flatMap((file) => {
      const text = paths.textOf(file);
      return text === undefined ? [] : [[file, text]];
    });
  const unused = container.volumes.filter((one) => !paths.usedVolumes.has(one));
  const isRelative = (one: string): boolean => below(container.workdir, one) !== undefined;
  const hasDir = [words, env, Object.values(paths.config)].join().includes('{dir}');
  return {
    container,
    words,
    env: Object.fromEntries(env),
    config: { ...paths.config, ...Object.fromEntries(implicit) },
    settings: paths.settings,
    needsCwd: !hasDir || implicit.length > 0 || unused.some(isRelative),
    fixedPaths: unused.filter((one) => container.workdir === '/' || !isRelative(one)),
  };
}
