/**
 * Schema validation of messages. A Byzantine replica may send anything, which must not crash this
 * one.
 */

import { requestProblem } from '../../../src/builtin/consensus/request.ts';
import type { Batch, Call, PbftMessage, Snapshot } from './messages.ts';

type Shape =
  /** A non-negative integer. */
  | 'count'
  /** A name, a digest or a signature. */
  | 'text'
  | 'flag'
  | 'any'
  | readonly [every: Shape]
  | { readonly [field: string]: Shape };

const signed = { by: 'text', signature: 'text' } as const;
const order = {
  kind: 'text',
  view: 'count',
  sequence: 'count',
  digest: 'text',
  ...signed,
} as const;
const checkpoint = { kind: 'text', sequence: 'count', digest: 'text', ...signed } as const;
const viewChange = {
  kind: 'text',
  view: 'count',
  stable: 'count',
  proof: [checkpoint],
  prepared: [{ prePrepare: order, prepares: [order] }],
  ...signed,
} as const;
const kind = 'text';
const place = { index: 'count', number: 'count' } as const;

const shapes: Readonly<Record<PbftMessage['kind'], Shape>> = {
  prePrepare: { ...order, batch: ['any'] },
  prepare: order,
  commit: order,
  checkpoint,
  viewChange,
  newView: { kind, view: 'count', viewChanges: [viewChange], orders: [order], ...signed },
  request: { kind, calls: ['any'] },
  status: {
    kind,
    view: 'count',
    isActive: 'flag',
    stable: 'count',
    executed: 'count',
    isAsking: 'flag',
  },
  fetch: { kind, digest: 'text' },
  batch: { kind, batch: ['any'] },
  committed: { kind, orders: [{ sequence: 'count', batch: ['any'], commits: [order] }] },
  stable: { kind, proof: [checkpoint] },
  getState: { kind, executed: 'count', chunk: place },
  state: { kind, chunk: { ...place, size: 'count', pieces: ['any'], last: 'flag' } },
};

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** Characters. */
const textMax = 256;

/**
 * Rejects extra fields as well as missing ones: they would be stored and relayed, whatever their
 * size.
 */
function fits(value: unknown, shape: Shape): boolean {
  if (shape === 'any') return true;
  if (shape === 'count') return Number.isSafeInteger(value) && Number(value) >= 0;
  if (shape === 'text') return typeof value === 'string' && value.length <= textMax;
  if (shape === 'flag') return typeof value === 'boolean';
  if (isList(shape)) return Array.isArray(value) && value.every((item) => fits(item, shape[0]));
  // A loop without an iterator: this is on the path of every message.
  if (!isRecord(value)) return false;
  for (const field in shape) if (!fits(value[field], shape[field] ?? 'any')) return false;
  for (const field in value) if (!Object.hasOwn(shape, field)) return false;
  return true;
}

const isList = (shape: Shape): shape is readonly [Shape] => Array.isArray(shape);

/** Returns undefined for a malformed message. */
export function readMessage(message: unknown): PbftMessage | undefined {
  const kind = isRecord(message) ? message['kind'] : undefined;
  if (typeof kind !== 'string' || !Object.hasOwn(shapes, kind)) return undefined;
  return fits(message, shapes[kind as PbftMessage['kind']]) ? (message as PbftMessage) : undefined;
}

const signedBy: Shape = { client: 'text', number: 'count', signature: 'text' };

/** Whether all requests are well-formed. */
export const areCalls = (batch: Batch): boolean => batch.every(isCall);

const isCall = (call: Call): boolean =>
  isRecord(call) &&
  fits(call.signed, signedBy) &&
  requestProblem(call) === undefined &&
  (call.kind === 'open-session' || call.kind === 'command' || call.kind === 'query');

/** Whether a reassembled value is a well-formed snapshot. */
export const isSnapshotShape = (value: unknown): value is Snapshot =>
  fits(value, { sequence: 'count', proof: [checkpoint], state: 'any' });
