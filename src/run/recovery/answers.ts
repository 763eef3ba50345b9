/**
 * Finds out whether a healthy cluster keeps losing requests. A lost request is indeterminate, so no
 * consistency checker objects to it, and the other probes retry it. Faults, load and elections lose
 * requests too, so the history only raises the suspicion, and a probe without them decides.
 */

import { isOnlyEventual } from '#checkers/consistency';
import { damage } from '#nemesis/index';
import type { Outcome } from '#packages/core/client/connection';
import type { Marker } from '#workloads/native';
import { type CalmRequests, calmRequestsIn, fewestLostRequests } from '../rules/answers.ts';
import { leaderships } from './calm.ts';
import { withRecoveryLimit } from './limit.ts';
import { probeWrite, serviceRequests } from './node-probes.ts';
import { isPartial, markerOf } from './read-back.ts';
import type { Recovery } from './recovery.ts';
import { type Probe, plainProbe, sender } from './retry.ts';
import { wasTargetOf } from './workload-probes.ts';

/** The probe ends after this many responses in a row: a multiple of the mean run, in bounds. */
const answersInRow = { perMean: 3, fewest: 30, most: 300 };

/** The probe ends after this many losses, if elections keep explaining them. */
const mostLosses = 3 * fewestLostRequests;

/** Only the last of the lost requests gets the whole recovery limit, and the others this share. */
const shareOfLimit = 1 / 8;

/** The values of `probeReadBack` are lower. */
const firstValue = 200;

/** Sends one request at a time to one node. */
class Requester {
  sent = 0;
  readonly #recovery: Recovery;
  readonly #sender: ReturnType<typeof sender>;
  readonly #requests: ReturnType<typeof serviceRequests>;
  readonly #marker: Marker<unknown> | undefined;

  constructor(recovery: Recovery, node: string, { declines }: CalmRequests) {
    const { marker } = recovery.plan.evidence.includes('read-back') ? markerOf(recovery) : {};
    const isExact = marker && !isPartial(marker);
    this.#recovery = recovery;
    this.#sender = sender(recovery.core, node);
    this.#requests = serviceRequests(recovery).filter(({ isRead }) => !declines(node, isRead));
    this.#marker =
      isExact && !isOnlyEventual(recovery.run.spec.consistencyModels) ? marker : undefined;
  }

  readonly close = (): void => this.#sender.close();

  /**
   * Sends the next request, and resolves with whether it was lost: it got no response in this time,
   * or an indeterminate one and had no effect. A slow node may give up on a write that still
   * commits.
   */
  async isNextLost(waitMs: number): Promise<boolean> {
    const { clock, signal } = this.#recovery.core;
    const { isRead, probes = [] } = this.#requests[this.sent % this.#requests.length] ?? {};
    const [marker, value] = [isRead ? undefined : this.#marker, firstValue + this.sent];
    const probe = marker ? plainProbe(marker.write(value)) : probes[0];
    const deadlineNs = clock.nowNs() + waitMs * 1e6;
    this.sent += 1;
    if (probe === undefined) return false;
    const outcome = await this.#send(probe, waitMs);
    if (outcome === undefined) return true;
    if (outcome.kind !== 'unknown' || marker === undefined) return false;
    for (const untilNs of [clock.nowNs(), deadlineNs]) {
      await clock.sleepUntil(Math.max(untilNs, clock.nowNs()), signal);
      const read = await this.#send(plainProbe(marker.readOf?.(value) ?? marker.read), waitMs);
      if (read === undefined) return true;
      if (read.kind !== 'ok' || marker.shows(read.result, value)) return false;
    }
    return true;
  }

  /** Resolves with the response, or with undefined if there was none in this time. */
  async #send(probe: Probe, waitMs: number): Promise<Outcome | undefined> {
    const { clock } = this.#recovery.core;
    let sentNs = 0;
    let response: Outcome | undefined;
    const watched: Probe = {
      request: probe.request,
      reach: 'refused',
      onSend() {
        probe.onSend?.();
        sentNs = clock.nowNs();
      },
      errorOf(outcome) {
        // A real timer may fire a little early.
        const isSilent = outcome.kind !== 'ok' && clock.nowNs() - sentNs > 0.9 * waitMs * 1e6;
        response = isSilent ? undefined : outcome;
        return response?.kind === 'fail' ? response.error : undefined;
      },
    };
    await this.#sender.attempt(watched, () => waitMs);
    return response;
  }
}

/** A request may wait for a member that is down, or whose files are corrupt. */
const isHealthy = (recovery: Recovery): boolean =>
  recovery.run.stage.system.world.nodes.every(
    (node) => recovery.running.includes(node) && !wasTargetOf(recovery, damage.kind, node),
  );

const leadersText = async (recovery: Recovery): Promise<string> =>
  (await leaderships(recovery)).map(({ label }) => label).join();

/** Counts the requests that are lost under one leadership. Resolves with whether to go on. */
async function countLosses(
  recovery: Recovery,
  node: string,
  requester: Requester,
  { sent, unanswered }: CalmRequests,
): Promise<boolean> {
  const { clock, signal } = recovery.core;
  const { opTimeoutMs, recoveryTimeoutMs: limitMs } = recovery.patience;
  const { perMean, fewest, most } = answersInRow;
  const enough = Math.min(most, Math.max(fewest, (perMean * sent) / unanswered.length));
  const fromNs = clock.nowNs();
  let leaders = await leadersText(recovery);
  let [lost, losses, answers, lostNs] = [0, 0, 0, fromNs];
  while (answers < enough && clock.nowNs() - lostNs < limitMs * 1e6 && losses < mostLosses) {
    const waitMs = lost === fewestLostRequests - 1 ? limitMs : shareOfLimit * limitMs;
    const isLost = await requester.isNextLost(Math.max(opTimeoutMs, waitMs));
    if (signal.aborted) return false;
    answers = isLost ? 0 : answers + 1;
    if (!isLost) continue;
    const before = leaders;
    leaders = await leadersText(recovery);
    [lost, losses] = [leaders === before ? lost + 1 : 0, losses + 1];
    if (lost === fewestLostRequests) break;
    // One interruption of the service counts as one loss, however long it lasts.
    if (!(await probeWrite(recovery, 'healed', node))) return false;
    lostNs = clock.nowNs();
  }
  const time = { fromNs, untilNs: clock.nowNs() };
  recovery.record({ kind: 'answers', node, sent: requester.sent, lost, ...time });
  return lost < fewestLostRequests;
}

/**
 * Sends requests to the node that has left the most of them unanswered without a fault, if there is
 * one. Resolves with whether to go on.
 */
export async function probeAnswers(recovery: Recovery): Promise<boolean> {
  const { core, evidence } = recovery;
  const calm = calmRequestsIn(evidence);
  const suspects = calm.unanswered.filter((node) => core.nodes.includes(node));
  const byNode = [...Map.groupBy(suspects, (node) => node).values()];
  const [node] = byNode.sort((a, b) => b.length - a.length)[0] ?? [];
  if (node === undefined || !isHealthy(recovery)) return true;
  const requester = new Requester(recovery, node, calm);
  core.signal.addEventListener('abort', requester.close);
  try {
    return await countLosses(withRecoveryLimit(recovery), node, requester, calm);
  } finally {
    core.signal.removeEventListener('abort', requester.close);
    requester.close();
  }
}
