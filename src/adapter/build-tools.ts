/** Recognizes a node command that starts a build tool instead of the program. */

import { basename } from 'node:path';
import type { UserProgram } from './program.ts';

const jvm = (build: string, libraries: string): string =>
  `set \`build: ${build}\`, and begin \`command\` with \`java -cp '${libraries}' MAIN_CLASS\``;

function remedyFor(tool: string, args: readonly string[]): string | undefined {
  if (/^mvnw?$/.test(tool)) {
    const build = 'mvn -q compile dependency:copy-dependencies';
    return jvm(build, 'target/classes:target/dependency/*');
  }
  if (/^gradlew?$/.test(tool)) return jvm('./gradlew installDist', 'build/install/NAME/lib/*');
  if (!args.includes('run')) return undefined;
  if (tool === 'cargo') return cargoRemedy(args);
  if (tool === 'go') {
    const folder = args.find((word) => word.startsWith('.') && !word.endsWith('.go')) ?? '.';
    return `set \`go: ${folder}\`, and replace \`go run\` and its package by any one word`;
  }
  if (!['uv', 'poetry', 'pipenv', 'pdm'].includes(tool)) return undefined;
  return "begin `command` with the virtual environment's interpreter, such as `.venv/bin/python`";
}

function cargoRemedy(args: readonly string[]): string {
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  const line = own.join(' ');
  const argumentOf = (flag: string): string | undefined =>
    new RegExp(` (?:${flag})[ =](\\S+)`).exec(line)?.[1];
  const profile = / (?:--release|-r)\b/.test(line) ? 'release' : (argumentOf('--profile') ?? 'dev');
  const example = argumentOf('--example');
  const name = example
    ? `examples/${example}`
    : (argumentOf('--bin') ?? argumentOf('-p|--package'));
  // Without `--`, the node's arguments follow cargo's options directly.
  const options = line.match(
    / (?:(?:--(?:bin|example|package|profile|features|manifest-path)|-[pF])[ =]\S+|--release|-r\b|--(?:all|no-default)-features)/g,
  );
  const program = `target/${profile === 'dev' ? 'debug' : profile}/${name ?? 'NAME'}`;
  return `set \`build: cargo build${options?.join('') ?? ''}\`, and begin \`command\` with \`${program}\``;
}

export function buildToolAdvice([file = '', ...args]: readonly string[]): string | undefined {
  const tool = basename(file);
  const remedy = remedyFor(tool, args);
  return (
    remedy &&
    `\`command\` starts the build tool ${tool}, which runs at every start of a node, and lacks your environment in simulation.\nnext: ${remedy}`
  );
}

/** For a cluster that did not start. */
export function commandAdvice(program: UserProgram, nodes: readonly string[]): string | undefined {
  try {
    return nodes
      .map((node) =>
        buildToolAdvice(program.layout.setupOf(node).command?.(program.at(node)) ?? []),
      )
      .find((advice) => advice !== undefined);
  } catch {
    // The start failed before there was a command, and its own error says why.
    return undefined;
  }
}
