/** How deeply a hunt tested the consensus protocol of an external system. */

import { sum } from '#packages/core/sum';
import { grouped, plain, plural } from '../kit/text.ts';
import type { HuntSummary, ProtocolRow } from './types.ts';

/** Most bugs in leader changes need this many elections. */
const deep = 3;

function electionsText({ elections = {} }: ProtocolRow): string {
  const rows = Object.entries(elections).map(([count, tests]) => ({ count: Number(count), tests }));
  if (rows.length === 0) return 'elections: not counted, because no leader is known';
  const testsWith = (least: number): number =>
    sum(rows.map(({ count, tests }) => (count >= least ? tests : 0)));
  const mean = sum(rows.map(({ count, tests }) => count * tests)) / testsWith(0);
  const most = Math.max(...rows.map(({ count }) => count));
  return `elections: ${mean.toFixed(1)} per test, at most ${most}; ${grouped(testsWith(deep))} of ${plural(testsWith(0), 'test')} had ${deep} or more`;
}

const sources = {
  declared: 'as declared',
  measured: 'estimated from failovers (`electionTimeoutMs` declares it)',
  assumed: 'assumed, because no failover was measured (`electionTimeoutMs` declares it)',
};

export function electionTexts({ protocol, runs }: HuntSummary): string[] {
  if (protocol === undefined || runs === 0) return [];
  const { electionTimeout: timeout } = protocol;
  return [
    electionsText(protocol),
    ...(timeout ? [`election timeout: ${timeout.ms} ms, ${sources[timeout.source]}`] : []),
  ];
}

/** What the hunt has inferred from the messages, in place of a declaration. */
export function inferredTexts({ protocol }: HuntSummary): string[] {
  const { messages = {}, contradicted, refuted = [], roles } = protocol?.inferred ?? {};
  const kinds = Object.keys(messages);
  const name = 'prepare' in messages || 'accept' in messages ? 'Paxos' : 'Raft';
  const mapping = `inferred: the mapping of ${name}'s messages (${kinds.join(', ')}); \`dissent adapter --save-mapping\` saves it`;
  return [
    ...(kinds.length > 0 ? [mapping] : []),
    ...(contradicted
      ? [
          `  skipped, because a bug or a wrong guess violates them even without faults: ${contradicted.join(', ')}`,
        ]
      : []),
    ...new Set(refuted.map(({ cause }) => plain(`inferred: ${cause}; the mapping was corrected`))),
    ...(roles ? ['inferred: who leads, from the messages, since the nodes report no roles'] : []),
  ];
}

/** One line for each event that would check more of them. */
export function invariantTexts({ protocol, tested, runs, claims = [] }: HuntSummary): string[] {
  if (protocol === undefined || runs === 0) return [];
  const { needs = {} } = protocol;
  const checked = Object.entries(tested?.['invariants'] ?? {}).flatMap(([name, tests]) =>
    tests > 0 ? name : [],
  );
  const unchecked = Map.groupBy(
    Object.keys(needs).filter(
      (name) => !checked.includes(name) && claims.every((claim) => claim.name !== name),
    ),
    (name) => needs[name],
  );
  return [
    // Claims, if the result has them, already list the checked invariants.
    ...(claims.length === 0 ? [`invariants checked: ${checked.join(', ') || 'none'}`] : []),
    ...[...unchecked].map(([need, names]) => `NOT checked: ${names.join(', ')}; ${need}`),
  ];
}
