/** The readiness check of nodes whose adapter has none. */

import { connect } from 'node:net';
import type { Address } from '#packages/core/address';
import { limits } from '../cluster/limits.ts';

/** Resolves when the address accepts a TCP connection. */
export const accepts = (
  { host, port }: Address,
  timeout: number = limits.statusRequest,
): Promise<void> =>
  new Promise((done, failed) => {
    const socket = connect({ host, port, timeout });
    const end = (error?: Error): void => {
      socket.destroy();
      if (error === undefined) done();
      else failed(error);
    };
    socket.once('connect', () => end());
    socket.once('timeout', () => end(new Error(`no response at ${host}:${port}`)));
    socket.once('error', end);
  });
