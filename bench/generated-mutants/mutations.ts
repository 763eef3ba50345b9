/** Lists the mechanical edits of a TypeScript file. */

import { stripTypeScriptTypes } from 'node:module';
import { type AnyNode, getLineInfo, parse } from 'acorn';
import { fullAncestor } from 'acorn-walk';
import { type Change, changesAt, type Operator, type Site, variableSwaps } from './operators.ts';

export interface Mutation {
  readonly operator: Operator;
  /** The first and last line of the replaced text, from 1. They are the same in the mutant. */
  readonly line: number;
  readonly endLine: number;
  /** The innermost enclosing function that has a name. */
  readonly function: string;
  readonly offset: number;
  readonly before: string;
  readonly after: string;
}

/** These calls only tell Dissent what the node does. A wrong report is no bug of the algorithm. */
const report = /^this\.io\.(role|applied|members|installedSnapshot|log)\(/;

function functionOf({ ancestors }: Site): string | undefined {
  const names = ancestors.map((node, i) => {
    const { key, id, left } = Object(ancestors[i - 1]);
    const isFunction = /^(Arrow)?Function/.test(node.type);
    return isFunction ? (Object(node).id ?? key ?? id ?? left?.property)?.name : undefined;
  });
  return names.findLast((name) => name !== undefined);
}

function sitesIn(source: string): Site[] {
  // Types become spaces, so offsets in the JavaScript are those of the source.
  const code = stripTypeScriptTypes(source);
  const tree = parse(code, { ecmaVersion: 'latest', sourceType: 'module', preserveParens: true });
  const isReport = ({ type, start, end }: AnyNode): boolean =>
    ['CallExpression', 'ExpressionStatement'].includes(type) && report.test(code.slice(start, end));
  const sites: Site[] = [];
  fullAncestor(tree, (node, _state, ancestors) => {
    if (!ancestors.some(isReport)) sites.push({ code, node, ancestors: [...ancestors] });
  });
  return sites.filter((site) => functionOf(site) !== undefined);
}

/** By line number: the innermost function with a name that covers the line. */
export function functionsByLine(source: string): ReadonlyMap<number, string> {
  const names = new Map<number, string>();
  // Inner nodes come first.
  for (const site of sitesIn(source).filter(({ node }) => /^(Arrow)?Function/.test(node.type))) {
    const { start, end } = site.node;
    for (let { line } = getLineInfo(source, start); line <= getLineInfo(source, end).line; line++)
      if (!names.has(line)) names.set(line, functionOf(site) as string);
  }
  return names;
}

function located(source: string, { site, operator, start, end, text }: Change): Mutation {
  return {
    operator,
    line: getLineInfo(source, start).line,
    endLine: getLineInfo(source, end).line,
    function: functionOf(site) as string,
    offset: start,
    before: source.slice(start, end),
    after: text,
  };
}

/** In the order of the source. Its types must be erasable. */
export function mutationsOf(source: string): Mutation[] {
  const sites = sitesIn(source);
  return [...sites.flatMap(changesAt), ...variableSwaps(sites)]
    .map((change) => located(source, change))
    .filter(({ before, after }) => before !== after)
    .toSorted((a, b) => a.offset - b.offset);
}

/** The line breaks of the replaced text remain, so that no later line moves. */
export function mutated(source: string, { offset, before, after }: Mutation): string {
  const lost = before.split('\n').length - after.split('\n').length;
  return source.slice(0, offset) + after + '\n'.repeat(lost) + source.slice(offset + before.length);
}
