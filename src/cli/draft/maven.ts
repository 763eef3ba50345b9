/** The main classes of a Maven project or of its modules. */

import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { isExecutable } from '#packages/core/executable';
import { shellWord } from '#packages/core/shell-word';
import { type Candidate, sourceText, type Toolchain, type Tree } from './toolchain.ts';

const manifest = 'pom.xml';

const pomOf = (tree: Tree, folder: string): string =>
  existsSync(join(tree.root, folder, manifest))
    ? sourceText(tree, join(folder, manifest)).replace(/<!--.*?(?:-->|$)/gs, '')
    : '';

const valuesOf = (xml: string, element: string): readonly string[] =>
  [...xml.matchAll(new RegExp(`<${element}>([^<]*)`, 'g'))].map(([, text = '']) => text.trim());

const moduleOf = (tree: Tree, folder: string): string =>
  folder === '.' || pomOf(tree, folder) !== '' ? folder : moduleOf(tree, dirname(folder));

/** The outermost project that has this module. Only there does Maven rebuild its siblings. */
function reactorOf(tree: Tree, module: string): string {
  const parent = [join(module, '..'), join(module, '../..')].find((folder) =>
    valuesOf(pomOf(tree, folder), 'module').some(
      (one) =>
        resolve(tree.root, folder) !== resolve(tree.root, module) &&
        resolve(tree.root, folder, one) === resolve(tree.root, module),
    ),
  );
  return parent === undefined ? module : reactorOf(tree, parent);
}

function buildOf(tree: Tree, module: string): string {
  const reactor = reactorOf(tree, module);
  const wrapper = `${reactor}/mvnw`;
  const inReactor = relative(resolve(tree.root, reactor), resolve(tree.root, module));
  const words = [
    [isExecutable(join(tree.root, wrapper)) ? wrapper : 'mvn', '-q'],
    reactor === '.' ? [] : ['-f', join(reactor, manifest)],
    // Sibling modules can be copied only as jars.
    inReactor === '' ? ['compile'] : ['-pl', inReactor, '-am', '-DskipTests', 'package'],
    ['dependency:copy-dependencies', '-DincludeScope=runtime'],
  ];
  // After an upgrade, the old jar would stay on the class path.
  const clean = `rm -f ${shellWord(join(module, 'target/dependency'))}/*.jar`;
  return `${clean} && ${words.flat().map(shellWord).join(' ')}`;
}

const javaCommand = (module: string, mainClass: string): readonly string[] => [
  'java',
  '-XX:TieredStopAtLevel=1',
  '-cp',
  `${join(module, 'target/classes')}:${join(module, 'target/dependency/*')}`,
  mainClass,
];

function candidatesIn(tree: Tree, source: string): readonly Candidate[] {
  const text = sourceText(tree, source);
  if (!/^[^/*\n]*\bvoid\s+main\s*\(/m.test(text)) return [];
  const scope = /^[ \t]*package\s+([^\s;]+)\s*;/m.exec(text)?.[1];
  const mainClass = `${scope === undefined ? '' : `${scope}.`}${basename(source, '.java')}`;
  const module = moduleOf(tree, dirname(source));
  const isDeclared = valuesOf(pomOf(tree, module), '(?:exec\\.)?mainClass').includes(mainClass);
  return [
    { source, words: javaCommand(module, mainClass), build: buildOf(tree, module), isDeclared },
  ];
}

export const maven: Toolchain = {
  manifests: [manifest],
  placeholder: {
    words: javaCommand('.', 'Server'),
    build: 'mvn -q compile dependency:copy-dependencies',
  },
  inspect(tree) {
    const own = pomOf(tree, '.').replace(/<(parent|dependencies|build)>.*?<\/\1>/gs, '');
    return {
      name: valuesOf(own, 'artifactId')[0]?.replace(/-parent$/, ''),
      candidates: tree.files
        .filter((file) => file.endsWith('.java'))
        .flatMap((file) => candidatesIn(tree, file)),
    };
  },
};
