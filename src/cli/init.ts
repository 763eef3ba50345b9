/** `dissent init`: writes an adapter file, from a project's manifest, flags or a few questions. */

import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { type Command, Option } from 'commander';
import { parse } from 'yaml';
import { BadInput } from '#packages/core/errors';
import { executableIn } from '#packages/core/executable';
import { invocation, printLine } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { readUserJson } from '#packages/core/user-files/json';
import { plain } from '#reports/kit/text';
import { describedSystem } from '../adapter/described.ts';
import { setIfEqual } from '../adapter/resp.ts';
import { adapterJsonSchema } from '../adapter/yaml/json-schema.ts';
import { exampleFile, withPages } from '../batch/example-file.ts';
import { eventKinds } from '../system-kind/events/events.ts';
import { newCommand } from './command.ts';
import type { GrpcRequests } from './draft/grpc.ts';
import { inspectForCommand, inspectProject, type Project, treeAt } from './draft/inspect.ts';
import { chooseGlue, glueNames, isSingleDecree, libraryIn } from './draft/library.ts';
import { maelstromNodeIn } from './draft/maelstrom.ts';
import { nestedProjects } from './draft/nested.ts';
import { objections } from './draft/node-server.ts';
import { clusterList, deleteLine, inline, projectLines } from './draft/text.ts';
import {
  type ClientTemplate,
  clientBuildIn,
  clientLanguageFor,
  clientLanguages,
  clientSource,
  clientTemplate,
  withClient,
} from './init-client.ts';
import {
  checkAdapterFile,
  checkCommand,
  isTaken,
  refuseToReplace,
  writeAdapter,
  writeIfNew,
} from './init-files.ts';
import { writeSingleDecree } from './init-single-decree.ts';
import { removal, updateNode, writeMaelstrom, writeStepped } from './init-stepped.ts';
import { projectFile, projectFiles } from './project.ts';

type Flags = Partial<Answers> & {
  readonly client?: string;
  readonly stepped?: string;
  readonly example?: boolean;
};

interface Answers {
  readonly name: string;
  readonly command: string;
  readonly peers: string;
  readonly protocol: string;
  readonly path: string;
}

const usual: Answers = {
  name: 'mine',
  command: '',
  peers: '--peer={node}={host}:{port}',
  protocol: 'http',
  path: '/kv/{key}',
};

const questions: Readonly<Record<keyof Answers, string>> = {
  command:
    'How is a node started? Placeholders: {node} {dir} {client.port} {peer.port} {peers}. Leave it empty for an example store',
  name: 'What is the system called?',
  peers: 'What stands in place of {peers}, once for each of the other nodes?',
  protocol: 'How do clients speak to it, http or redis?',
  path: 'Where is the value of a key?',
};

async function asked(flags: Flags): Promise<Answers> {
  const talk = createInterface({ input: process.stdin, output: invocation().stdout });
  const ask = async (name: keyof Answers): Promise<string> => {
    const given = flags[name];
    if (given !== undefined) return given;
    const hint = usual[name] === '' ? '' : ` (${usual[name]})`;
    return (await talk.question(`${questions[name]}${hint}\n> `)).trim() || usual[name];
  };
  try {
    const command = await ask('command');
    if (command === '') return usual;
    const name = await ask('name');
    const peers = command.includes('{peers}') ? await ask('peers') : usual.peers;
    if (flags.client !== undefined) return { ...usual, name, command, peers };
    const protocol = await ask('protocol');
    const path = protocol === 'http' ? await ask('path') : usual.path;
    return { name, command, peers, protocol, path };
  } finally {
    talk.close();
  }
}

/** A JSON string is also a YAML string. */
const quoted = (text: string): string => JSON.stringify(text);

const clients: Readonly<Record<string, (path: string, project?: Project) => readonly string[]>> = {
  http: (path, project) => [
    `  read: { GET: ${quoted(path)}, missing: 404 }     # the response is the value, as JSON. Within an object: field: value`,
    '  #   If the server stores strings, also add: decode: json',
    `  write: { PUT: ${quoted(path)}, body: "{value}" }`,
    deleteLine(`delete: { DELETE: ${quoted(path)} }`, project),
    `  # add: { PATCH: ${quoted(path)}, body: "{delta}" }     # finds commands that are applied twice; so does append`,
    `  # cas: { POST: ${quoted(path)}, body: '{"from":{from},"to":{to}}', no: 409 }`,
    '  #   If the server deduplicates requests, send {clientId} and {requestNumber}.',
    '  refused: []     # responses that guarantee that the request was not executed, such as [421, { has: not the leader }]; never a timeout',
  ],
  redis: () => [
    '  read: { send: [GET, "{key}"] }',
    '  write: { send: [SET, "{key}", "{value}"] }',
    '  delete: { send: [DEL, "{key}"] }',
    '  # add: { send: [INCRBY, "{key}", "{delta}"] }     # finds commands that are applied twice; so does append',
    `  cas: { send: [EVAL, ${quoted(setIfEqual)}, 1, "{key}", "{from}", "{to}"], no: 0 }`,
    '  refused: [READONLY, LOADING, CLUSTERDOWN, MASTERDOWN]     # errors that guarantee that the command was not executed',
  ],
};

const grpcLines = ({ read, write, others }: GrpcRequests): readonly string[] => [
  ...(others.length > 0
    ? [`  # TODO: check these methods; ${others.join(', ')} would also fit.`]
    : []),
  `  read: ${inline(read)}`,
  `  write: ${inline(write)}`,
  '  refused: []     # responses that guarantee that the request was not executed, such as [{ has: not the leader }]; never a timeout',
];

const clientTodo =
  '  # TODO: your requests, over HTTP, gRPC or the Redis protocol. For any other: dissent init --client python';

function huntLines(preset?: string): readonly string[] {
  const example = (key: keyof typeof eventKinds): string => `${key}: '${eventKinds[key].example}'`;
  return [
    '# For Raft or Paxos, `dissent adapter --world sim` proposes invariants from JSON or gRPC messages.',
    '# Log lines enable them too: see docs/protocol-rules.md',
    ...(preset === undefined
      ? ['# events:', ...(['leader', 'vote', 'apply'] as const).map((key) => `#   ${example(key)}`)]
      : [
          'events:',
          `  preset: ${preset}     # needs the library's log at the info level`,
          `  # ${example('apply')}`,
        ]),
  ];
}

const answerLines = ({ name, command, peers }: Answers): readonly string[] => [
  `name: ${quoted(name)}`,
  `command: ${quoted(command)}`,
  ...(command.includes('{peers}')
    ? [`peers: ${quoted(peers)}     # in place of {peers}, once for each of the others`]
    : []),
  ...(command.includes('{cluster}') ? [clusterList] : []),
];

function textOf(head: readonly string[], { protocol, path }: Answers, project?: Project): string {
  const client = clients[protocol];
  if (client === undefined) {
    throw new BadInput(
      `--protocol ${protocol} is not known; allowed: ${Object.keys(clients).join(', ')}`,
    );
  }
  // Under a module that replicates, ROLE calls every node a master.
  const redisLeads = project?.server.protocol
    ? "# leads: { send: [INFO, everything], has: 'role:leader' }     # so that faults can aim at the leader"
    : 'leads: { send: [ROLE], has: master }';
  const leads =
    protocol === 'redis'
      ? redisLeads
      : `# leads: { GET: /status, has: '"leader":"{node}"' }     # so that faults can aim at the leader`;
  return [
    "# `dissent adapter` validates this file. See docs/write-a-system.md in Dissent's manual.",
    ...head,
    leads,
    ...huntLines(project?.server.preset),
    '',
    'client:',
    ...(project ? [clientTodo] : []),
    ...(project?.grpc ? grpcLines(project.grpc) : client(path, project)),
    '',
  ].join('\n');
}

/**
 * Whether the nearest package.json, the one that Node.js obeys, declares `.js` files to be
 * CommonJS, as `npm init` does.
 */
function isCommonJs(folder: string): boolean {
  const file = join(folder, 'package.json');
  if (existsSync(file)) return Object(readUserJson(file, 'the package')).type === 'commonjs';
  return dirname(folder) !== folder && isCommonJs(dirname(folder));
}

/**
 * The example store goes beside the adapter, since that is where its command runs. Returns the
 * adapter's text.
 */
function writeExample(file: string): string {
  const name = isCommonJs(resolve(dirname(file))) ? 'kv-server.mjs' : 'kv-server.js';
  const store = join(dirname(file), name);
  refuseToReplace(store);
  const adapter = readFileSync(exampleFile('examples/systems/kv.yaml'), 'utf8');
  copyFileSync(exampleFile('examples/systems/kv-server.js'), store);
  printLine(`wrote ${store}, a small replicated store`);
  return adapter
    .replaceAll('kv-server.js', name)
    .replace(/^client:/m, (client) => [...huntLines(), client].join('\n'));
}

const exampleAdapter = 'kv.yaml';

/** Drafted gRPC requests are left to `adapter`, which also needs the imports of their files. */
const withoutRequests = { proto: undefined, client: { program: 'true' } };

/** Containers may have settings that no adapter can, such as one host name for all. */
function withValidDeployment(project: Project): Project {
  const { deployment, problems = [] } = project;
  if (deployment === undefined) return project;
  try {
    const fields = parse(projectLines(project, {}).join('\n'));
    describedSystem({ ...fields, ...withoutRequests }, 'its draft');
    return project;
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    const problem = `${deployment.file} was not used: ${error.message.replace(/\nnext: .*/s, '').replace(/\s+/g, ' ')}`;
    return { ...project, deployment: undefined, problems: [...problems, problem] };
  }
}

/** Undefined for the forms that write the same files with or without a project. */
function projectFor(given: string | undefined, flags: Flags): Project | undefined {
  const name = basename(given ?? '');
  const hasCommand = flags.command !== undefined;
  const asks = given !== undefined && process.stdin.isTTY;
  const isDraft = projectFiles.includes(name) || !(hasCommand || asks || name === exampleAdapter);
  if (!isDraft || flags.example) return undefined;
  const folder = dirname(given ?? projectFile);
  const project = hasCommand ? inspectForCommand(folder) : inspectProject(folder);
  if (project && (given === undefined || projectFiles.includes(name)))
    for (const one of projectFiles)
      refuseToReplace(join(folder, one), 'edit it, or remove it for a new draft');
  const hasRequests = (flags.protocol ?? flags.path ?? flags.client) !== undefined;
  return project && withValidDeployment(hasRequests ? { ...project, grpc: undefined } : project);
}

function printObjection({ server, others, objection }: Project): void {
  if (objection === undefined) return;
  const rest = others.length === 0 ? '' : ', and no other program is one';
  const program = server.name ?? server.source;
  printLine(
    plain(`note: ${program} seems to be no node's server, since ${objections[objection]}${rest}`),
  );
}

function printProject(project: Project): void {
  const { manifest, server, others, isUnknown, deployment, problems = [] } = project;
  for (const problem of problems) printLine(plain(`note: ${problem}`));
  if (isUnknown)
    return printLine(plain(`found ${manifest}, but cannot tell how to start its server`));
  const choice =
    others.length === 0 || deployment ? '' : `, the likeliest of ${others.length + 1} programs`;
  const found =
    server.source === undefined
      ? withPages('no program; to test a library, see docs/stepped-nodes.md')
      : `the server ${server.name ?? server.source}${choice}`;
  printLine(plain(`found ${manifest} and ${found}`));
  printObjection(project);
  if (deployment) {
    const { file, nodes } = deployment;
    const what = nodes.length > 1 ? `${nodes.length} nodes` : 'its command';
    printLine(plain(`found ${what} in ${file}`));
    if (/compose/i.test(file))
      printLine('note: the draft may have values from .env or `env_file`; remove any secret');
  }
  if (
    server.words[0] === 'python3' &&
    executableIn(process.env['PATH'] ?? '', 'python3')?.includes('/shims/')
  ) {
    printLine(
      'note: your python3 is a shim, which slows every start of a node; prefer .venv/bin/python in `command`',
    );
  }
  if (server.preset) printLine(`found a Raft library: its events have the preset ${server.preset}`);
}

/** Beside the project's sources, client.go would join their package. */
const projectClientFolder = 'dissent-client';

function writeClient(folder: string, client: ClientTemplate): void {
  const file = join(folder, client.file);
  refuseToReplace(file, 'edit it, or remove it');
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, clientSource(client));
  printLine(`wrote ${file}`);
}

/** The adapter is the user's by now, so they change it. */
function addClient(adapter: string, client: ClientTemplate): void {
  const program = client.program(projectClientFolder, inspectProject('.'));
  writeClient(projectClientFolder, client);
  const field = withClient('client:', program).trimEnd();
  printLine(`next: adapt its \`execute\`, and replace \`client\` in ${adapter} by\n${field}`);
  const build = clientBuildIn(projectClientFolder, client);
  if (build !== undefined) printLine(`and add to its \`build\`: ${build}`);
}

const describesServer = (flags: Flags): boolean =>
  Object.keys(flags).some((flag) => flag !== 'name' && flag !== 'stepped');

/** Names the projects in subfolders, which a draft or the example here would miss. */
function pointToNested(project: Project | undefined): void {
  const nested = nestedProjects(project?.manifest);
  const [first] = nested;
  if (first === undefined || (project && !first.hasAlgorithm)) return;
  const found = first.hasAlgorithm
    ? `${first.manifest} seems to have the algorithm`
    : `there is a project in ${nested.map(({ folder }) => folder).join(', ')}`;
  const command = `cd ${shellWord(first.folder)} && npx dissent init`;
  printLine(plain(`note: ${found}; to test it, run: ${command}`));
}

/** Returns whether the project is a Maelstrom node or a library. */
function writeIfNode(project: Project, name = project.name): boolean {
  const tree = treeAt('.');
  const node = maelstromNodeIn(project, tree);
  if (node) {
    printLine(
      plain(
        `found a Maelstrom node for the workload ${node.workload}; for a server, use \`init ${projectFile}\``,
      ),
    );
    writeMaelstrom(projectFile, name, node);
    return true;
  }
  const library = libraryIn(project, tree);
  if (!library) return false;
  const { language, hasServer, lacksClientApi } = library;
  const glue = `npx dissent init --stepped ${language}-sockets`;
  if (isSingleDecree(tree, language) && chooseGlue(language, tree, true).glue.isServer) {
    printLine(
      `found a Paxos with its own sockets that decides one value; if it has a log, run: ${glue}`,
    );
    printLine(`  to test its algorithm without them, run: npx dissent init --stepped ${language}`);
    writeSingleDecree(project, name);
    return true;
  }
  if (hasServer) {
    printLine(
      `note: for much faster tests of the algorithm alone, use \`init node.yaml --stepped ${language}\``,
    );
    printLine(`note: if its server has no key-value requests, run: rm ${projectFile} && ${glue}`);
    return false;
  }
  const server = lacksClientApi ? ' that serves reads over HTTP, gRPC or the Redis protocol' : '';
  const again = `${removal(projectFile)} && npx dissent init ${projectFile}`;
  printLine(plain(`found ${project.manifest} and no server${server}`));
  printLine(`  if there is one, run: ${again}`);
  if (lacksClientApi)
    printLine(
      `  to test it through its own protocol, run: ${again} --client ${clientLanguageFor(language)}`,
    );
  printObjection(project);
  writeStepped(projectFile, language, name, true);
  return true;
}

/**
 * A cluster in a Compose file is a server, even if only a client program can speak its protocol.
 * Returns the language of that program.
 */
function ownProtocolCluster(project: Project): string | undefined {
  const library = project.deployment && libraryIn(project, treeAt('.'));
  if (!library?.lacksClientApi || !/compose/.test(project.deployment?.file ?? '')) return undefined;
  const { glue: fitting } = chooseGlue(library.language, treeAt('.'), true);
  const glue = `npx dissent init node.yaml --stepped ${fitting.name}`;
  printLine(`note: its server has its own protocol; for the algorithm alone, run: ${glue}`);
  return clientLanguageFor(library.language);
}

async function run(given: string | undefined, flags: Flags): Promise<void> {
  if (!describesServer(flags) && updateNode(given, flags.stepped)) return;
  if (flags.stepped !== undefined) {
    const file = given ?? projectFile;
    const name = flags.name ?? inspectProject(dirname(file))?.name ?? usual.name;
    return writeStepped(file, flags.stepped, name);
  }
  const client = flags.client === undefined ? undefined : clientTemplate(flags.client);
  if (client !== undefined && (flags.protocol ?? flags.path) !== undefined) {
    throw new BadInput('--client replaces --protocol and --path: edit the program that it writes');
  }
  const existing = projectFiles.find(isTaken);
  if (client && existing && (given ?? flags.command ?? flags.example) === undefined)
    return addClient(existing, client);
  const project = projectFor(given, flags);
  if (given === undefined && !describesServer(flags)) {
    pointToNested(project);
    const language = project && ownProtocolCluster(project);
    if (language) return run(projectFile, { ...flags, client: language });
    if (project && writeIfNode(project, flags.name)) return;
  }
  const isTalking =
    process.stdin.isTTY && flags.command === undefined && !project && !flags.example;
  const protocol = project?.server.protocol ?? usual.protocol;
  const answers = isTalking ? await asked(flags) : { ...usual, protocol, ...flags };
  const isExample = answers.command === '' && !project;
  const file =
    given ?? (project ? projectFile : isExample ? exampleAdapter : `${answers.name}.yaml`);
  checkAdapterFile(file);
  const folder = dirname(file);
  const clientFolder = project ? projectClientFolder : '.';
  if (client !== undefined) refuseToReplace(join(folder, clientFolder, client.file));
  mkdirSync(folder, { recursive: true });
  const head = project
    ? projectLines(project, { ...flags, clientBuild: clientBuildIn(clientFolder, client) })
    : answerLines(answers);
  const base = isExample ? writeExample(file) : textOf(head, answers, project);
  const text =
    client === undefined ? base : withClient(base, client.program(clientFolder, project), project);
  describedSystem({ ...parse(text), ...(project?.grpc && withoutRequests) }, file);
  if (project) printProject(project);
  writeAdapter(file, text, adapterJsonSchema());
  for (const [name, content] of Object.entries(project?.server.files ?? {}))
    writeIfNew(join(folder, name), content, 'the build');
  if (client !== undefined) writeClient(join(folder, clientFolder), client);
  if (isExample && !flags.example && given === undefined) {
    printLine(
      'for your own server, run `init` at the root of its project, or `init dissent.yaml --command ...`',
    );
  }
  const edit = text.includes('# TODO') ? `edit the lines marked TODO in ${file}, then run: ` : '';
  const first = project ? undefined : clientBuildIn(folder, client);
  printLine(`next: ${edit}${checkCommand(file, first)}`);
}

export const initCommand = (): Command =>
  newCommand(
    'init',
    'dissent init',
    "dissent init store.yaml --command './store --port {client.port} --peer-port {peer.port} --data {dir} {peers}'",
  )
    .argument(
      '[file]',
      'the adapter file to write, or an existing one whose glue to update (default: dissent.yaml in a project; with --command, <name>.yaml)',
    )
    .option('--name <name>', 'the name of the system (default: mine; in a project, its name)')
    .option(
      '--command <line>',
      'the command that starts a node, with the placeholders {node} {dir} {client.port} {peer.port} {peers} (default: from the project, or an example store)',
    )
    .option(
      '--peers <text>',
      `the text that {peers} expands to for each other node (default: ${usual.peers})`,
    )
    .option('--protocol <which>', 'the client protocol: http or redis (default: http)')
    .option('--path <path>', `the HTTP path of a key (default: ${usual.path})`)
    .option(
      '--client <language>',
      `also write a client program, for any protocol: ${clientLanguages}`,
    )
    .addOption(
      new Option('--example', 'write an example store, even in a project').conflicts('command'),
    )
    .addOption(
      new Option(
        '--stepped <language>',
        `for an algorithm without a server; a language selects the glue that fits the project: ${glueNames}`,
      ).conflicts(['command', 'peers', 'protocol', 'path', 'client', 'example']),
    )
    .action(run);
