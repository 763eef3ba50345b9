/** Adds calls of the tracer to JavaScript. No line moves, so that source maps stay valid. */

import { SourceMap } from 'node:module';
import { type AnyNode, type ClassBody, parse, type VariableDeclaration } from 'acorn';
import { full, fullAncestor } from 'acorn-walk';
import type { Place } from '#reports/source/types';

/** The global variable that holds the tracer's `Probes`. */
export const probesName = '__dissent';

/** The functions that instrumented code calls. */
export interface Probes {
  /** A block begins. */
  block(site: number): void;
  /** An expression that may have changed the state has this value. */
  point<T>(site: number, value: T): T;
  /** An object is being constructed. The getters read its private fields. */
  created(object: object, privateFields?: Record<string, () => unknown>): void;
  /** A variable that a closure uses has been declared. */
  declared(name: string, read: () => unknown): void;
}

const isFunction = ({ type }: AnyNode): boolean => /^(Arrow)?Function/.test(type);

function mayMutate(expression: AnyNode): boolean {
  // A wrapped function or class would lose the name of its variable.
  if (isFunction(expression) || expression.type === 'ClassExpression') return false;
  let mutates = false;
  full(expression, (node) => {
    mutates ||=
      /^(Assignment|Update|Call)Expression$/.test(node.type) || Object(node).operator === 'delete';
  });
  return mutates;
}

/** The expression after which the state is compared. */
function pointIn(node: AnyNode): AnyNode | null | undefined {
  if (node.type === 'ExpressionStatement') return node.expression;
  if (node.type === 'ReturnStatement') return node.argument;
  if (node.type === 'IfStatement') return node.test;
  if (node.type === 'VariableDeclarator') return node.init;
  return node.type === 'ArrowFunctionExpression' && node.expression ? node.body : undefined;
}

/** The statements that begin a block: branches, bodies, and what follows a possible early exit. */
function blocksIn(node: AnyNode): AnyNode[] {
  if (node.type === 'IfStatement')
    return [node.consequent, node.alternate].flatMap((one) =>
      one && !/^(Block|If)Statement$/.test(one.type) ? one : [],
    );
  const all =
    node.type === 'BlockStatement' ? node.body : node.type === 'SwitchCase' ? node.consequent : [];
  const list = all.filter((one) => !('directive' in one));
  return list.filter((_, i) => i === 0 || list[i - 1]?.type === 'IfStatement');
}

/** The name of the innermost function that has one. */
function functionName(ancestors: readonly AnyNode[]): string | undefined {
  const names = ancestors.map((node, i) => {
    const { key, id, left } = Object(ancestors[i - 1]);
    return isFunction(node) ? (Object(node).id ?? key ?? id ?? left?.property)?.name : undefined;
  });
  return names.findLast((name) => name !== undefined);
}

function classProbe({ body }: ClassBody): string {
  const getters = body.flatMap((one) =>
    one.type === 'PropertyDefinition' && !one.static && one.key.type === 'PrivateIdentifier'
      ? `"#${one.key.name}":()=>this.#${one.key.name}`
      : [],
  );
  return `#${probesName}=${probesName}.created(this,{${getters.join()}});`;
}

/** The names that the closures within a function use. */
function capturedIn(scope: AnyNode): Set<string> {
  const names = new Set<string>();
  fullAncestor(scope, (node, _, ancestors) => {
    if (node.type === 'Identifier' && ancestors.slice(1).some(isFunction)) names.add(node.name);
  });
  return names;
}

function variableProbes({ declarations }: VariableDeclaration, captured: Set<string>): string {
  const names = declarations
    .flatMap(({ id }) => (id.type === 'ArrayPattern' ? id.elements : [id]))
    .flatMap((id) => (id?.type === 'Identifier' && captured.has(id.name) ? id.name : []));
  return names.map((name) => `;${probesName}.declared("${name}",()=>${name});`).join('');
}

/** Returns a node's line in the original source. Code that the compiler has added has none. */
function originalLines(code: string): (node: AnyNode) => number | undefined {
  const [, encoded] = /^\/\/# sourceMappingURL=data:.*base64,(.*)/m.exec(code) ?? [];
  const map = encoded && new SourceMap(JSON.parse(Buffer.from(encoded, 'base64').toString()));
  return ({ loc }) => {
    const { line = 1, column = 0 } = loc?.start ?? {};
    if (!map) return line;
    const entry = map.findEntry(line - 1, column);
    return 'originalLine' in entry ? entry.originalLine + 1 : undefined;
  };
}

/** Text around parts of the code. Inner parts must be added first. */
class Insertions {
  readonly #opening = new Map<number, string>();
  readonly #closing = new Map<number, string>();

  add({ start, end }: { start: number; end: number }, before: string, after = ''): void {
    this.#opening.set(start, before + (this.#opening.get(start) ?? ''));
    this.#closing.set(end, (this.#closing.get(end) ?? '') + after);
  }

  applyTo(code: string): string {
    const offsets = [...new Set([0, ...this.#opening.keys(), ...this.#closing.keys()])].sort(
      (a, b) => a - b,
    );
    return offsets
      .map(
        (at, i) =>
          `${this.#closing.get(at) ?? ''}${this.#opening.get(at) ?? ''}${code.slice(at, offsets[i + 1])}`,
      )
      .join('');
  }
}

/**
 * Returns the code with calls of the `Probes`. Appends the places of its probes to `sites`. Throws
 * SyntaxError.
 */
export function instrument(
  code: string,
  file: string,
  sourceType: 'module' | 'commonjs',
  sites: Place[],
): string {
  const [insertions, lineOf] = [new Insertions(), originalLines(code)];
  const program = parse(code, {
    ecmaVersion: 'latest',
    sourceType,
    locations: true,
    preserveParens: true,
  });
  fullAncestor(program, (node, _, ancestors) => {
    if (node.type === 'ClassBody')
      insertions.add({ ...node, start: node.start + 1 }, classProbe(node));
    if (!ancestors.some(isFunction) || lineOf(node) === undefined) return;
    const siteOf = (at: AnyNode): number => {
      const name = functionName(ancestors);
      return sites.push({ file, line: lineOf(at) ?? 0, ...(name && { function: name }) }) - 1;
    };
    const point = pointIn(node);
    if (point && mayMutate(point))
      insertions.add(point, ` ${probesName}.point(${siteOf(point)},(`, '))');
    for (const first of blocksIn(node)) {
      const probe = `${probesName}.block(${siteOf(first)});`;
      if (node.type === 'IfStatement') insertions.add(first, `{${probe}`, '}');
      else insertions.add(first, probe);
    }
    const parent = ancestors.at(-2);
    if (node.type !== 'BlockStatement' || !parent || !isFunction(parent)) return;
    const captured = capturedIn(parent);
    for (const one of node.body)
      if (one.type === 'VariableDeclaration')
        insertions.add(one, '', variableProbes(one, captured));
    const [first] = blocksIn(node);
    if (
      first &&
      parent.type !== 'ArrowFunctionExpression' &&
      ancestors.at(-3)?.type !== 'MethodDefinition'
    )
      insertions.add(first, `if(new.target)${probesName}.created(this);`);
  });
  return insertions.applyTo(code);
}
