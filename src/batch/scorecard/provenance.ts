/** What a scorecard has compared, and on which machine. */

import { spawnSync } from 'node:child_process';
import { availableParallelism, cpus, machine, type } from 'node:os';
import { basename, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { withoutUndefined } from '#packages/core/fields';
import { plural } from '#reports/kit/text';
import type { Column } from '#reports/scorecard/types';
import { programDigestOf } from '../../run/program-files/digest.ts';
import type { Subject } from './subject.ts';

/**
 * The commit of the repository that tracks this file, with a mark if it has uncommitted changes.
 */
function commitOf(file: string): string | undefined {
  const git = (...args: string[]): string | undefined => {
    const { status, stdout } = spawnSync('git', args, {
      cwd: dirname(file),
      encoding: 'utf8',
      timeout: 5000,
    });
    return status === 0 ? stdout.trim() : undefined;
  };
  // An installed package may lie within an unrelated repository.
  if (git('check-ignore', basename(file)) !== undefined) return undefined;
  return git('describe', '--always', '--dirty= with changes', '--exclude=*', '--abbrev=10');
}

export function columnOf(
  { name, spec, kind, electionTimeoutMs }: Subject,
  version?: string,
): Column {
  const ownFile = fileURLToPath(import.meta.resolve('dissent/package.json'));
  const file = kind.file ?? (kind.algorithm === undefined ? undefined : ownFile);
  return {
    system: name,
    nodes: spec.nodes,
    electionTimeoutMs,
    settings: kind.controls(spec.systemOptions),
    ...withoutUndefined({
      version,
      commit: file && commitOf(file),
      programDigest: programDigestOf(spec),
    }),
  };
}

export const machineText = (): string =>
  `${type()} ${machine()}, ${plural(availableParallelism(), 'core')} of ${cpus()[0]?.model.trim() ?? 'an unknown CPU'}`;
