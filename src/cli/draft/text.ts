/** The part of a drafted adapter that comes from the project. */

import { stringify } from 'yaml';
import { shellWord } from '#packages/core/shell-word';
import { plain } from '#reports/kit/text';
import type { Deployment } from './containers/deployment.ts';
import type { Project } from './inspect.ts';

const othersMax = 5;

export const fields = (values: object): string =>
  stringify(values, { lineWidth: 0, singleQuote: true }).trimEnd();

export const lineOf = (words: readonly string[]): string =>
  words.map(shellWord).join(' ').replaceAll('{', '{lbrace}');

function otherPrograms({ others, server }: Project): readonly string[] {
  if (others.length === 0) return [];
  const lines = others
    .slice(0, othersMax)
    .flatMap(({ go, build, words, args = '' }) => [
      go === undefined ? `- command: ${lineOf(words)} ${args}`.trimEnd() : `- go: ${go}`,
      ...(build === server.build ? [] : [`  build: ${build}`]),
    ]);
  const more = others.length > othersMax ? [`and ${others.length - othersMax} more`] : [];
  return [
    '',
    ...['Other programs in this project:', ...lines, ...more].map((line) => `# ${plain(line)}`),
  ];
}

export const inline = (value: unknown): string =>
  stringify(value, { lineWidth: 0, singleQuote: true, collectionStyle: 'flow' }).trimEnd();

/** A comment unless the requests need it, since `proto` needs all the imports. */
function protoLines({ protos = [], grpc }: Project): readonly string[] {
  if (protos.length === 0) return [];
  const field = `proto: ${plain(JSON.stringify(protos))}`;
  return grpc
    ? [field]
    : [
        `# ${field}     # decodes gRPC between nodes, and allows requests such as`,
        "#   read: { rpc: Get, body: { key: '{key}' }, field: value, decode: json }",
      ];
}

/** A server without deletes might take one for a write, and be blamed for it. */
export const deleteLine = (field: string, project?: Project): string =>
  project?.deletesIn === undefined
    ? `  # ${field}     # finds deleted keys that return`
    : `  ${field}     # ${plain(project.deletesIn)} handles DELETE; remove this line if keys cannot be deleted`;

export const clusterList =
  "lists: { cluster: { each: '{number}={host}:{port}' } }     # {cluster}: all nodes in one word, with commas; or add `of: others`";

export interface Choices {
  readonly name?: string;
  readonly command?: string;
  readonly peers?: string;
  readonly clientBuild?: string | undefined;
}

const placeholderLines = [
  '# {node} is n1, {number} 1, {dir} the data directory; {client} and {peer} are HOST:PORT to listen at',
  '# (also {client.host}, {client.port}); {peers} repeats `peers` for each other node.',
];

const peersLine = (peers = '{number}={host}:{port}'): string => fields({ peers });

function guessedLines({ server }: Project, given: Choices): readonly string[] {
  const { words, env, source, name, args } = server;
  const { command = `${lineOf(words)} ${args ?? '{number} {dir} {client} {peer} {peers}'}` } =
    given;
  const todo = `# TODO: ${source ? `the arguments or \`env\` that ${plain(name ?? source)} takes` : 'your server and its arguments'}.`;
  return [
    ...(given.command === undefined ? [todo, ...placeholderLines] : []),
    fields({ command, env }),
    ...(command.includes('{peers}') ? [peersLine(given.peers)] : []),
    command.includes('{cluster}') ? clusterList : `# ${clusterList}`,
    `${args && given.command === undefined ? '' : '# '}peerPorts: [client]     # if clients and peers use the same port`,
  ];
}

function deployedLines(deployment: Deployment): readonly string[] {
  const { file, nodes, omitted, addresses, todos } = deployment;
  const { listen, ...rest } = deployment.fields;
  const ports = addresses.others.map(({ ports: [port], label }) =>
    label ? `${port} (${label})` : port,
  );
  const notes = [
    nodes.length > 1
      ? `The services ${nodes.join(', ')} of ${file}, without containers.`
      : `TODO: the arguments or \`env\` with each node's identity and peers; ${file} starts only one.`,
    ...(omitted.length > 0 ? [`Not started: ${omitted.join(', ')}.`] : []),
    ...todos.map((todo) => `TODO: ${todo}.`),
  ];
  return [
    ...notes.map((note) => `# ${plain(note)}`),
    ...(nodes.length > 1 ? [] : [...placeholderLines, `# ${peersLine()}`, `# ${clusterList}`]),
    fields(rest),
    ...(listen === undefined ? [] : [`listen: ${inline(listen)}`]),
    ...(ports.length > 0
      ? [plain(`#   Its other ports, if clients use one of them: ${ports.join(', ')}`)]
      : []),
  ];
}

/** For the draft of a node whose glue reports its roles. */
export const stageLine =
  '# implemented: elections     # for an unfinished Raft; then replication, until it has persistence';

const optionalFields = [
  'join: --join {first.client}     # for the first start of all nodes but n1; appended, or in place of {join}',
  "config: { node.conf: 'id = {number}' }     # files to write into {dir}",
  'form: { POST: /init }     # requests that form the cluster',
  "cwd: '{dir}'     # if it writes to its working directory",
  'listen: [127.0.0.1:8001, 127.0.0.1:8002, 127.0.0.1:8003]     # if its addresses are fixed',
  "ready: { run: 'true' }     # if it listens only on UDP",
  'excludeFaults: [kill]     # if it keeps its state only in memory',
  'tolerates: backups     # without failover; by default it must serve while any minority of its nodes is down',
];

export function projectLines(project: Project, given: Choices): readonly string[] {
  const { server, deployment } = project;
  const { go } = server;
  const builds = [server.build, given.clientBuild].filter((one) => one !== undefined);
  const isUnset = (line: string): boolean =>
    deployment?.fields[line.slice(0, line.indexOf(':'))] === undefined;
  return [
    fields({ name: given.name ?? project.name, world: 'sim', repros: 'repros' }),
    '# known: known-failures.txt',
    '',
    ...(builds.length > 0 ? [fields({ build: builds.join(' && ') })] : []),
    ...(project.isUnknown && builds.length === 0
      ? ['# build: ./build.sh     # so that no stale program is tested']
      : []),
    ...(go
      ? [
          `${fields({ go })}     # built and run in place of the first word of \`command\``,
          '#   It is simulated as WebAssembly. For --gdb and --coverage, write {package: ..., runtime: native}.',
        ]
      : []),
    ...(deployment ? deployedLines(deployment) : guessedLines(project, given)),
    ...optionalFields.filter(isUnset).map((line) => `# ${line}`),
    ...protoLines(project),
    ...otherPrograms(project),
    '',
  ];
}
