/** Counts messages, and checks that partitions dropped some. */

import type { CheckResult, ShippedChecker } from '#checkers/checker';
import { counted } from '#checkers/observe';
import type { History } from '#packages/core/history/operation';
import { readTraffic, type Traffic } from '../traffic-file.ts';
import { wasInstalled } from './faults.ts';
import { countOperations } from './operations.ts';

/** A partition cannot affect nodes that never talk to each other. */
function verdict(history: History, { betweenNodes, dropped }: Traffic): CheckResult {
  if (!wasInstalled(history, ['partition', 'flapping']) || dropped > 0) return { valid: true };
  if (betweenNodes === 0) {
    return { valid: true, partitions: 'without effect: the nodes sent each other no messages' };
  }
  const reason =
    'no partition took effect: no message was sent over a link while it was cut; test for longer, or with another seed';
  return { valid: 'unknown', reason };
}

/** The fields that a workload's responses have, by type, besides those of every body. */
export type ResponseFields = Readonly<Record<string, readonly string[]>>;

/** Maelstrom's schemas are closed, so there such a response fails. */
const extraIn = (seen: readonly string[], fields: ResponseFields): readonly string[] =>
  Object.entries(fields).flatMap(([type, own]) => {
    const allowed = ['type', 'msg_id', 'in_reply_to', ...own].map((field) => `${type}.${field}`);
    return seen.filter((one) => one.startsWith(`${type}.`) && !allowed.includes(one));
  });

export const net = (fields: ResponseFields): ShippedChecker => ({
  name: 'net',
  summary: 'counts messages, and verifies that partitions dropped some',
  judges: 'run',
  observationIn: counted('servers', 'messages between servers', {
    cause: 'the nodes sent no messages',
    remedy: 'network faults need nodes that communicate',
    isOptional: true,
  }),
  check({ history, folder }) {
    const traffic = folder === undefined ? undefined : readTraffic(folder);
    if (traffic === undefined) return { valid: 'unknown', reason: 'no messages were counted' };
    const { servers, clients, dropped, received, responseFields = [] } = traffic;
    const operations = countOperations(history).all;
    const perOperation = (count: number): number => (operations === 0 ? 0 : count / operations);
    const extraFields = extraIn(responseFields, fields);
    return {
      ...verdict(history, traffic),
      servers,
      clients,
      dropped,
      msgsPerOp: perOperation(servers),
      allMsgsPerOp: perOperation(servers + clients),
      ...(received && { received }),
      ...(extraFields.length > 0 && { extraFields }),
    };
  },
});
