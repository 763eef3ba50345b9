/** Stack traces that point into the user's source, although the code that runs was transformed. */

import { SourceMap } from 'node:module';
import { relative } from 'node:path';

/**
 * The files of simulated programs, with the source map of each transformed one. It is parsed on
 * first use.
 */
const files = new Map<string, string | SourceMap | undefined>();

export function registerFile(file: string, sourceMap: string | undefined): void {
  files.set(file, sourceMap);
}

/** The frame as V8 prints it, with the original position. */
function describeFrame(site: NodeJS.CallSite): string {
  const text = (site as { toString(): string }).toString();
  const file = site.getFileName() ?? '';
  let map = files.get(file);
  if (map === undefined) return text;
  if (typeof map === 'string') {
    map = new SourceMap(JSON.parse(map));
    files.set(file, map);
  }
  const [line, column] = [site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1];
  const entry = map.findEntry(line - 1, column - 1);
  if (!('originalLine' in entry)) return text;
  return text.replace(
    `:${line}:${column}`,
    `:${entry.originalLine + 1}:${entry.originalColumn + 1}`,
  );
}

const format = (error: Error, sites: NodeJS.CallSite[]): string =>
  [Error.prototype.toString.call(error), ...sites.map(describeFrame)].join('\n    at ');

export function installStackTraces(): void {
  Error.prepareStackTrace = format;
}

export const fileOfFrame = (frame: string): string =>
  /(?:\(|at (?:async )?)([^()]+):\d+:\d+\)?$/.exec(frame)?.[1] ?? '';

const isUserFrame = (frame: string): boolean => files.has(fileOfFrame(frame));

/**
 * The innermost frame in the program, followed by the innermost one outside its dependencies if
 * that is another.
 */
export function programFrames(stack: string, isInProgram = isUserFrame): string[] {
  const frames = stack.split('\n').filter(isInProgram);
  const own = frames.find((frame) => !frame.includes('/node_modules/'));
  const chosen = new Set([...frames.slice(0, 1), ...(own === undefined ? [] : [own])]);
  return [...chosen].map((frame) =>
    frame.trim().replace(/(?<=\(|^at (?:async )?)\/[^()]+/, (path) => relative('.', path)),
  );
}

/** The dependency that a path or a frame belongs to. */
export const packageOf = (path: string): string | undefined =>
  /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1];

/**
 * The dependency that the program's own code has called or imported, if the innermost frame is in
 * one.
 */
export function calledPackage(stack: string): string | undefined {
  const names = stack.split('\n').filter(isUserFrame).map(packageOf);
  return names.includes(undefined) ? names[names.indexOf(undefined) - 1] : names.at(-1);
}

/** The stack of the running code, however the program has configured stack traces. */
export function currentStack(): string {
  const prepareStackTrace: unknown = Reflect.get(Error, 'prepareStackTrace');
  const { stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: format, stackTraceLimit: 500 });
  const { stack = '' } = new Error();
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return stack;
}
