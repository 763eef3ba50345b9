/**
 * The JSON Schema of a YAML adapter, for editors. It is derived from the schema that validates it.
 */

import { z } from 'zod';
import { ruleNames } from '#checkers/invariants/leads';
import { schemaBehind } from '#packages/core/shape';
import { eventKinds } from '../../system-kind/events/events.ts';
import { presets } from '../../system-kind/events/presets.ts';
import {
  compoundRoles,
  type MessageKey,
  messageKinds,
  rolesOf,
} from '../../system-kind/messages/mapping.ts';
import { messagePresets } from '../../system-kind/messages/presets.ts';
import { fieldDescriptions } from './descriptions.ts';
import { electionsSchema } from './schema.ts';

type Json = Record<string, unknown>;

/** Between them, they select every alternative of a `chosenBy`. */
const forms = ['', [''], {}, [{}], { program: '' }];

function convert(schema: z.ZodType): Json {
  const { $schema: _, ...converted } = z.toJSONSchema(schema, {
    target: 'draft-7',
    unrepresentable: 'any',
    override({ zodSchema, jsonSchema }) {
      // zod's own formats come with a pattern.
      delete jsonSchema.format;
      const choose = schemaBehind.get(zodSchema);
      if (choose === undefined) return;
      const all = [...new Set(forms.map(choose))].map(convert);
      const anyOf = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
      Object.assign(jsonSchema, anyOf.length === 1 ? anyOf[0] : { anyOf });
    },
  });
  return converted;
}

const selector = {
  type: z.string().describe('The type of the message, as diagrams name it.'),
  when: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
    .describe('The values that fields must have.'),
};

function mappingSchema(kind: MessageKey): z.ZodType {
  const paths = z.union([z.string(), z.array(z.string())]);
  const fields = rolesOf(kind).map((role) => [
    role,
    (compoundRoles.includes(role) ? paths : z.string()).describe(
      'The path of a field, such as body.term.',
    ),
  ]);
  const mapping = z.strictObject({ ...selector, ...Object.fromEntries(fields) }).partial();
  return z.union([mapping, z.array(mapping)]).describe('The type and the fields of this message.');
}

/** `eventProblems` validates this field without a schema. */
function eventsSchema(): z.ZodType {
  const patterns = z.union([z.string(), z.array(z.string())]);
  const settings = z.strictObject({ pattern: patterns, durable: z.boolean().optional() });
  const per = z.enum(['cluster', 'node', 'process']).optional();
  const entry = (object: z.ZodType) => z.union([patterns, z.literal(false), object]);
  const custom = z.record(z.string(), entry(settings.extend({ per })));
  const preset = z.enum(Object.keys(presets));
  const kinds = Object.entries(eventKinds).map(([key, { example }]) => [
    key,
    entry(
      key === 'apply' ? settings.extend({ ordered: z.boolean().optional() }) : settings,
    ).describe(`A regular expression for the log line, such as '${example}'.`),
  ]);
  const messages = (Object.keys(messageKinds) as MessageKey[]).map((key) => [
    key,
    mappingSchema(key),
  ]);
  const fields = {
    ...Object.fromEntries(kinds),
    messages: z.union([
      z.enum([...Object.keys(messagePresets), 'none']),
      z.strictObject(Object.fromEntries(messages)).partial(),
    ]),
    preset,
    unique: custom,
    monotonic: custom,
    optional: z.array(z.string()),
    unconfirmed: z
      .boolean()
      .describe('Nobody has reviewed the mapping of messages, so it counts as inferred.'),
    batch: z.string().describe('The path of the list in which an envelope holds its messages.'),
    pairing: z
      .strictObject({
        request: z.string().describe('The path of the ID in a request.'),
        response: z.string().describe('The path of the same ID in its response.'),
      })
      .describe('The fields in which a request and its response have the ID of the request.'),
    stateless: z
      .array(z.union([z.string(), z.strictObject(selector)]))
      .describe('The types of unmapped messages that carry no state of the protocol.'),
    skipRules: z
      .array(z.enum(ruleNames))
      .describe('The protocol rules that the design does not follow.'),
    confirmedRules: z
      .array(z.enum(ruleNames))
      .describe('The protocol rules whose violation is a failure, even if no harm follows.'),
  };
  return z.union([preset, z.strictObject(fields).partial()]);
}

export function adapterJsonSchema(fields: z.ZodObject = electionsSchema): Json {
  const describe = fieldDescriptions();
  const definitions: Json = {};
  const names = new Map<string, string>();
  // Requests and rules recur in many places.
  const reference = (schema: Json, path: readonly string[]): Json => {
    const text = JSON.stringify(schema);
    const name = names.get(text) ?? `${path.at(-1)}-${names.size}`;
    names.set(text, name);
    definitions[name] = schema;
    return { $ref: `#/definitions/${name}` };
  };
  const mapped = (object: object, map: (value: unknown, name: string) => unknown): Json =>
    Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(value, name)]));
  const field = (schema: unknown, path: readonly string[]): Json =>
    reference({ description: describe(path), ...Object(annotated(schema, path)) }, path);
  function annotated(schema: unknown, path: readonly string[]): unknown {
    if (Array.isArray(schema)) return schema.map((one) => annotated(one, path));
    if (typeof schema !== 'object' || schema === null) return schema;
    return mapped(schema, (value, keyword) =>
      keyword === 'properties'
        ? mapped(value as Json, (one, name) => field(one, [...path, name]))
        : annotated(value, path),
    );
  }
  const whole = annotated(convert(fields.extend({ events: eventsSchema().optional() })), []);
  const $schema = 'http://json-schema.org/draft-07/schema#';
  return { $schema, title: 'Dissent adapter', ...(whole as Json), definitions };
}
