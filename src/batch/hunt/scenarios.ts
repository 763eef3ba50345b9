/**
 * The scenarios in which mature consensus libraries have most of their bugs. A hunt reaches them
 * only with the help of the adapter, so its summary names the line to add. They never affect a
 * verdict.
 */

import { type Claim, isMissed } from '#packages/core/claim';
import { type Counts, observed } from '#packages/core/observation';
import type { TestSpec } from '../../run/spec/spec.ts';
import { eventKinds } from '../../system-kind/events/events.ts';
import { adapterOf, systems } from '../../systems/index.ts';
import { showsElections } from './protocol-depth.ts';

/** Without a remedy there is no claim: users cannot edit a shipped adapter. */
function scenario(name: string, counts: Counts, cause: string, remedy: string | false): Claim[] {
  if (remedy === false) return [];
  const observation = observed(counts, { cause, remedy, isOptional: true });
  return [{ kind: 'scenario', name, observation, tests: 1 }];
}

export const linesToAdd = {
  membership: [
    'members: { GET: /members }',
    "add: { POST: '/members/{node}', body: '{peer}' }",
    "remove: { DELETE: '/members/{node}' }",
  ],
  transfer: ["transfer: { POST: '/transfer/{node}' }"],
  snapshot: ['maintenance: { snapshot: { POST: /snapshot } }'],
};

const adding = (lines: readonly string[]): string =>
  `add ${lines.map((line) => `\`${line}\``).join(', ')}`;

/** `claims`: the test's others. Only for a cluster with an adapter and a leader. */
export function scenarioClaims(spec: TestSpec, claims: readonly Claim[]): Claim[] {
  const adapter = adapterOf(spec.system);
  if (adapter === undefined || spec.nodes === 1 || !showsElections(spec)) return [];
  const canEdit = spec.systemFile !== undefined;
  const operation = (kind: 'membership' | 'transfer', isDeclared: boolean, cause: string) => {
    const isTested = claims.some(
      (one) => one.kind === 'fault' && one.name === kind && !isMissed(one),
    );
    const remedy = isDeclared
      ? `run more tests, or use --nemesis ${kind}`
      : canEdit && adding(linesToAdd[kind]);
    return scenario(kind, { tests: Number(isTested) }, cause, remedy);
  };
  const provoke =
    canEdit && adapter.maintenance === undefined
      ? `${adding(linesToAdd.snapshot)}, or give \`hunt.limits\` a low snapshot threshold`
      : 'run more tests, or lower the snapshot threshold';
  const [cause, remedy] = systems
    .get(spec.system)
    ?.events?.(spec.systemOptions)
    ?.names.includes(eventKinds.snapshot.ev)
    ? ['no node installed a snapshot', provoke]
    : [
        'no snapshot was seen',
        canEdit && `add \`snapshot: '${eventKinds.snapshot.example}'\` to \`events\``,
      ];
  return [
    ...operation(
      'membership',
      adapter.add !== undefined || adapter.remove !== undefined,
      'membership never changed',
    ),
    ...operation('transfer', adapter.transfer !== undefined, 'leadership was never transferred'),
    // A run that had snapshots has that claim already, which outweighs this one.
    ...scenario('snapshot', {}, cause, remedy),
  ];
}
