/** Lists the global counters of a solution of MIT's lab, for sdk/go/dissent_lab_counters.go. */

import fs, { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * The Go file that holds the list of counters. It uses syntax that every Go release accepts, since
 * a module of the lab may declare Go 1.15.
 */
const registry = `package labrpc

var DissentCounters []interface{}

func (*ClientEnd) DissentCounters() []interface{} { return DissentCounters }
`;

/**
 * Returns the package-level variables that the source increments. The glue later keeps only those
 * that are integers.
 */
export function countersIn(source: string): string[] {
  const code = source.replace(/"(?:\\.|[^"\\\n])*"|`[^`]*`|\/\/.*|\/\*[\s\S]*?\*\//g, '');
  const blocks = [...code.matchAll(/^var \(([\s\S]*?)^\)/gm)].map(([, block]) => block).join('\n');
  const declared = [...code.matchAll(/^var (\w+)/gm), ...blocks.matchAll(/^(?:\t| {2,4})(\w+)/gm)];
  const isIncremented = (name: string): boolean =>
    new RegExp(
      `(?<![.\\w])${name}(?:\\+\\+| *\\+= *1\\b| *= *${name} *\\+ *1\\b|\\.Add\\(1\\))|\\.Add\\w+\\(&${name}, *1\\)`,
    ).test(code);
  return declared.map(([, name = '']) => name).filter(isIncremented);
}

/** Returns the Go files that register the counters, each with its path within the lab's module. */
export function counterFiles(root: string): [path: string, text: string][] {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const paths = fs.globSync('{raft,raft1,kvraft,kvraft1}/**/*.go', { cwd: root }).sort();
  const own = paths.filter((path) => !/(?:_test|\/config|\/test)\.go$/.test(path));
  const listed = [...Map.groupBy(own, dirname)].flatMap(([folder, files]): [string, string][] => {
    const source = files.map(read).join('\n');
    const [, name] = /^\uFEFF?package (\w+)/m.exec(source) ?? [];
    const pointers = countersIn(source).map((counter) => `&${counter}`);
    if (pointers.length === 0) return [];
    const [, module] = /^\uFEFF?module\s+"?([^\s"]+)/m.exec(read('go.mod')) ?? [];
    const text = `package ${name}\n\nimport dissent "${module}/labrpc"\n\nfunc init() { dissent.DissentCounters = append(dissent.DissentCounters, ${pointers.join(', ')}) }\n`;
    return [[join(folder, 'dissent_counters.go'), text]];
  });
  return [['labrpc/dissent_counters.go', registry], ...listed];
}
