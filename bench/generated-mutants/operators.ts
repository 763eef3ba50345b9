/** The mutation operators. They see JavaScript, so a mutant runs but may not pass a type check. */

import type { AnyNode, BinaryExpression, LogicalExpression } from 'acorn';

export const operators = [
  'negate-condition',
  'force-condition',
  'drop-operand',
  'swap-logical',
  'change-comparison',
  'swap-arithmetic',
  'off-by-one',
  'swap-min-max',
  'delete-statement',
  'swap-variable',
] as const;
export type Operator = (typeof operators)[number];

export interface Site {
  readonly code: string;
  readonly node: AnyNode;
  /** From the program to the node itself. */
  readonly ancestors: readonly AnyNode[];
}

type Span = { readonly start: number; readonly end: number };
export type Change = Span & Readonly<{ site: Site; operator: Operator; text: string }>;

const replacements: Readonly<Record<string, readonly [Operator, string]>> = {
  '<': ['change-comparison', '<='],
  '<=': ['change-comparison', '<'],
  '>': ['change-comparison', '>='],
  '>=': ['change-comparison', '>'],
  '===': ['change-comparison', '!=='],
  '!==': ['change-comparison', '==='],
  '+': ['swap-arithmetic', '-'],
  '-': ['swap-arithmetic', '+'],
  '&&': ['swap-logical', '||'],
  '||': ['swap-logical', '&&'],
};

const textOf = ({ code, node }: Site, { start, end }: Span = node): string =>
  code.slice(start, end);
const parentOf = ({ ancestors }: Site): AnyNode | undefined => ancestors.at(-2);

const change = (site: Site, operator: Operator, text: string, span: Span = site.node): Change => ({
  site,
  operator,
  text,
  start: span.start,
  end: span.end,
});

/** The tests of loops are omitted, because nearly all those mutants would loop for ever. */
function isCondition(site: Site): boolean {
  const parent = parentOf(site);
  const isBranch = parent?.type === 'IfStatement' || parent?.type === 'ConditionalExpression';
  return isBranch && parent.test === site.node;
}

function ofCondition(site: Site): Change[] {
  if (!isCondition(site)) return [];
  return [
    change(site, 'negate-condition', `!(${textOf(site)})`),
    change(site, 'force-condition', 'true'),
    change(site, 'force-condition', 'false'),
  ];
}

function ofOperator(
  site: Site,
  { left, right, operator }: BinaryExpression | LogicalExpression,
): Change[] {
  const replacement = replacements[operator];
  // To invert a whole condition would repeat `negate-condition`.
  if (!replacement || (/^[=!]==$/.test(operator) && isCondition(site))) return [];
  const start = site.code.indexOf(operator, left.end);
  const swapped = change(site, ...replacement, { start, end: start + operator.length });
  if (replacement[0] !== 'swap-logical') return [swapped];
  const dropped = [left, right]
    .filter(({ type }) => type !== 'LogicalExpression')
    .map((operand) => change(site, 'drop-operand', String(operator === '&&'), operand));
  return [swapped, ...dropped];
}

export function changesAt(site: Site): Change[] {
  const { node } = site;
  const changes = ofCondition(site);
  if (node.type === 'BinaryExpression' || node.type === 'LogicalExpression')
    changes.push(...ofOperator(site, node));
  if (node.type === 'Literal' && typeof node.value === 'number')
    for (const value of [node.value - 1, node.value + 1])
      changes.push(change(site, 'off-by-one', value < 0 ? `(${value})` : String(value)));
  if (node.type === 'MemberExpression' && /^Math\.(min|max)$/.test(textOf(site)))
    changes.push(
      change(site, 'swap-min-max', textOf(site) === 'Math.min' ? 'Math.max' : 'Math.min'),
    );
  if (node.type === 'ExpressionStatement') changes.push(change(site, 'delete-statement', '{}'));
  return changes;
}

/** Without types, a use in arithmetic or in an ordering shows that a variable is a number. */
function isNumericVariable(site: Site): boolean {
  const parent = parentOf(site);
  const isNumeric = parent?.type === 'BinaryExpression' && /^([<>]=?|[-+*])$/.test(parent.operator);
  return isNumeric && /^[a-z]\w*(\.\w+)*$/i.test(textOf(site));
}

const scopeOf = ({ ancestors }: Site): AnyNode | undefined =>
  ancestors.findLast(({ type }) => /^(Block|For|(Arrow)?Function)/.test(type));

/** Replaces a number by the nearest earlier one that is in scope and in another expression. */
export function variableSwaps(sites: readonly Site[]): Change[] {
  const variables = sites.filter(isNumericVariable).toSorted((a, b) => a.node.start - b.node.start);
  return variables.flatMap((site, i) => {
    const other = variables
      .slice(0, i)
      .findLast(
        (one) =>
          textOf(one) !== textOf(site) &&
          parentOf(one) !== parentOf(site) &&
          site.ancestors.includes(scopeOf(one) as AnyNode),
      );
    return other ? change(site, 'swap-variable', textOf(other)) : [];
  });
}
