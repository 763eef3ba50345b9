/**
 * Heuristics for responses that no rule of the adapter covers. They never decide that an operation
 * succeeded or failed: at most, they make it indeterminate, or the run inconclusive until the
 * adapter has a rule.
 */

import { isNotLeaderError } from '#packages/core/client/not-leader';
import { withoutPadding } from '#workloads/value-size';
import { filters } from '../template.ts';
import { isSet, parseJson, type Response } from './responses.ts';

const errorName = /^(err|errors?|err(or)?_?(msg|message|code|no)|exception|(not|wrong)_?leader)$/i;
const flagName = /^(ok|success|successful|succeeded)$/i;
const statusName = /^(status|code|result|type|outcome|reason|msg|message)$/i;
const noError = /^(ok|success|none|nil|null|no.?error|0)$|_(ok|none|unspecified)$/i;
const errorText =
  /\berr|fail|busy|overload|unavailable|reject|refus|denied|time.?.?out|retry|try again|redirect|(no|not|wrong).{0,5}(leader|quorum)/i;

const entriesOf = (body: unknown): readonly (readonly [string, unknown])[] =>
  typeof body === 'object' && body !== null && !Array.isArray(body) ? Object.entries(body) : [];

const textOf = ({ text, code }: Response): string => withoutPadding(text ?? `${code}`);

export const saysNotFound = (response: Response): boolean =>
  /not.?found|no.?such|no.?key|unknown.?key|missing|n.t.?exist/i.test(textOf(response)) &&
  !/leader/i.test(textOf(response));

export const saysNotLeader = (response: Response): boolean =>
  response.code === 421 || isNotLeaderError(textOf(response));

export const saysTooLarge = (response: Response): boolean =>
  /too.?(large|long|big)|exceed|larger than|(size|length).?limit|max\w*.?(size|length)/i.test(
    textOf(response),
  );

/** Whether the server rejected the request as such, whatever the state of the cluster. */
export const saysMalformed = ({ code }: Response): boolean =>
  /^(40[013456]|41[15]|501|UNIMPLEMENTED|INVALID_ARGUMENT|UNAUTHENTICATED|PERMISSION_DENIED)$/.test(
    `${code}`,
  );

/**
 * If the body seems to report an error: a condition that matches it, in YAML. `isAck`: the response
 * carries no result, so a false flag or plain text cannot be one. `valueField` is not inspected.
 */
export function errorCondition(
  { text }: Response,
  isAck: boolean,
  valueField?: string,
): string | undefined {
  const body = parseJson(text) ?? text;
  if (typeof body === 'string') {
    const isError = isAck && errorText.test(withoutPadding(body)) && !noError.test(body);
    return isError ? `{ has: ${JSON.stringify(body.trim().slice(0, 40))} }` : undefined;
  }
  for (const [name, value] of entriesOf(body)) {
    if (name === valueField || (typeof value === 'string' && noError.test(value))) continue;
    const isError =
      (errorName.test(name) && isSet(value)) ||
      (isAck && flagName.test(name) && value === false) ||
      (statusName.test(name) && typeof value === 'string' && errorText.test(withoutPadding(value)));
    if (!isError) continue;
    if (typeof value !== 'object') return `{ field: ${name}, is: ${JSON.stringify(value)} }`;
    return `{ field: ${[name, ...Object.keys(value ?? {}).slice(0, 1)].join('.')} }`;
  }
  return undefined;
}

/** What responses with the same meaning have in common. */
export interface Shape {
  readonly response: Response;
  readonly fields: ReadonlySet<string>;
  /** A numeric status in the body. All 2xx are the same. */
  readonly code: unknown;
}

export function shapeOf(response: Response, key: string): Shape {
  const entries = entriesOf(parseJson(response.text));
  const isKey = (name: string): boolean =>
    [...filters.values()].some((encode) => name.includes(encode(key)));
  const [, code] = entries.find(([name]) => /^(code|status)$/i.test(name)) ?? [];
  return {
    response,
    fields: new Set(entries.flatMap(([name]) => (isKey(name) ? [name, '{key}'] : name))),
    code: typeof code === 'number' && Math.floor(code / 100) !== 2 ? code : undefined,
  };
}

/** Whether two responses are too different to mean the same. Optional fields make no difference. */
export const areDifferent = (a: Shape, b: Shape): boolean =>
  a.response.isError !== b.response.isError ||
  a.code !== b.code ||
  (a.fields.size > 0 && b.fields.size > 0 && a.fields.isDisjointFrom(b.fields));
