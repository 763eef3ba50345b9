/** Sorts the messages of a run into types, and finds their fields by name. */

import { isRecord } from '#reports/trace/message-text';
import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import type { Receipt, SentMessage } from '../../../system-kind/messages/message.ts';
import { fieldsIn, scalarText } from '../../../system-kind/messages/values.ts';

export type Fields = ReadonlyMap<string, unknown>;

export interface Sample extends Receipt {
  readonly message: SentMessage;
  readonly fields: Fields;
  /** Of sending. */
  readonly order: number;
  readonly isLost?: boolean;
  /** Requests and responses have their ID in one field, so only a type tells them apart. */
  readonly needsType?: boolean;
}

export interface MessageType {
  /** Its label and its tag, as `normalized` gives them. */
  readonly name: string;
  readonly selector: Pick<MessageMapping, 'type' | 'when'>;
  readonly samples: readonly Sample[];
  readonly fields: readonly Fields[];
}

export const sampleOf = (message: SentMessage, order: number): Sample => ({
  message,
  order,
  fields: fieldsIn(message.fields),
  arrive: () => undefined,
});

export const normalized = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, '');
export const isScalar = (value: unknown): boolean => scalarText(value) !== undefined;
export const isNumeric = (value: unknown): boolean =>
  /^-?\d+(\.\d+)?$/.test(scalarText(value) ?? '');
export const isStructure = (value: unknown): boolean => isRecord(value) && !isScalar(value);
export const isBoolean = (value: unknown): boolean => typeof value === 'boolean';

/** An ambiguous guess is not proposed. */
export const sole = <T>(items: readonly T[]): T | undefined =>
  items.length === 1 ? items[0] : undefined;

/** Within a list or a command, a name means something else. */
const payload =
  /(?<!params|args|msg|message|body)\.\d+(\.|$)|(^|\.)(command|cmd|value|op|operation)\./i;
const header = /^(from|to|src|source|de?st|sender|type|kind|msg|request)?(id)?$/;

type Fits = (value: unknown, path: string) => boolean;

/** The fields that fit in some message. An envelope may have any name for its only content. */
export function pathsIn(all: readonly Fields[], fits: Fits): string[] {
  const [paths, outer] = [new Set<string>(), new Set<string>()];
  for (const fields of all) {
    for (const [path, value] of fields) {
      if (!path.includes('.')) outer.add(path);
      if (fits(value, path)) paths.add(path);
    }
  }
  const isEnvelope = [...outer].filter((name) => !header.test(normalized(name))).length === 1;
  return [...paths].filter((path) => !payload.test(isEnvelope ? path.replace(/^\w+\./, '') : path));
}

/** With `?` if some messages omit it. */
export const marked = (all: readonly Fields[], path: string | undefined): string | undefined =>
  path && (all.every((one) => (one.get(path) ?? undefined) !== undefined) ? path : `${path}?`);

/** A wrapper type, as in `term: {value: 1}`, has the name of its parent. */
function namesOf(steps: readonly string[]): string[] {
  const isWrapped = /^(value|val|inner)$/i.test(steps.at(-1) ?? '');
  const own = [-1, -2].map((from) => normalized(steps.slice(from).join('')));
  return isWrapped ? [...own, ...namesOf(steps.slice(0, -1))] : own;
}

/**
 * The path of a field that matches by its name, or by that and its parent's. Earlier patterns and
 * outer fields are preferred. It ends with `?` if some messages omit it.
 */
export function fieldNamed(
  all: readonly Fields[],
  patterns: readonly RegExp[],
  fits: Fits = isNumeric,
): string | undefined {
  const candidates = pathsIn(all, fits)
    .map((path) => path.split('.'))
    .sort((a, b) => a.length - b.length);
  for (const pattern of patterns) {
    const found = candidates.find((steps) => namesOf(steps).some((name) => pattern.test(name)));
    if (found !== undefined) return marked(all, found.join('.'));
  }
  return undefined;
}

export const valueIn = (fields: Fields, path = ''): unknown => fields.get(path.replace(/\?$/, ''));

export const entriesIn = (fields: Fields, path: string | undefined): Fields[] =>
  [valueIn(fields, path) ?? []].flat().slice(0, 8).map(fieldsIn);

export const isList = (value: unknown): boolean => Array.isArray(value) && value.length > 0;

const protocolWord = /vote|append|heartbeat|prepare|promise|accept|decide|learn|commit/;
const tagField = /^((msg|message|rpc)?(type|kind)|method|rpc)$/;
const telltales = [/^(lastlogindex|prevlogindex|votegranted)$/, /^(candidateid|leaderid|success)$/];

const namesMessage = (value: unknown): boolean =>
  typeof value === 'string' &&
  /^[\w.$ -]{1,99}$/.test(value) &&
  protocolWord.test(normalized(value));

/** Where one label stands for several types: a tag, the variant of a oneof, or a telltale field. */
function conditionOf({ message, fields }: Sample): [string, string | number] | undefined {
  const label = normalized(message.label);
  if (protocolWord.test(label) || label.includes('snap')) return undefined;
  const tag =
    fieldNamed([fields], [tagField], isScalar) ??
    (message.request ? undefined : pathsIn([fields], namesMessage)[0]);
  const text = scalarText(valueIn(fields, tag)) ?? '';
  if (tag !== undefined) return [tag, isNumeric(text) ? Number(text) : text];
  const variant =
    fieldNamed([fields], [protocolWord], isStructure) ?? fieldNamed([fields], telltales, isScalar);
  return variant === undefined ? undefined : [variant, '*'];
}

const typeOf = (
  name: string,
  selector: MessageType['selector'],
  samples: readonly Sample[],
): MessageType => ({
  name: normalized(name),
  selector,
  samples,
  fields: samples.map(({ fields }) => fields),
});

export function typesOf(samples: readonly Sample[]): MessageType[] {
  const groups = Map.groupBy(samples, (one) => `${one.message.label} ${conditionOf(one)?.join()}`);
  return [...groups.values()].map((own) => {
    const first = own[0] as Sample;
    const [type, condition] = [first.message.label, conditionOf(first)];
    if (condition === undefined) return typeOf(type, { type }, own);
    const [field, value] = condition;
    return typeOf(
      `${value === '*' ? field.split('.').at(-1) : value}`,
      { type, when: { [field]: value } },
      own,
    );
  });
}

export const responseWord =
  /repl(y|ied)|resp|res$|result|answer|(?<![bprt])ack|(accept|beat)ack|ok$/;
const refusalFlag = /reject|nack|refus|denied|deny|fail|error|preempt/;
/** Of a type. A flag for a conflict would miss the refusals that have another cause. */
export const refusalWord = new RegExp(`${refusalFlag.source}|conflict|mismatch`);

/** What the transport pairs with these requests, as the types that the responses have. */
export function pairedWith(requests: MessageType, types: readonly MessageType[]): MessageType[] {
  const asked = new Set<Receipt | undefined>(requests.samples);
  return types.flatMap(({ name, selector, samples }) => {
    const own = samples.filter(({ message }) => asked.has(message.request));
    const isNamed =
      protocolWord.test(normalized(selector.type ?? '')) && !selector.type?.endsWith(' reply');
    const isTagged = Object.values(selector.when ?? {}).some((value) => value !== '*');
    const isUseful = own.length > 0 && !refusalWord.test(name) && !/^http[^2]/.test(name);
    return isUseful
      ? typeOf(name, isNamed || isTagged || own[0]?.needsType ? selector : {}, own)
      : [];
  });
}

const consent = [
  /grant/,
  /^(is|was)?(promised?|prepared|voted?)(ok|given|result|status)?$/,
  /^(is|was)?(ok(ay)?|success(ful)?|succeeded|agreed?|approved?|ack(nowledged)?)$/,
  /^(is|was)?accept(ed)?$/,
  /^(result|status|response|reply|answer|decision|outcome|code|err|value|type)$/,
];
const consentWord =
  /^(\w+_)?(ok|success|true|yes|ack|grant(ed)?|agreed?|approved?|promised?|accept(ed)?)$/i;

/** The condition under which a response is no refusal. */
export function consentIn({ fields }: MessageType): MessageMapping['when'] {
  const says = (value: unknown): boolean =>
    value === true || consentWord.test(scalarText(value) ?? '');
  const field =
    fieldNamed(fields, consent, says) ??
    fieldNamed(fields, [/grant/, /^(ok|success)$/], (value) => value === 1);
  if (field !== undefined) {
    const value = fields.map((one) => valueIn(one, field)).find(says) ?? 1;
    return {
      [field.replace(/\?$/, '')]: value === true || value === 1 ? value : String(scalarText(value)),
    };
  }
  const refusal = fieldNamed(fields, [refusalFlag], isBoolean);
  return refusal === undefined ? undefined : { [refusal]: false };
}

/** A numeric status, with the value that most responses of a calm run have. */
export function usualStatusIn({ fields, selector }: MessageType): MessageMapping['when'] {
  const field = fieldNamed(
    fields,
    [/^(status|code|result|type|reply|response)$/],
    (value, path) => typeof value === 'number' && selector.when?.[path] === undefined,
  );
  if (field === undefined) return undefined;
  const values = fields.map((one) => Number(valueIn(one, field) ?? 0)).sort((a, b) => a - b);
  return { [field]: values[values.length >> 1] ?? 0 };
}

export function selected({ selector }: MessageType, more: MessageMapping['when']): MessageMapping {
  return more === undefined ? selector : { ...selector, when: { ...selector.when, ...more } };
}

const groupField =
  /^(raft|paxos)?(group|shard|region|partition|range|tablet)(id|name|idx|index|no)?$|^gid$/;

export const groupIn = ({ fields }: MessageType): string | undefined =>
  fieldNamed(fields, [groupField], isScalar);

/** The outermost fields that hold a command. Others, such as `committed`, may change. */
export function commandIn(
  all: readonly Fields[],
  isTaken: (path: string) => boolean = () => false,
): string | string[] | undefined {
  const names = [
    /^(log|client|proposed|proposal|accept(ed)?|chosen|decided)?(commands?|cmds?|values?|val|v)$/,
    /^(op|operation|request|req|transaction|txn?|action)$/,
    /^key$/,
    /^(data|payload|entry|content|msg|message|item|body|proposal|decree|block)$/,
  ];
  const paths = names.flatMap((name) => fieldNamed(all, [name], (_, path) => !isTaken(path)) ?? []);
  const depthOf = (path: string): number => path.split('.').length;
  const outermost = [...new Set(paths)].filter(
    (path) => depthOf(path) === Math.min(...paths.map(depthOf)),
  );
  return outermost.length > 1 ? outermost : outermost[0];
}
