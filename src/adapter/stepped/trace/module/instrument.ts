/**
 * Adds calls of the tracer to JavaScript code. No line moves, so that source maps stay valid.
 *
 * An inserted call is a probe, and its position in the source a site. The tracer uses them to find
 * the lines that changed a node's state.
 */

import { SourceMap } from 'node:module';
import { type AnyNode, type ClassBody, parse, type VariableDeclaration } from 'acorn';
import { full, fullAncestor } from 'acorn-walk';
import type { Place } from '#reports/source/types';

/** The global variable that holds the tracer's `Probes`. */
export const probesName = '__dissent';

/** The functions that instrumented code calls. */
export interface Probes {
  /** Called when a block of code begins. */
  block(site: number): void;
  /** Called with the value of an expression that may have changed the state. Returns that value. */
  point<T>(site: number, value: T): T;
  /** Called while an object is constructed. The getters read its private fields. */
  created(object: object, privateFields?: Record<string, () => unknown>): void;
  /** Called after the declaration of a variable that a closure uses. */
  declared(name: string, read: () => unknown): void;
}

const isFunction = ({ type }: AnyNode): boolean => /^(Arrow)?Function/.test(type);

function mayMutate(expression: AnyNode): boolean {
  // A function or class is never wrapped in a probe, because it would lose the name of its
  // variable.
  if (isFunction(expression) || expression.type === 'ClassExpression') return false;
  let mutates = false;
  full(expression, (node) => {
    mutates ||=
      /^(Assignment|Update|Call)Expression$/.test(node.type) || Object(node).operator === 'delete';
  });
  return mutates;
}

/** Returns the expression of a syntax node after which the state is compared, if there is one. */
function checkpointExpressionIn(node: AnyNode): AnyNode | null | undefined {
  if (node.type === 'ExpressionStatement') return node.expression;
  if (node.type === 'ReturnStatement') return node.argument;
  if (node.type === 'IfStatement') return node.test;
  if (node.type === 'VariableDeclarator') return node.init;
  return node.type === 'ArrowFunctionExpression' && node.expression ? node.body : undefined;
}

/**
 * Returns the child statements that begin a block: branches, bodies, and statements that follow a
 * possible early exit.
 */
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

/** Returns the name of the innermost enclosing function that has one. */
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

/** Returns the names that the closures within a function use. */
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

/**
 * Returns a function that maps a syntax node to its line in the original source. Code that the
 * compiler has added has no line.
 */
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

/**
 * Collects text to insert before and after ranges of the code. Inner ranges must be added first.
 */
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
    const point = checkpointExpressionIn(node);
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
