/** Checks the fields in `events.messages` against the `.proto` files. */

import type * as Protobuf from 'protobufjs';
import type { Problem } from '../../system-kind/events/problems.ts';
import {
  isOfEntry,
  type Mapped,
  messageKinds,
  rolesOf,
} from '../../system-kind/messages/mapping.ts';
import { batchFields } from '../../system-kind/messages/message.ts';
import { addendsOf, entryKey, stepsOf } from '../../system-kind/messages/values.ts';

type Fields = Protobuf.Type['fields'];

/** Undefined for a map, or for a scalar, which may hold JSON. */
function fieldsWithin(field: Protobuf.Field | undefined): Fields | undefined {
  const type = field?.resolve().resolvedType;
  return type && 'fields' in type && !field?.map ? type.fields : undefined;
}

/** The fields that there are in place of a step that does not exist. */
function alternatives(
  fields: Fields | undefined,
  [step, ...rest]: readonly string[],
): string[] | undefined {
  if (fields === undefined || step === undefined || step === entryKey) return undefined;
  if (/^\d+$/.test(step)) return alternatives(fields, rest);
  return Object.hasOwn(fields, step)
    ? alternatives(fieldsWithin(fields[step]), rest)
    : Object.keys(fields);
}

function problemsIn({ kind, path, mapping }: Mapped, type: Protobuf.Type): Problem[] {
  const fields: Fields = Object.assign(
    {},
    type.fields,
    ...batchFields.map((name) => fieldsWithin(type.fields[name])),
  );
  const check = (place: readonly string[], field: string): Problem[] => {
    const known = alternatives(fields, stepsOf(field));
    const text = `names the field ${field}, which ${type.name} lacks; there are: ${known?.join(', ')}`;
    return known ? [[[...path, ...place], text]] : [];
  };
  const entries = stepsOf(String(mapping.entries)).join('.');
  return [
    ...Object.keys(mapping.when ?? {}).flatMap((field) => check(['when', field], field)),
    ...rolesOf(kind).flatMap((role) =>
      [mapping[role] ?? []]
        .flat()
        .flatMap(addendsOf)
        .flatMap((field) => check([role], isOfEntry(role) ? `${entries}.${field}` : field)),
    ),
  ];
}

/** A type that is no method may be sent in another way than gRPC, which only a run can tell. */
export function mappedFieldProblems(
  all: readonly Mapped[],
  methods: readonly Protobuf.Method[],
): Problem[] {
  return all.flatMap((mapped) => {
    const requests = all.filter(({ kind }) => kind === messageKinds[mapped.kind].respondsTo);
    const labels = [
      mapped.mapping.type ?? requests.map(({ mapping }) => `${mapping.type} reply`),
    ].flat();
    const byMethod = methods.flatMap((method) => {
      const isRequest = labels.includes(method.name);
      if (!isRequest && !labels.includes(`${method.name} reply`)) return [];
      method.resolve();
      const type = isRequest ? method.resolvedRequestType : method.resolvedResponseType;
      return [problemsIn(mapped, type as Protobuf.Type)];
    });
    return byMethod.sort((a, b) => a.length - b.length)[0] ?? [];
  });
}
