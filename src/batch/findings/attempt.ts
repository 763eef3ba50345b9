/** Runs a finding of the catalogue and its control, and decides whether it was reproduced. */

import { join } from 'node:path';
import { exitCodes, Interrupted } from '#packages/core/errors';
import { shortPath } from '#packages/core/short-path';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import type { Results } from '#reports/run/results';
import { runFiles } from '../../run/folder/run-files.ts';
import { type RunOptions, runTest } from '../../run/run-test.ts';
import { buildSpec, type TestRequest } from '../../run/spec/build-spec.ts';
import { diagnoseTest } from '../../run/validate/diagnosis.ts';
import type { KnownFinding } from './finding.ts';

export interface FindingRun {
  readonly role: 'test' | 'control';
  readonly seed: number;
  readonly seconds: number;
  readonly valid: Results['valid'];
  readonly exitCode: number;
  /** The anomalies that the checked model forbids, by name. */
  readonly anomalies: readonly string[];
  /** The explanation of the expected anomaly, if it occurred. */
  readonly witness?: string;
  readonly reasons: readonly string[];
  readonly systemVersion?: string;
  readonly report: string;
}

export interface FindingResult
  extends Pick<KnownFinding, 'name' | 'summary' | 'classification' | 'sources' | 'anomalies'> {
  readonly status: 'reproduced' | 'not reproduced' | 'control failed' | 'skipped';
  readonly runs: readonly FindingRun[];
  /** Of a skipped finding: what this machine lacks, and the commands that install it. */
  readonly missing?: { readonly details: readonly string[]; readonly fixes: readonly string[] };
}

export interface AttemptOptions extends RunOptions {
  /** Attempt i uses `seed + i`. */
  readonly seed: number;
  /**
   * Runs the test and the control exactly this often. If omitted, the test is repeated until the
   * anomaly occurs, and the control runs once.
   */
  readonly attempts?: number | undefined;
  /** Added to the options of both runs, for example to name the server's binary. */
  readonly systemOptions?: Readonly<Record<string, unknown>> | undefined;
  /** The crash model's profile. Default: `ext4`. */
  readonly diskProfile?: DiskProfile | undefined;
  readonly onRun?: (run: FindingRun) => void;
}

/** The anomalies depend on timing, so one miss proves little. */
const attemptsMax = 3;

export function requestOf(
  { name, test, control, affects }: KnownFinding,
  role: FindingRun['role'],
  systemOptions: AttemptOptions['systemOptions'] = {},
): TestRequest {
  const changes = role === 'control' ? control.changes : {};
  const installed = role === 'control' && affects !== undefined ? { binary: '' } : {};
  return {
    ...test,
    ...changes,
    name: role === 'control' ? `${name}-control` : name,
    systemOptions: {
      ...test.systemOptions,
      ...changes.systemOptions,
      ...systemOptions,
      ...installed,
    },
  };
}

function anomaliesIn({ checkers, exitCode, evidence }: Results) {
  if (exitCode === exitCodes.notRecovered && evidence !== undefined) {
    return [{ name: 'unavailability', explanation: evidence.headline }];
  }
  return Object.values(checkers).flatMap(({ valid, anomalies = [] }) =>
    valid === false ? anomalies : [],
  );
}

/** What keeps the test or its control from running on this machine; undefined if nothing does. */
async function missingFor(finding: KnownFinding, { seed, systemOptions }: AttemptOptions) {
  for (const role of ['test', 'control'] as const) {
    const spec = buildSpec(requestOf(finding, role, systemOptions), seed);
    const { works, details, fixes, version = '' } = await diagnoseTest(spec);
    if (!works) return { details, fixes };
    const { affects, name } = finding;
    if (affects === undefined || affects.versions.test(version) === (role === 'test')) continue;
    return role === 'test'
      ? {
          details: [`${spec.system} ${version} does not have this bug`],
          fixes: [
            `install ${affects.example}, and run dissent reproduce ${name} --system-options '{"binary":"FILE"}'`,
          ],
        }
      : {
          details: [
            `the control runs the installed ${spec.system} ${version}, which has this bug too`,
          ],
          fixes: ['install a release with the fix'],
        };
  }
  return undefined;
}

async function runOnce(
  finding: KnownFinding,
  role: FindingRun['role'],
  seed: number,
  options: AttemptOptions,
): Promise<FindingRun> {
  const startMs = performance.now();
  const { systemOptions, diskProfile } = options;
  const spec = buildSpec(
    { ...requestOf(finding, role, systemOptions), ...(diskProfile && { diskProfile }) },
    seed,
  );
  const { folder, results } = await runTest(spec, { ...options, summary: false });
  if (options.signal?.aborted === true) throw new Interrupted(`${finding.name} was interrupted`);
  const found = anomaliesIn(results);
  const steps = (results.evidence?.steps ?? []).map(({ text }) => text).join('\n');
  const hasEvidence = finding.evidence?.test(steps) ?? true;
  const witness = found.find(
    ({ name }) => hasEvidence && finding.anomalies.includes(name),
  )?.explanation;
  const { valid, exitCode, reasons, systemVersion } = results;
  const run = {
    role,
    seed,
    seconds: Math.round((performance.now() - startMs) / 100) / 10,
    valid,
    exitCode,
    anomalies: [...new Set(found.map(({ name }) => name))],
    ...(witness === undefined ? {} : { witness }),
    reasons,
    ...(systemVersion === undefined ? {} : { systemVersion }),
    report: shortPath(join(folder, runFiles.report)),
  };
  options.onRun?.(run);
  return run;
}

/** Whether the run ended as the entry predicts. An inconclusive control is no evidence. */
export const isAsExpected = ({ role, witness, exitCode }: FindingRun): boolean =>
  role === 'test' ? witness !== undefined : exitCode === 0;

export function statusOf(runs: readonly FindingRun[]): FindingResult['status'] {
  const { test = [], control = [] } = Object.groupBy(runs, ({ role }) => role);
  if (control.length === 0 || !control.every(isAsExpected)) return 'control failed';
  return test.some(isAsExpected) ? 'reproduced' : 'not reproduced';
}

export async function attemptFinding(
  finding: KnownFinding,
  options: AttemptOptions,
): Promise<FindingResult> {
  const { name, summary, classification, sources, anomalies } = finding;
  const about = { name, summary, classification, sources, anomalies };
  const { attempts, seed } = options;
  const missing = await missingFor(finding, options);
  if (missing !== undefined) return { ...about, status: 'skipped', runs: [], missing };
  const runs: FindingRun[] = [];
  for (let i = 0; i < (attempts ?? attemptsMax); i++) {
    runs.push(await runOnce(finding, 'test', seed + i, options));
    if (attempts === undefined && runs.some(isAsExpected)) break;
  }
  for (let i = 0; i < (attempts ?? 1); i++) {
    runs.push(await runOnce(finding, 'control', seed + i, options));
  }
  return { ...about, status: statusOf(runs), runs };
}
