/** The services of a Compose project, as a container engine would start them. */

import { basename, posix, resolve } from 'node:path';
import { BadInput, messageOf } from '#packages/core/errors';
import { listOf, sourceText, type Table, tableAt } from '../toolchain.ts';
import { type Copy, emptyImage, type Image, imageOf, kindOf } from './dockerfile.ts';
import type { Variables } from './shell.ts';

/** An image with the settings of its service. Its `volumes` are the folders for data. */
export interface Container extends Image {
  readonly name: string;
  /** The names and IP addresses under which other containers reach it. */
  readonly hosts: readonly string[];
  /** Its bind mounts that hold no data. */
  readonly mounts: readonly Copy[];
  /** The settings that a draft cannot follow, each as the text of a TODO. */
  readonly todos: readonly string[];
}

/** Throws BadInput. */
export function textAt(file: string): string {
  try {
    return sourceText({ root: '', files: [] }, file);
  } catch (error) {
    throw new BadInput(messageOf(error));
  }
}

const isScalar = (value: unknown): value is string | number | boolean => typeof value !== 'object';

const textsOf = (value: unknown): string[] =>
  [value ?? []].flat().flatMap((one) => (isScalar(one) ? String(one) : []));

/** Omits the variables without a value, which come from the user's environment. */
const variablesOf = (value: unknown): Variables =>
  Object.fromEntries(
    Object.entries(tableAt(value)).flatMap(([name, one]) =>
      textsOf(one).map((text) => [name, text]),
    ),
  );

function builtImage(build: Table): Image {
  const context = String(build['context']);
  const file = resolve(context, textsOf(build['dockerfile'])[0] ?? 'Dockerfile');
  const [text = kindOf(file) === 'file' ? textAt(file) : ''] = textsOf(build['dockerfile_inline']);
  const [target] = textsOf(build['target']);
  return imageOf(text, { context, target, args: variablesOf(build['args']) });
}

/** A folder may have files from earlier runs, so its name decides. */
const holdsData = ({ type, source, target, read_only: isReadOnly }: Table): boolean =>
  type !== 'bind' ||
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
  Number.parseInt(textsOf(tableAt(entry)['target'] ?? entry)[0] ?? '', 10);

const defaultFolders = { configs: '/', secrets: '/run/secrets' };

/** Returns the service's configs and secrets. One that the project defines inline has no `from`. */
const grantsOf = (service: Table, model: Table) =>
  Object.entries(defaultFolders).flatMap(([kind, folder]) =>
    listOf(service[kind]).map((one) => {
      const { source, target = source } = tableAt(one);
      const [from] = textsOf(tableAt(tableAt(model, kind), String(source))['file']);
      return { from, to: posix.resolve(folder, String(target)) };
    }),
  );

function todosOf(name: string, service: Table, model: Table): readonly string[] {
  const replicas = Number(tableAt(service, 'deploy')['replicas'] ?? service['scale'] ?? 1);
  return [
    ...Object.entries(tableAt(service, 'environment'))
      .filter(([, value]) => value === null)
      .map(([variable]) => `a value in \`env\` for ${variable}, which Compose takes from yours`),
    ...grantsOf(service, model)
      .filter(({ from }) => from === undefined)
      .map(({ to }) => `the file ${to}, which Compose creates in the container`),
    ...(replicas === 1 ? [] : [`the nodes for the ${replicas} replicas of ${name}`]),
  ];
}

export function containerOf(
  name: string,
  service: Table,
  image: Image,
  model: Table = {},
): Container {
  const [entrypoint, command] = [service['entrypoint'], service['command']].map((one) =>
    one ? textsOf(one) : undefined,
  );
  const volumes = listOf(service['volumes']).map((one) => tableAt(one));
  const mounts = [
    ...volumes
      .filter((one) => !holdsData(one))
      .map(({ source, target }) => ({ from: String(source), to: String(target) })),
    ...grantsOf(service, model).flatMap(({ from, to }) => (from === undefined ? [] : { from, to })),
  ];
  const ports = [service['ports'], service['expose']].flatMap(listOf).map(portOf);
  return {
    name,
    hosts: hostsOf(name, service),
    entrypoint: entrypoint ?? image.entrypoint,
    cmd: command ?? (entrypoint ? [] : image.cmd),
    env: { ...image.env, ...variablesOf(service['environment']) },
    workdir: posix.resolve(image.workdir, ...textsOf(service['working_dir'])),
    ports: [...new Set([...ports, ...image.ports])].filter((port) => port > 0),
    volumes: [
      ...volumes.filter(holdsData).flatMap(({ target }) => textsOf(target)),
      ...image.volumes,
    ],
    copies: [...mounts, ...image.copies],
    runs: image.runs,
    mounts,
    todos: todosOf(name, service, model),
  };
}

/**
 * `model` is the output of `docker compose config`. `imageNamed` returns an image that the project
 * builds outside it. Throws BadInput.
 */
export function containersOf(
  model: Table,
  imageNamed: (name: string) => Image | undefined,
): readonly Container[] {
  const services = Object.entries(tableAt(model, 'services'))
    .map(([name, service]) => [name, tableAt(service)] as const)
    // Compose sorts them as text, which puts n10 before n2.
    .toSorted(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
  const imageFor = ({ build, image }: Table): Image => {
    const builder = services.find(([, one]) => one['build'] && one['image'] === image)?.[1];
    const settings = build ?? builder?.['build'];
    return settings ? builtImage(tableAt(settings)) : (imageNamed(String(image)) ?? emptyImage);
  };
  return services.map(([name, service]) => containerOf(name, service, imageFor(service), model));
}
