/** The main classes of a Maven project or of its modules. */

import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isExecutable } from '#packages/core/executable';
import { shellWord } from '#packages/core/shell-word';
import { javaCommand, mainClasses } from './jvm.ts';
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

const classPathOf = (module: string): readonly string[] =>
  ['target/classes', 'target/dependency/*'].map((one) => join(module, one));

function candidateOf(tree: Tree, source: string, mainClass: string): Candidate {
  const module = moduleOf(tree, dirname(source));
  const isDeclared = valuesOf(pomOf(tree, module), '(?:exec\\.)?mainClass').includes(mainClass);
  const words = javaCommand(classPathOf(module), mainClass);
  return { source, words, build: buildOf(tree, module), isDeclared };
}

export const maven: Toolchain = {
  manifests: [manifest],
  placeholder: {
    words: javaCommand(classPathOf('.'), 'Server'),
    build: 'mvn -q compile dependency:copy-dependencies',
  },
  inspect(tree) {
    const own = pomOf(tree, '.').replace(/<(parent|dependencies|build)>.*?<\/\1>/gs, '');
    return {
      name: valuesOf(own, 'artifactId')[0]?.replace(/-parent$/, ''),
      candidates: mainClasses(tree).map(({ source, mainClass }) =>
        candidateOf(tree, source, mainClass),
      ),
    };
  },
};
