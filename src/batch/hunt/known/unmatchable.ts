/**
 * Recognizes entries of known failures that no run can match, so that the user is warned about
 * them.
 */

import { parseSignature } from '#packages/core/failure-identity';
import { catalogue, withoutInvariantId } from '#packages/core/invariant-catalogue';
import { isAnonymousCrash } from '#packages/core/stable-text';
import { logPlaceholder } from '#reports/hunt/entries';
import { livenessRules } from '../../../system-kind/stall.ts';
import { alternativesOf, conditionNames, fits, type KnownFailure, namesCause } from './match.ts';

const invariants = Object.entries(catalogue).map(([id, { name }]) => `${id} ${name}`);

function signatureProblem(signature: string): string | undefined {
  const { detector, rule } = parseSignature(signature);
  if (detector === 'crash' || detector === 'assertion') return undefined;
  if (signature.includes('|'))
    return `what follows "|" is no condition; allowed: ${conditionNames.join(', ')}, as in "fault: kill"`;
  if (detector === 'liveness' && !livenessRules.some((name) => fits(rule, name)))
    return `there is no such liveness rule; allowed: ${livenessRules.join(', ')}`;
  // A custom invariant may have any name, but has no ID.
  const [id] = (detector === 'invariant' && /^I\d+\b/.exec(rule)) || [];
  if (id === undefined || invariants.some((name) => fits(rule, name))) return undefined;
  const meant =
    invariants.find((name) => withoutInvariantId(name) === withoutInvariantId(rule)) ??
    invariants.find((name) => name.startsWith(`${id} `));
  return `there is no such invariant${meant ? `, but there is ${meant}` : ''}`;
}

function conditionProblem({ conditions }: KnownFailure): string | undefined {
  const patternsOf = (wanted: string): string[] =>
    conditions.flatMap(([name, pattern]) => (name === wanted ? pattern : []));
  if (patternsOf('log').includes(logPlaceholder)) return `replace ${logPlaceholder}`;
  const size = patternsOf('nodes').find((one) => !alternativesOf(one).some(isClusterSize));
  if (size !== undefined)
    return `"nodes: ${size}" is no cluster size; allowed: 3, or a list such as 3, 5`;
  const repeated = ['system', 'workload', 'nodes'].find(
    (name) => new Set(patternsOf(name).filter((one) => !/[*,]/.test(one))).size > 1,
  );
  return (
    repeated && `all conditions must hold; write "${repeated}: ${patternsOf(repeated).join(', ')}"`
  );
}

const isClusterSize = (pattern: string): boolean => /^[1-9*][\d*]*$/.test(pattern);

/**
 * Returns why the entry mutes nothing, worded to follow its signature in a sentence. Returns
 * undefined if it can match.
 */
export function whyUnmatchable(entry: KnownFailure): string | undefined {
  if (isAnonymousCrash(entry.signature) && !namesCause(entry))
    return 'mutes no crash that lacks a message and a place, because any bug could cause one; add a log:, disk: or fault: condition';
  const problem = signatureProblem(entry.signature) ?? conditionProblem(entry);
  return problem && `can never match: ${problem}`;
}
