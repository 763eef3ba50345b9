/**
 * The product's types and their doc comments, through TypeScript's own API. TypeDoc does not
 * support TypeScript 7. Loading takes seconds, so all pages share one project.
 */

import { resolve } from 'node:path';
import {
  API,
  type Symbol as Declared,
  type Project,
  SignatureKind,
  SymbolFlags,
  type Type,
  type TypeReference,
} from 'typescript/sync';

let opened: { readonly api: API; readonly project: Project } | undefined;

export function project(): Project {
  if (opened !== undefined) return opened.project;
  const api = new API({ cwd: process.cwd() });
  const openProjects = [resolve('tsconfig.build.json')];
  const [first] = api.createSnapshot({ openProjects }).getProjects();
  if (first === undefined) {
    api.close();
    throw new Error('tsconfig.build.json did not load');
  }
  opened = { api, project: first };
  return first;
}

/** Ends the compiler's process, if a page has needed it. */
export function closeProject(): void {
  opened?.api.close();
  opened = undefined;
}

export function exportsOf(file: string): readonly Declared[] {
  const { checker, program } = project();
  const source = program.getSourceFile(resolve(file));
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${file} is not a module of tsconfig.build.json`);
  return checker.getExportsOfModule(module);
}

/** The first paragraph of the doc comment. */
export const commentOf = (symbol: Declared): string =>
  project()
    .checker.getDocumentationCommentOfSymbol(symbol)
    .split(/\n\s*\n/)[0] ?? '';

/** The type of a value without `undefined`. */
function typeOf(symbol: Declared): Type | undefined {
  const { checker } = project();
  const type = symbol.flags & SymbolFlags.Value ? checker.getTypeOfSymbol(symbol) : undefined;
  return type && checker.getNonNullableType(type);
}

/** The name of a value, with its parameters if it is a function. */
export function usageOf(symbol: Declared, name = symbol.name): string {
  const type = typeOf(symbol);
  const [call] = type ? project().checker.getSignaturesOfType(type, SignatureKind.Call) : [];
  const parameters = call?.getParameters().map((parameter) => {
    const written = parameter.valueDeclaration?.resolve(project());
    const has = (part: string) => written !== undefined && Reflect.get(written, part) !== undefined;
    // Destructured parameters have no name.
    const label = parameter.name.startsWith('__') ? '{...}' : parameter.name;
    return `${has('dotDotDotToken') ? '...' : ''}${label}${has('questionToken') || has('initializer') ? '?' : ''}`;
  });
  return parameters === undefined ? name : `${name}(${parameters.join(', ')})`;
}

/** The properties of a type that a file exports. */
export function propertiesOf(file: string, name: string): readonly Declared[] {
  const { checker } = project();
  const symbol = exportsOf(file).find((one) => one.name === name);
  if (symbol === undefined) throw new Error(`${file} does not export ${name}`);
  return checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol));
}

/** The property at a path such as `failures.seed`, which may lead through lists. */
export function propertyAt(properties: readonly Declared[], path: string): Declared | undefined {
  const { checker } = project();
  const [first, ...rest] = path.split('.');
  const property = properties.find(({ name }) => name === first);
  if (property === undefined || rest.length === 0) return property;
  const type = typeOf(property);
  const [inner] =
    type && checker.isArrayType(type) ? checker.getTypeArguments(type as TypeReference) : [type];
  return inner && propertyAt(checker.getPropertiesOfType(inner), rest.join('.'));
}
