/** Sorts the messages of a run into types, and finds their fields by name. */

import { getOrCreate } from '#packages/core/maps';
import { isRecord } from '#reports/trace/message-text';
import type { MessageMapping, Selector } from '../../../system-kind/messages/mapping.ts';
import type { Receipt, SentMessage } from '../../../system-kind/messages/message.ts';
import { fieldsIn, mayBeTuple, scalarText } from '../../../system-kind/messages/values.ts';
import type { Transit } from './recording.ts';

/** The values in a message, by their dotted paths. */
export type Fields = ReadonlyMap<string, unknown>;

/** One observed message, from which mappings are guessed. */
export interface Sample extends Receipt, Transit {
  readonly message: SentMessage;
  readonly fields: Fields;
  /** Of sending. */
  readonly order: number;
  readonly isLost?: boolean;
  /** Requests and responses have their ID in one field, so only a type tells them apart. */
  readonly needsType?: boolean;
}

/** The observed messages of one type. */
export interface MessageType {
  /** Its label and its tag, as `normalized` gives them. */
  readonly name: string;
  readonly selector: Selector;
  readonly samples: readonly Sample[];
  readonly fields: readonly Fields[];
  /** The fields that name the sender or the receiver in every message of the run. */
  readonly addresses?: ReadonlySet<string>;
  /** The fields that were found by their values. They take precedence over names. */
  readonly layout?: Pick<MessageMapping, 'term' | 'ballot' | 'group' | 'slot' | 'value'>;
}

export const sampleOf = (message: SentMessage, order: number): Sample => ({
  message,
  order,
  fields: fieldsIn(message.fields),
  arrive: () => undefined,
});

/** Converts a name to lower case, and keeps only its letters and digits. */
export const normalized = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, '');
/** Returns the `normalized` last name of a dotted path. */
export const lastNameOf = (path: string): string => normalized(path.split('.').at(-1) ?? '');
/** Removes the last name from a dotted path. */
export const parentOf = (path: string): string => path.replace(/\.?[^.]*$/, '');
export const isScalar = (value: unknown): boolean => scalarText(value) !== undefined;
/** Whether a value is a decimal number, or the text of one. */
export const isNumeric = (value: unknown): boolean =>
  /^-?\d+(\.\d+)?$/.test(scalarText(value) ?? '');
/** Whether a value is an object with fields, and not the encoding of a scalar. */
export const isStructure = (value: unknown): boolean => isRecord(value) && !isScalar(value);
export const isBoolean = (value: unknown): boolean => typeof value === 'boolean';

/**
 * Returns the only item, or undefined if there are none or several: an ambiguous guess is not
 * proposed.
 */
export const sole = <T>(items: readonly T[]): T | undefined =>
  items.length === 1 ? items[0] : undefined;

/** Returns the only item that remains after each preference that some item meets was applied. */
export function preferred<T>(
  items: readonly T[],
  ...preferences: ((item: T) => boolean)[]
): T | undefined {
  return sole(
    preferences.reduce((left, holds) => (left.some(holds) ? left.filter(holds) : left), items),
  );
}

/** Within a list or a command, a name means something else. */
const listItem = /(?<!params|args|msg|message|body)\.\d+(?=\.|$)/gi;
const inCommand = /(^|\.)(command|cmd|value|op|operation)\./i;
const header = /^(from|to|src|source|de?st|sender|type|kind|msg|request)?(id)?$/;

type Fits = (value: unknown, path: string) => boolean;

/** Whether a field is a tuple of one length in all messages that have it. */
function isTupleIn(all: readonly Fields[], path: string): boolean {
  const values = all.map((one) => one.get(path)).filter(Boolean);
  const { length } = Object(values[0]);
  return values.every((one) => Array.isArray(one) && one.length === length && mayBeTuple(one));
}

const ownPaths = new WeakMap<readonly Fields[], string[]>();

/** The paths of some messages, without those within their lists and commands. */
function ownPathsIn(all: readonly Fields[]): string[] {
  const known = ownPaths.get(all);
  if (known) return known;
  const paths = new Set<string>();
  for (const fields of all) for (const path of fields.keys()) paths.add(path);
  // An envelope may have any name for its only content.
  const isEnvelope =
    [...paths].filter((path) => !path.includes('.') && !header.test(normalized(path))).length === 1;
  const tuples = new Map<string, boolean>();
  const isTuple = (path: string): boolean => getOrCreate(tuples, path, () => isTupleIn(all, path));
  const own = [...paths].filter((path) => {
    const start = isEnvelope ? path.indexOf('.') + 1 : 0;
    return (
      !inCommand.test(path.slice(start)) &&
      path.matchAll(listItem).every(({ index }) => index < start || isTuple(path.slice(0, index)))
    );
  });
  ownPaths.set(all, own);
  return own;
}

const fitsIn = (all: readonly Fields[], path: string, fits: Fits): boolean =>
  all.some((one) => one.has(path) && fits(one.get(path), path));

/** Returns the paths of the fields that fit in some message. */
export const pathsIn = (all: readonly Fields[], fits: Fits): string[] =>
  ownPathsIn(all).filter((path) => fitsIn(all, path, fits));

/** Returns the path, followed by `?` if some messages omit that field. */
export const marked = (all: readonly Fields[], path: string | undefined): string | undefined =>
  path && (all.every((one) => (one.get(path) ?? undefined) !== undefined) ? path : `${path}?`);

/**
 * A wrapper type, as in `term: {value: 1}`, has the name of its parent. `id` wraps only terms and
 * indexes, because in a ballot it usually names the proposer.
 */
function namesOf(steps: readonly string[]): string[] {
  const isWrapped = /(^|\.)(value|val|inner)$|(term|index|idx)\.id$/i.test(steps.join('.'));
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
  // Names are compared first, because `fits` may have to read every message.
  const candidates = ownPathsIn(all)
    .map((path) => path.split('.'))
    .sort((a, b) => a.length - b.length);
  const names = candidates.map(namesOf);
  for (const pattern of patterns) {
    const found = candidates.find(
      (steps, i) =>
        names[i]?.some((name) => pattern.test(name)) && fitsIn(all, steps.join('.'), fits),
    );
    if (found !== undefined) return marked(all, found.join('.'));
  }
  return undefined;
}

/** Returns the value of a field, whose path may end in `?`. */
export const valueIn = (fields: Fields, path = ''): unknown =>
  fields.get(path.endsWith('?') ? path.slice(0, -1) : path);

/** Returns the fields of each of the first eight entries in the list at this path. */
export const entriesIn = (fields: Fields, path: string | undefined): Fields[] =>
  [valueIn(fields, path) ?? []].flat().slice(0, 8).map(fieldsIn);

/** Whether a value is a non-empty array. */
export const isList = (value: unknown): boolean => Array.isArray(value) && value.length > 0;

const protocolWord =
  /vote|append|heartbeat|prepare|promise|accept|deci[ds]|learn|commit|^(p|phase)?[12][ab]$/;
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
  const alone = [fields];
  const tag =
    fieldNamed(alone, [tagField], isScalar) ??
    (message.request ? undefined : pathsIn(alone, namesMessage)[0]);
  const text = scalarText(valueIn(fields, tag)) ?? '';
  if (text === message.label) return undefined;
  if (tag !== undefined) return [tag, isNumeric(text) ? Number(text) : text];
  const isVariant = (value: unknown, path: string): boolean =>
    isStructure(value) ||
    (Array.isArray(value) &&
      Object.keys(fields.get(parentOf(path)) ?? Object(message.fields)).length === 1);
  const variant =
    fieldNamed(alone, [protocolWord], isVariant) ?? fieldNamed(alone, telltales, isScalar);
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

/** Groups the samples into types, by their label and the field that tags them, if any. */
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

/** Returns the samples of all these types, in the order of sending. */
export const samplesOf = (types: readonly MessageType[]): Sample[] =>
  types.flatMap(({ samples }) => samples).sort((a, b) => a.order - b.order);

/** Matches the `normalized` name of a type of response. */
export const responseWord =
  /repl(y|ied)|resp|res$|result|answer|(?<![bprt])ack|(accept|beat)ack|ok$/;
const refusalFlag = /reject|nack|refus|denied|deny|fail|error|preempt/;
/**
 * Matches the name of a type of refusal. Unlike for flags, "conflict" counts: such a flag would
 * miss the refusals that have another cause.
 */
export const refusalWord = new RegExp(`${refusalFlag.source}|conflict|mismatch`);

/** What the transport pairs with these requests, as the types that the responses have. */
export function pairedWith(requests: MessageType, types: readonly MessageType[]): MessageType[] {
  const asked = new Set<Receipt | undefined>(requests.samples);
  return types.flatMap(({ name, selector, samples, layout }) => {
    const own = samples.filter(({ message }) => asked.has(message.request));
    const isNamed =
      protocolWord.test(normalized(selector.type ?? '')) && !selector.type?.endsWith(' reply');
    const isTagged = Object.values(selector.when ?? {}).some((value) => value !== '*');
    const isUseful = own.length > 0 && !refusalWord.test(name) && !/^http[^2]/.test(name);
    return isUseful
      ? {
          ...typeOf(name, isNamed || isTagged || own[0]?.needsType ? selector : {}, own),
          ...(layout && { layout }),
        }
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
    // A handler may void its response after it has set the other fields.
    const valid = fieldNamed(fields, [/^(is)?valid$/], (one) => one === true);
    return {
      [field.replace(/\?$/, '')]: value === true || value === 1 ? value : String(scalarText(value)),
      ...(valid && { [valid.replace(/\?$/, '')]: true }),
    };
  }
  const refusal = fieldNamed(fields, [refusalFlag], isBoolean);
  return refusal === undefined ? undefined : { [refusal]: false };
}

/** Returns the mapping that selects this type, restricted by further conditions. */
export function selected({ selector }: MessageType, more: MessageMapping['when']): MessageMapping {
  return more === undefined ? selector : { ...selector, when: { ...selector.when, ...more } };
}

const groupField =
  /^(raft|paxos)?(group|shard|region|partition|range|tablet)(id|name|idx|index|no)?$|^gid$/;

/** Returns the field that is named like the ID of a consensus group, if any. */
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
