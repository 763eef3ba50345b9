/**
 * Decodes the envelope of a client frame. The replica validates the request itself, so all drivers
 * behave alike.
 */

import type { ClientRequest } from '#packages/core/kv/command';
import { type ControlRequest, decodeControl } from './fault-hooks.ts';
import { isRecord } from './peer-hello.ts';

export type DecodedRequest =
  /** `body` is an object, but is not validated further. */
  | { readonly kind: 'request'; readonly id: number; readonly body: ClientRequest }
  | { readonly kind: 'status'; readonly id: number }
  /** From a test harness. */
  | { readonly kind: 'control'; readonly id: number; readonly body: ControlRequest }
  /** A malformed frame, which gets no response. */
  | { readonly kind: 'alien' };

/** Never throws. */
export function decodeRequest(frame: unknown): DecodedRequest {
  if (!isRecord(frame)) return { kind: 'alien' };
  const { id, body } = frame;
  if (typeof id !== 'number' || !Number.isSafeInteger(id) || !isRecord(body)) {
    return { kind: 'alien' };
  }
  if (body['kind'] === 'status') return { kind: 'status', id };
  if (body['kind'] === 'faults' || body['kind'] === 'power-off') {
    const control = decodeControl(body);
    return control === undefined ? { kind: 'alien' } : { kind: 'control', id, body: control };
  }
  return { kind: 'request', id, body: body as unknown as ClientRequest };
}
