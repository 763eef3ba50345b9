/**
 * Takes the place of `dissent/node`, and so makes a library of a stepped module: its default export
 * starts a node, and its host supplies the network, the disk and the state machine.
 */

import type { IO, Node, Request, Start } from '../../../sdk/typescript/node.ts';

export interface Host extends Pick<IO, 'name' | 'send' | 'write' | 'refuse' | 'role' | 'applied'> {
  /** Gets each committed request. */
  execute(request: Request): void;
}

export type Library = (host: Host, start: Omit<Start<unknown>, 'seed'>) => Node<unknown>;

export const tickMs = 100;

export const serve = (library: Library): Library => library;

export class Store {
  apply(host: Host, request: Request): void {
    host.execute(request);
  }
}
