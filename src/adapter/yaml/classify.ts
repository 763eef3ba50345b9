/** Applies the rules of a YAML client to a response. */

import type { At } from '../system.ts';
import type { Values } from '../template.ts';
import { conditionsOf, fieldIn, isSuccess, type Response, satisfies } from './responses.ts';
import type { ClientRequest, Condition, LeaderHint, Rules } from './schema.ts';

/** `negative`: a missing key or a failed comparison. `error`: no success, and no rule matches. */
export type Kind = 'ok' | 'negative' | 'refused' | 'indeterminate' | 'error';

const readsBody = ({ has, field }: Condition): boolean => (has ?? field) !== undefined;

/** A condition on the body is more specific than a bare status, and so takes precedence. */
export function classify(
  response: Response,
  request: ClientRequest,
  common: Rules,
  values: Values,
): Kind {
  const rules = {
    indeterminate: conditionsOf(request.indeterminate, common.indeterminate),
    refused: conditionsOf(request.refused, common.refused),
    negative: conditionsOf(request.missing, request.no),
  };
  const matching = (byBody: boolean, ...kinds: readonly (keyof typeof rules)[]) =>
    kinds.find((kind) =>
      rules[kind].some((one) => readsBody(one) === byBody && satisfies(response, one, values)),
    );
  return (
    // A refusal may also say `found: false`.
    matching(true, 'indeterminate', 'refused', 'negative') ??
    matching(false, 'negative', 'indeterminate', 'refused') ??
    (isSuccess(response, request.ok ?? common.ok, values, request.field) ? 'ok' : 'error')
  );
}

function hintIn(response: Response, hint: LeaderHint, values: Values): string | undefined {
  const { field, header, pattern } = hint;
  let found: unknown = response.text ?? response.code;
  if (field !== undefined) found = fieldIn(response, field, values);
  else if (header !== undefined) found = response.header?.(header);
  if (found === undefined || found === null) return undefined;
  const text = typeof found === 'string' ? found : JSON.stringify(found);
  return pattern === undefined ? text : new RegExp(pattern).exec(text)?.[1];
}

/** The other node that a refusal names: by its name, its number or one of its addresses. */
export function hintedLeader(
  response: Response,
  hint: LeaderHint | undefined,
  values: Values,
  at: At,
): string | undefined {
  const text = hint && hintIn(response, hint, values);
  if (text === undefined) return undefined;
  const addresses = new Set(text.match(/[\w.-]{1,255}:\d+/g));
  const fixed = [text, ...addresses].flatMap((one) => at.nodeAt?.(one) ?? []);
  if (fixed.length > 0) return fixed.find((node) => node !== at.node);
  const isNamed = (node: string): boolean =>
    [text, `n${text}`].includes(node) ||
    [...Object.values(at.listenOf?.(node) ?? {}), at.peer(node)].some(({ host, port }) =>
      addresses.has(`${host}:${port}`),
    );
  return (at.potentialNodes ?? at.nodes).find((node) => node !== at.node && isNamed(node));
}
