/**
 * Findings: what speaks against a pass besides the checkers, such as a crash, a stall, a failed
 * injection or an interrupted run.
 */

import type { Valid } from '#checkers/index';
import { remarksIn } from '#packages/core/history/long';
import { contractViolationMark } from '#packages/core/log-marks';
import { coverageOf } from '#packages/core/metrics/coverage';
import type { Measured } from '#packages/core/metrics/measure';
import { type Stall, stallIn } from '../../system-kind/stall.ts';
import { phaseStartNs } from '../execute/phase-marks.ts';
import { isCrash } from '../rules/external-causes.ts';
import { areProbesCutShort } from '../rules/probes.ts';
import type { CheckOptions, FinishedRun } from './check.ts';
import { exceededAllowances } from './node-cpu.ts';
import { overBudgetIn } from './over-budget.ts';
import { ruleFindings } from './rule-findings.ts';
import { servedWhileDownRemark } from './served-while-down.ts';
import { unexplainedIn } from './unexplained-response.ts';

/**
 * A reason against a pass that comes from no checker, such as a crash, a stall or a missing fault.
 */
export interface Finding {
  readonly kind:
    | 'not-recovered'
    | 'standstill'
    | 'node-exit'
    | 'fault-missing'
    | 'fault-not-healed'
    | 'interrupted'
    | 'driver-error'
    | 'unexplained-response'
    | 'silent-nodes'
    | 'unsupported-call'
    | 'no-value'
    /** A healed cluster did not give the evidence that it was asked for. */
    | 'withheld'
    /** The test was too small to show anything. */
    | 'idle';
  readonly valid: Valid;
  readonly reason: string;
  /** The error of a failed injection, which is also the cause of its fault's missed claim. */
  readonly cause?: string;
  /** The violated liveness rule. */
  readonly rule?: Stall['rule'];
  /** The interval of the violation, if known. */
  readonly duringNs?: readonly [from: number, to: number];
  readonly only?: Stall['only'];
}

/**
 * Returns the reasons against a pass that come from no checker. Unordered, and empty for a run that
 * went as planned. Failed injections and empty cells are found only if `faults` is given.
 */
export function findings(
  recorded: FinishedRun,
  { faults: measured, allowsStalls }: Pick<CheckOptions, 'faults' | 'allowsStalls'> = {},
): readonly Finding[] {
  return [
    ...driverErrors(recorded),
    ...unexplainedResponse(recorded),
    ...interrupted(recorded),
    ...(measured
      ? [...failedInjections(recorded, measured), ...emptyCells(recorded, measured)]
      : []),
    ...unreachedNodes(recorded),
    ...exceededAllowances(recorded.history),
    ...notHealed(recorded),
    ...nodeExits(recorded),
    ...ruleFindings(recorded, allowsStalls),
    ...withoutValue(recorded),
  ];
}

function unexplainedResponse({ history }: FinishedRun): Finding[] {
  const reason = unexplainedIn(history);
  return reason === undefined ? [] : [{ kind: 'unexplained-response', valid: 'unknown', reason }];
}

const driverErrors = ({ history }: FinishedRun): Finding[] =>
  remarksIn(history)
    .filter(({ f }) => f === 'driver-error')
    .map(({ error = '' }) => ({ kind: 'driver-error', valid: 'unknown', reason: error }));

const unreachedNodes = ({ history }: FinishedRun): Finding[] =>
  remarksIn(history)
    .filter(({ f }) => f === servedWhileDownRemark)
    .map(({ error = '' }) => ({ kind: 'fault-missing', valid: 'unknown', reason: error }));

function interrupted({ history, spec, probes = [], warnings = [] }: FinishedRun): Finding[] {
  if (stallIn(history)?.rule === 'traffic-is-bounded') return [];
  const excess = overBudgetIn(history);
  if (excess !== undefined) return [{ kind: 'interrupted', valid: 'unknown', reason: excess }];
  if (phaseStartNs(history, 'end') !== undefined) {
    const reason = 'the run was interrupted before the healed cluster had been checked';
    return areProbesCutShort(probes) ? [{ kind: 'interrupted', valid: 'unknown', reason }] : [];
  }
  const endMs = (history.at(-1)?.time ?? 0) / 1e6;
  const torn = warnings.length === 0 ? '' : ` (${warnings.join('; ')})`;
  const reason = `the run was interrupted after ${(endMs / 1000).toFixed(1)} s of ${spec.time} s${torn}`;
  return [{ kind: 'interrupted', valid: 'unknown', reason }];
}

/** Even if another injection of the same kind has tested its claim. */
function failedInjections({ history }: FinishedRun, faults: Measured['faults']): Finding[] {
  if (phaseStartNs(history, 'end') === undefined) return [];
  return faults.flatMap(({ kind, target, outcome }) => {
    if (outcome.kind !== 'failed') return [];
    const reason = `the fault ${kind} on ${target} could not be injected: ${outcome.error}`;
    return { kind: 'fault-missing', valid: 'unknown', reason, cause: outcome.error };
  });
}

/** Cells of the coverage matrix that `require` names and the run did not fill. */
function emptyCells({ spec, history }: FinishedRun, faults: Measured['faults']): Finding[] {
  if (phaseStartNs(history, 'end') === undefined) return [];
  const { required } = coverageOf(faults, spec.nodes, spec.require ?? []);
  return required.flatMap(({ cell, count }) =>
    count > 0
      ? []
      : [
          {
            kind: 'fault-missing',
            valid: 'unknown',
            reason: `the required ${cell.replace(':', ' on ')} never took effect`,
          },
        ],
  );
}

/**
 * A fault that could not be healed, such as a killed node that did not restart in time. The system
 * or the host may be to blame. Unserved clients and crashes are findings of their own.
 */
const notHealed = ({ history }: FinishedRun): Finding[] =>
  remarksIn(history).flatMap((op) =>
    op.f.startsWith('heal-') && op.error !== undefined
      ? [
          {
            kind: 'fault-not-healed',
            valid: 'unknown',
            reason: `the fault ${op.f.slice('heal-'.length)} was not healed as planned: ${op.error}`,
          },
        ]
      : [],
  );

/** An unexpected exit is the system's failure, unless it had an external cause. */
const nodeExits = ({ history }: FinishedRun): Finding[] =>
  remarksIn(history)
    .filter((op) => op.f === 'node-exit')
    .map((op) => {
      const { node = '?', error = 'no reason known' } = op;
      const how = isCrash(op)
        ? 'ended by itself'
        : error.includes(contractViolationMark)
          ? 'could not be tested'
          : 'was terminated by something outside the test';
      const valid = isCrash(op) ? false : 'unknown';
      return { kind: 'node-exit', valid, reason: `node ${node} ${how}: ${error}` };
    });

/** A successful read without a value cannot contradict anything, so it must not support a pass. */
function withoutValue({ history }: FinishedRun): Finding[] {
  const count = history.filter(
    ({ type, f, value }) => type === 'ok' && f === 'read' && value === undefined,
  ).length;
  if (count === 0) return [];
  const reason = `${count} successful reads have no value, so they were not checked`;
  return [{ kind: 'no-value', valid: 'unknown', reason }];
}
