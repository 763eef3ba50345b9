/** Reads the campaigns, elections and promises of a stall from the traces of a run folder. */

import type { LogEvent } from '#checkers/invariants/log-event';
import { merged, openTraces } from '#checkers/invariants/trace-files';
import type { LivenessEvidence } from '#reports/run/results';
import type { BallotUse } from '#reports/verdict/elections/rising-ballots';
import { campaignTermIn } from '../../adapter/stepped/events.ts';
import type { Protocol } from '../../system-kind/protocol.ts';
import { systems } from '../../systems/index.ts';
import type { Recorded } from '../folder/recorded.ts';
import { loggedState } from './logged.ts';

type Use = Omit<BallotUse, 'timeMs' | 'isSent'>;

function useIn(event: LogEvent, protocol: Protocol | undefined): Use | undefined {
  const { ev, node, ballot, index, group, message } = event;
  const instance = group === undefined ? '' : ` of group ${group}`;
  if (!protocol && ev === 'promised' && ballot !== undefined) {
    const slot = index === undefined ? '' : ` of slot ${index}`;
    return { ballot, era: 'ballot', owner: message?.to, isWon: false, instance: slot + instance };
  }
  const state = protocol ? protocol.stateOf(event) : loggedState(event, false);
  const isWon = state?.role === 'leader';
  if (!isWon && state?.role !== 'candidate' && ev !== 'becomeCandidate') return undefined;
  const term = state?.term ?? (protocol ? undefined : (ballot ?? campaignTermIn(event)));
  const era = protocol?.era ?? (event.isPaxos ? 'ballot' : 'term');
  return term ? { ballot: term, era, owner: node, isWon, instance } : undefined;
}

export function readBallots(
  { folder, spec, circumstances }: Recorded,
  { fromMs, toMs }: Pick<LivenessEvidence, 'fromMs' | 'toMs'>,
): BallotUse[] {
  const protocol = systems.get(spec.system)?.protocol;
  const traces = openTraces(folder);
  const uses: BallotUse[] = [];
  try {
    for (const event of merged(traces)) {
      const timeMs = (event.timeNs - circumstances.originNs) / 1e6;
      if (timeMs > toMs) break;
      const use = timeMs >= fromMs && useIn(event, protocol);
      if (use) uses.push({ ...use, timeMs, isSent: 'message' in event });
    }
  } finally {
    for (const trace of traces) trace.close();
  }
  return uses;
}
