/** Decides from its sources whether a program can be the server of one node. */

import { basename, dirname, extname } from 'node:path';
import { getOrCreate } from '#packages/core/maps';
import { type Candidate, has, sourceText, type Tree } from './toolchain.ts';

/**
 * Why a program is no node's server, as a clause. A search of its source can miss what a dependency
 * does.
 */
export const objections = {
  tool: 'it is a client or a tool, by its name',
  'no-input': 'no use of an argument, variable or configuration was found in its source',
  'no-network': 'no socket was found in its source',
  'whole-cluster': 'it runs a whole cluster in one process',
  'no-clients': 'it is an example that serves no clients',
} as const;

export type Objection = keyof typeof objections;

const input =
  /\bargv\b|\b(?:env::|os\.|Deno\.)[aA]rgs|\bp?flag\.[A-Z]|argparse|optparse|parse_?args|getopt|DEFINE_\w+\(|\b(?:clap|structopt|argh|cobra|viper|kingpin|urfave|docopt|click|typer|yargs|minimist|commander|picocli|envconfig|envy|figment|dotenv|BaseSettings|configparser|SpringApplication)\b|getenv|LookupEnv|env::var|\benviron\b|process\.env|\benv:"|getProperty|gethostname|os\.Hostname|(?:load|read|parse|from)_?\w*conf|conf\w*(?:\.|::)(?:load|read|parse|from_)|(?:conf|cluster|peer|node|host|setting)[\w-]*\.(?:json|ya?ml|toml|ini|conf|txt)\b/i;
const jvmInput = /\bargs(?:\[\w|\.)|\(args\)|, args\)/;
/** Such a variable cannot tell a node who it is. */
const logLevel = /_LOG\b|LOG_?LEVEL|\bDEBUG\b|VERBOSE|NODE_ENV|BACKTRACE|CARGO_/;
export const network =
  /listen|socket|\bbind\b|\bserve(?:\b|_)|_server\(|http|grpc|tonic|tarpc|tcp|udp|zmq|axum|actix|rocket|flask|fastapi|express|\brpc\b|netty|SpringApplication/i;
const clientService =
  /http\.(?:Handle|Listen|Serve|createServer)|HTTPServer|HTTPRequestHandler|\b(?:axum|actix\w*|rocket|warp|hyper|poem|tide|tiny_http|tonic|grpc|flask|fastapi|aiohttp|express|fastify|gin|redcon)\b|\b(?:put|set|Put|Set|PUT|SET)\b.*\bkey\b|["'](?:put|set|PUT|SET) ?["']|ClientRequest/;

/** A loop whose first lines create a node. */
const nodesInLoop =
  /(?:\bfor\b|\.(?:map|forEach)\()(?:.*\n){0,8}?.*(?:\b(?:New|Make|new )\w*(?:Node|Raft|Server|Replica|Paxos)\w*\(|\b\w*(?:Node|Raft|Server|Replica|Paxos)(?:::new)?\()/;
/** An argument or variable that selects one node. */
const identity =
  /(?:["'`]|\b(?:args?|argv|opts?|cli)\.)-{0,2}(?:\w+[_-])?(?:id|port|addr(?:ess)?|listen|bind|peers?|config|cluster|index|name)\b|(?:id|port|addr\w*|index|me)\b.*(?:argv|[aA]rgs)/i;

const isExample = (file: string): boolean =>
  /(?:^|[/_.-])(?:examples?|demos?|samples?)[/_.-]/.test(file);

const isTest = (file: string): boolean => /(?:^|[/_.-])(?:tests?|spec|bench\w*)[/_.-]/.test(file);

const isTool = (name: string): boolean =>
  /client|ctl\b|bench|stress|loadgen|xtask|\bsim(?:ulat\w+)?\b/i.test(name) &&
  !/server/i.test(name);

/** Up to the first brace that is not indented. */
const rustTests = /^#\[cfg\(test\)\]\s*mod \w+ \{(?:.*?^\}|.*)/gms;

/** Without comments, and without Rust's test modules. */
export function codeOf(tree: Tree, file: string): string {
  // The lines stay, so that those of later code keep their numbers.
  const code = sourceText(tree, file).replace(rustTests, (tests) => tests.replace(/.+/g, ''));
  return code.replace(/^[ \t]*(?:\/[/*]|\*|#(?!\[|include|define)).*/gm, '');
}

const families = [/\.[cm]?[jt]s$/, /\.(?:java|kt)$/, /\.(?:c|cc|cpp|h|hpp)$/];

const moduleName = (file: string): string =>
  basename(file.replace(/(?:\/(?:index|__init__))?\.\w+$/, ''));

/** Reads each file of a project once. */
export class Sources {
  readonly #tree: Tree;
  readonly #programs: ReadonlySet<string>;
  readonly #code = new Map<string, string>();

  constructor(tree: Tree, programs: readonly Candidate[]) {
    this.#tree = tree;
    this.#programs = new Set(programs.map(({ source }) => source));
  }

  /** Undefined if nothing speaks against the program. */
  objectionTo({ source, name, args }: Candidate): Objection | undefined {
    // A known server hosts it, or its entry point was not found.
    const isOpaque = args !== undefined || source.endsWith('CMakeLists.txt');
    const objection = isOpaque ? undefined : this.#objectionIn(source);
    const own = name ?? basename(source.replace(/(?:\/src)?\/(?:main|index|__main__)\.\w+$/, ''));
    return objection ?? (isTool(own.replaceAll('_', '-')) ? 'tool' : undefined);
  }

  #objectionIn(source: string): Objection | undefined {
    const files = this.#reachedFrom(source);
    const own = isExample(source) ? files.filter(isExample) : files;
    const readsInput = (file: string): boolean =>
      this.#codeOf(file)
        .split('\n')
        .some(
          (line) =>
            (input.test(line) || (/\.(?:java|kt)$/.test(file) && jvmInput.test(line))) &&
            !logLevel.test(line),
        );
    const mentions = (list: readonly string[], pattern: RegExp): boolean =>
      list.some((file) => pattern.test(this.#codeOf(file)));
    if (!own.some(readsInput)) return 'no-input';
    if (!mentions(files, network)) return 'no-network';
    if (mentions([source], nodesInLoop) && !(readsInput(source) && mentions([source], identity)))
      return 'whole-cluster';
    return isExample(source) && !mentions(own, clientService) ? 'no-clients' : undefined;
  }

  /** Long lines are cut, since on minified code the patterns would take minutes. */
  #codeOf(file: string): string {
    return getOrCreate(this.#code, file, () =>
      has(this.#tree, file) ? codeOf(this.#tree, file).replace(/^(.{500}).+/gm, '$1') : '',
    );
  }

  /** The files that a script imports. A compiled program may use all but the other programs. */
  #reachedFrom(source: string): readonly string[] {
    const family = families.find((one) => one.test(source));
    const files = this.#tree.files.filter(
      (file) => (family?.test(file) ?? extname(file) === extname(source)) && !isTest(file),
    );
    if (!/\.(?:py|[cm]?[jt]s)$/.test(source)) {
      const folder = `${dirname(source).replace(/\/src(?:\/bin)?$/, '')}/`;
      const isShared = (file: string): boolean =>
        !this.#programs.has(file) &&
        (!isExample(file) || (isExample(source) && file.startsWith(folder)));
      return [source, ...files.filter(isShared)];
    }
    const byName = Map.groupBy(files, moduleName);
    const reached = new Set([source]);
    for (const file of reached) {
      const imports = this.#codeOf(file).match(/^.*\b(?:import|require|from)\b.*/gm) ?? [];
      for (const name of imports.join().match(/[\w-]+/g) ?? [])
        for (const one of byName.get(name) ?? []) reached.add(one);
      // The root of a package, as in require('../').
      if (/["']\.\.?\/?["']/.test(imports.join()))
        for (const one of byName.get('index') ?? []) reached.add(one);
    }
    return [...reached];
  }
}
