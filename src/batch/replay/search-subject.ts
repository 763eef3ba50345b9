/** Derives the subject of a fresh search from the repros whose fixes it verifies. */

import { isDeepStrictEqual } from 'node:util';
import { textOf } from '#checkers/identity';
import { faults } from '#nemesis/index';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import { isExcluded } from '../../run/spec/possible-faults.ts';
import { variedOptionNames } from '../hunt/generate/declared.ts';
import type { Repro } from '../hunt/repro/repro.ts';
import { strategyOf } from '../hunt/strategies.ts';
import type { HuntSubject } from '../hunt/subject.ts';

/** These parts of a test decide what counts as a failure, so a search must keep them. */
const configurationFields = [
  'system',
  'systemFile',
  'consistencyModels',
  'workloadFile',
  'faultFiles',
  'check',
  'regions',
] as const;

/** Returns a key that is equal for the repros that one search can verify. */
export function configurationOf({ spec }: Repro): string {
  const varied = variedOptionNames(pickFields(spec, ['system', 'systemOptions']));
  const fixed = Object.entries(spec.systemOptions).filter(([name]) => !varied.includes(name));
  return textOf([pickFields(spec, configurationFields), Object.fromEntries(fixed)]);
}

/** The kinds of fault that a test had before it was shrunk, or that its episode could have. */
const kindsOf = ({ spec, unshrunk }: Repro): string[] => [
  ...(spec.episode?.faults ?? []),
  ...[...spec.schedule, ...(unshrunk?.schedule ?? [])].map(({ fault }) => fault.kind),
];

/**
 * Returns the subject for repros of one configuration. It keeps whatever they agree on, and their
 * kinds of fault, because the user may have chosen those to avoid a part that is still unfinished.
 */
export function searchSubjectOf(repros: readonly [Repro, ...Repro[]]): HuntSubject {
  const [{ spec }] = repros;
  function agreed<T>(read: (repro: Repro) => T): T | undefined {
    const first = read(repros[0]);
    return repros.every((one) => isDeepStrictEqual(read(one), first)) ? first : undefined;
  }
  const options = Object.keys(spec.systemOptions).map((name) => [
    name,
    agreed((one) => one.spec.systemOptions[name]),
  ]);
  const { faultWorld } = strategyOf(spec.system, 'sim');
  const workloads = [...new Set(repros.map((one) => one.spec.workload))];
  return {
    ...withoutUndefined(pickFields(spec, configurationFields)),
    systemOptions: withoutUndefined(Object.fromEntries(options)),
    nemesis: [...new Set(repros.flatMap(kindsOf))].filter(
      (kind) =>
        faults.get(kind)?.worlds?.includes(faultWorld) !== false &&
        !isExcluded(kind, [spec.system], spec.systemOptions),
    ),
    ...(workloads.length === 1 ? { workload: spec.workload } : { workloads }),
    ...withoutUndefined({
      nodes: agreed((one) => (one.unshrunk ?? one.spec).nodes),
      diskProfile: agreed((one) => one.spec.diskProfile),
      // An episode's options were all drawn by its hunt.
      workloadOptions: agreed((one) => (one.spec.episode ? undefined : one.spec.workloadOptions)),
    }),
  };
}
