/** What Maven and Gradle projects have in common. */

import { basename } from 'node:path';
import { sourceText, type Tree } from './toolchain.ts';

export const javaCommand = (
  classPath: readonly string[],
  mainClass: string,
  java = 'java',
): readonly string[] => [java, '-XX:TieredStopAtLevel=1', '-cp', classPath.join(':'), mainClass];

function classWithMain(file: string, text: string): string | undefined {
  if (file.endsWith('.java'))
    return /^[^/*\n]*\bvoid\s+main\s*\(/m.test(text) ? basename(file, '.java') : undefined;
  if (!/^(?:suspend )?fun main\(/m.test(text)) return undefined;
  const name = basename(file, '.kt').replace(/^./, (first) => first.toUpperCase());
  return /^@file:JvmName\("(\w+)"/m.exec(text)?.[1] ?? `${name}Kt`;
}

/** In Java and Kotlin. */
export const mainClasses = (tree: Tree): readonly { source: string; mainClass: string }[] =>
  tree.files
    .filter((file) => /\.(?:java|kt)$/.test(file))
    .flatMap((source) => {
      const text = sourceText(tree, source);
      const name = classWithMain(source, text);
      const scope = /^[ \t]*package\s+([^\s;]+)/m.exec(text)?.[1];
      return name === undefined ? [] : { source, mainClass: scope ? `${scope}.${name}` : name };
    });
