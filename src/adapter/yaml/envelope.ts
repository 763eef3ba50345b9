/** Decodes protobuf outside gRPC, where no method tells the type of a message. */

import type * as Protobuf from 'protobufjs';
import { BadInput } from '#packages/core/errors';
import type { DecodeEnvelope } from '../../system-kind/message-format.ts';
import { methodsIn, readProto, resolveDeeply } from './proto.ts';

const typesIn = ({ nestedArray = [] }: Partial<Protobuf.NamespaceBase>): Protobuf.Type[] =>
  nestedArray.flatMap((one) => [
    ...('fields' in one ? [one as Protobuf.Type] : []),
    ...typesIn(one as Protobuf.NamespaceBase),
  ]);

/** With itself. */
function partsOf(type: Protobuf.Type): Protobuf.Type[] {
  const parts = new Set<Protobuf.Type>();
  resolveDeeply(type, parts);
  return [...parts];
}

/**
 * The bytes of one type are often valid for another. So a type is taken for the envelope only if it
 * contains others, and has over twice the fields of any type that it does not contain.
 */
function inferred(root: Protobuf.Root): Protobuf.Type | undefined {
  try {
    root.resolveAll();
  } catch {
    // gRPC does not need the imports of types that it never sends.
    return undefined;
  }
  const ofGrpc = methodsIn(root as Protobuf.NamespaceBase as Protobuf.Service)
    .flatMap((one) => [one.resolvedRequestType, one.resolvedResponseType])
    .flatMap((type) => (type ? partsOf(type) : []));
  const ranked = typesIn(root)
    .filter((type) => !ofGrpc.includes(type) && !type.fullName.startsWith('.google.'))
    .map((type) => {
      const parts = partsOf(type);
      return { type, parts, size: parts.flatMap(({ fieldsArray }) => fieldsArray).length };
    })
    .sort((a, b) => b.size - a.size);
  const [best] = ranked;
  const rival = ranked.find(({ type }) => !best?.parts.includes(type));
  const isClear = best && (!rival || (best.parts.length > 2 && best.size > 2 * rival.size));
  return isClear ? best.type : undefined;
}

/** The variant of a `oneof` names its message. */
function decoded(type: Protobuf.Type, bytes: Uint8Array): ReturnType<DecodeEnvelope> {
  const message = type.decode(bytes);
  const isForeign = !type.fieldsArray.some(({ name }) => Object.hasOwn(message, name));
  if (isForeign && bytes.length > 0) return undefined;
  const value = type.toObject(message, { enums: String, defaults: true });
  const variant = type.oneofsArray
    .flatMap(({ oneof }) => (oneof.length > 1 ? oneof : []))
    .find((name) => name in value);
  return { name: variant ?? type.name, value };
}

/** `names`: the type of all messages, or those of requests and of responses. Throws BadInput. */
export function envelopeDecoder(
  files: readonly string[],
  adapterFile: string,
  names: readonly string[] = [],
): DecodeEnvelope {
  const root = readProto(files, adapterFile);
  const all = typesIn(root);
  const named = names.map((name) => {
    const found = all.filter(({ fullName }) => fullName.endsWith(`.${name}`));
    if (found.length === 1) return found[0];
    const known = (found.length > 0 ? found : all).map(({ fullName }) => fullName.slice(1));
    throw new BadInput(
      `${adapterFile}: the envelope ${name} is ${found.length > 0 ? 'ambiguous' : 'unknown'}; there are: ${known.join(', ')}`,
    );
  });
  const [request = inferred(root), response = request] = named;
  return (isResponse, bytes) => {
    const type = isResponse ? response : request;
    // A refusal may have only default values. Any other empty message is a keep-alive.
    if (bytes.length === 0 && type === request) return undefined;
    try {
      return type && decoded(type, bytes);
    } catch {
      return undefined;
    }
  };
}
