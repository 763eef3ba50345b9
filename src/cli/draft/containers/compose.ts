/** The services of a Compose file, as a container engine would start them. */

import { basename, dirname, join, posix, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { BadInput, messageOf } from '#packages/core/errors';
import { parseUserYaml } from '#packages/core/user-files/yaml';
import { listOf, sourceText, type Table, tableAt } from '../toolchain.ts';
import { type Copy, emptyImage, type Image, imageOf, kindOf } from './dockerfile.ts';
import { assignments, expanded, shellWords, type Variables } from './shell.ts';

/** An image with the settings of its service. Its `volumes` are the folders for data. */
export interface Container extends Image {
  readonly name: string;
  /** The names and IP addresses under which other containers reach it. */
  readonly hosts: readonly string[];
  /** Its bind mounts that hold no data. */
  readonly mounts: readonly Copy[];
  /** The files from which it has variables. */
  readonly envFiles: readonly string[];
}

/** Throws BadInput. */
export function textAt(file: string): string {
  try {
    return sourceText({ root: '', files: [] }, file);
  } catch (error) {
    throw new BadInput(messageOf(error));
  }
}

const variablesAt = (file: string): Variables =>
  kindOf(file) === 'file' ? (parseEnv(textAt(file)) as Variables) : {};

const isScalar = (value: unknown): value is string | number | boolean => typeof value !== 'object';

const textsOf = (value: unknown): string[] =>
  [value ?? []].flat().flatMap((one) => (isScalar(one) ? String(one) : []));

/** A variable without a value comes from the user's environment, and is omitted. */
const variablesOf = (value: unknown): Variables =>
  Array.isArray(value)
    ? assignments(textsOf(value))
    : Object.fromEntries(
        Object.entries(tableAt(value)).flatMap(([name, one]) =>
          textsOf(one).map((text) => [name, text]),
        ),
      );

function interpolated(value: unknown, variables: Variables): unknown {
  if (typeof value === 'string') return expanded(value, variables);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((one) => interpolated(one, variables));
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, interpolated(one, variables)]),
  );
}

function volumeOf(entry: unknown, folder: string): Table {
  const [first = '', second, mode = ''] = typeof entry === 'string' ? entry.split(':') : [];
  const short = {
    source: second && first,
    target: second ?? first,
    read_only: /\bro\b/.test(mode),
  };
  const { source, ...rest } = typeof entry === 'string' ? short : tableAt(entry);
  const isBind = typeof source === 'string' && /^[./~]/.test(source);
  return { ...rest, source: isBind ? resolve(folder, source) : undefined };
}

/** In the long forms and with absolute paths, so that services of several files can be merged. */
function normalized(service: Table, folder: string): Table {
  const { build, env_file: envFiles = [], environment, volumes } = service;
  const settings: Table = typeof build === 'string' ? { context: build } : tableAt(build);
  return {
    ...service,
    ...(build !== undefined && {
      build: { ...settings, context: resolve(folder, textsOf(settings['context'])[0] ?? '.') },
    }),
    environment: variablesOf(environment),
    env_file: [envFiles].flat().map((one) => resolve(folder, String(tableAt(one)['path'] ?? one))),
    volumes: listOf(volumes).map((one) => volumeOf(one, folder)),
  };
}

const merged = (base: Table, own: Table): Table => ({
  ...base,
  ...own,
  ...Object.fromEntries([
    ...['environment', 'build'].flatMap((key) =>
      (base[key] ?? own[key]) ? [[key, { ...tableAt(base, key), ...tableAt(own, key) }]] : [],
    ),
    ...['env_file', 'volumes', 'ports', 'expose'].map((key) => [
      key,
      [...listOf(base[key]), ...listOf(own[key])],
    ]),
  ]),
});

/** `chain`: the services that extend this one. */
function serviceAt(
  file: string,
  name: string,
  read: (file: string) => Table,
  chain: readonly string[] = [],
): Table {
  const id = `${name} of ${basename(file)}`;
  if (chain.includes(`${file} ${name}`)) throw new BadInput(`the service ${id} extends itself`);
  const own = normalized(tableAt(read(file), name), dirname(file));
  const base = own['extends'];
  if (base === undefined) return own;
  const [other = basename(file)] = textsOf(tableAt(base)['file']);
  const [service = ''] = textsOf(tableAt(base)['service'] ?? base);
  const inherited = serviceAt(resolve(dirname(file), other), service, read, [
    ...chain,
    `${file} ${name}`,
  ]);
  return merged(inherited, own);
}

/** With those of its override file. Only `.env` gives variables, so that a draft is repeatable. */
function servicesOf(file: string): ReadonlyMap<string, Table> {
  const variables = { PWD: dirname(file), ...variablesAt(join(dirname(file), '.env')) };
  const tables = new Map<string, Table>();
  const read = (one: string): Table => {
    if (kindOf(one) !== 'file') throw new BadInput(`it extends ${one}, which is missing`);
    const services = tables.get(one) ?? tableAt(parseUserYaml(textAt(one), one).value, 'services');
    tables.set(one, services);
    return tableAt(interpolated(services, variables));
  };
  const services = new Map<string, Table>();
  for (const one of [file, file.replace(/\.\w+$/, '.override$&')].filter(kindOf))
    for (const name of Object.keys(read(one)))
      services.set(name, merged(services.get(name) ?? {}, serviceAt(one, name, read)));
  return services;
}

function builtImage(build: Table): Image {
  const context = String(build['context']);
  const file = resolve(context, textsOf(build['dockerfile'])[0] ?? 'Dockerfile');
  const [text = kindOf(file) === 'file' ? textAt(file) : ''] = textsOf(build['dockerfile_inline']);
  const [target] = textsOf(build['target']);
  return imageOf(text, { context, target, args: variablesOf(build['args']) });
}

/** A folder may have files from earlier runs, so its name decides. */
const holdsData = ({ source, target, read_only: isReadOnly }: Table): boolean =>
  typeof source !== 'string' ||
  (isReadOnly !== true &&
    kindOf(source) !== 'file' &&
    (kindOf(source) === undefined
      ? !/\.\w+$/.test(source)
      : /data|storage|state|wal|db|logs?\b|disk|snap|persist/i.test(basename(String(target)))));

const hostsOf = (name: string, service: Table): string[] =>
  service['network_mode'] === 'host'
    ? ['127.0.0.1', 'localhost']
    : [
        service['hostname'],
        name,
        service['container_name'],
        ...Object.values(tableAt(service, 'networks')).flatMap((one) => [
          tableAt(one)['ipv4_address'],
          tableAt(one)['aliases'],
        ]),
      ].flatMap(textsOf);

const portOf = (entry: unknown): number =>
  Number.parseInt(
    textsOf(tableAt(entry)['target'] ?? entry)[0]
      ?.split(':')
      .at(-1) ?? '',
    10,
  );

export function containerOf(name: string, service: Table, image: Image): Container {
  const [entrypoint, command] = [service['entrypoint'], service['command']].map((one) =>
    typeof one === 'string' ? shellWords(one) : one ? textsOf(one) : undefined,
  );
  const volumes = listOf(service['volumes']).map((one) => tableAt(one));
  const mounts = volumes
    .filter((one) => !holdsData(one))
    .map(({ source, target }) => ({ from: String(source), to: String(target) }));
  const envFiles = textsOf(service['env_file']).filter(kindOf);
  const ports = [service['ports'], service['expose']].flatMap(listOf).map(portOf);
  return {
    name,
    hosts: hostsOf(name, service),
    entrypoint: entrypoint ?? image.entrypoint,
    cmd: command ?? (entrypoint ? [] : image.cmd),
    env: Object.assign({}, image.env, ...envFiles.map(variablesAt), service['environment']),
    workdir: posix.resolve(image.workdir, ...textsOf(service['working_dir'])),
    ports: [...new Set([...ports, ...image.ports])].filter((port) => port > 0),
    volumes: [
      ...volumes.filter(holdsData).flatMap(({ target }) => textsOf(target)),
      ...image.volumes,
    ],
    copies: [...mounts, ...image.copies],
    runs: image.runs,
    mounts,
    envFiles,
  };
}

/**
 * `file` is an absolute path. `imageNamed` returns an image that the project builds outside the
 * file. Throws BadInput.
 */
export function containersOf(
  file: string,
  imageNamed: (name: string) => Image | undefined,
): readonly Container[] {
  const services = [...servicesOf(file)];
  const imageFor = ({ build, image }: Table): Image => {
    const builder = services.find(([, one]) => one['build'] && one['image'] === image)?.[1];
    const settings = build ?? builder?.['build'];
    return settings ? builtImage(tableAt(settings)) : (imageNamed(String(image)) ?? emptyImage);
  };
  const usual = services.filter(([, service]) => service['profiles'] === undefined);
  return (usual.length > 1 ? usual : services).map(([name, service]) =>
    containerOf(name, service, imageFor(service)),
  );
}
