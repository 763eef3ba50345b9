/** Records a simulated repro for the playground, which steps through it. */

import type { PlaygroundData } from 'dissent-study/playground/data';
import { Recorder } from 'dissent-study/playground/recording';
import type { FaultRecord } from '#nemesis/schedule/player';
import { BadInput } from '#packages/core/errors';
import { faultWords } from '#reports/trace/fault-words';
import type { SimCluster } from '../../../builtin/sim/index.ts';
import { isSameFailure } from '../../../run/analyze/verdict.ts';
import { allNodes } from '../../../run/spec/spares.ts';
import { algorithmOf } from '../../../systems/index.ts';
import type { Repro } from '../repro/repro.ts';
import { runSimulated } from '../run-simulated.ts';

/**
 * Simulates a repro, and records it for the playground. Rejects with BadInput for a system that is
 * not a built-in algorithm.
 */
export async function recordRepro({ spec, failure }: Repro): Promise<PlaygroundData> {
  const algorithm = algorithmOf(spec.system);
  if (algorithm === undefined) throw new BadInput(`${spec.system} is not a built-in algorithm`);
  let cluster: SimCluster | undefined;
  const recorder = new Recorder(algorithm.name, allNodes(spec), (node) =>
    cluster?.node(node).status(),
  );
  const { faults, endNs, verdict } = await runSimulated(spec, {
    onCluster: (created) => {
      cluster = created;
    },
    observe: (event) => recorder.observe(event),
    witness: (event) => recorder.witness(event),
  });
  const endMs = endNs / 1e6;
  for (const fault of faults) recordFault(fault, recorder);
  // The run may pass now, if the algorithm was fixed after the repro was saved.
  const title = isSameFailure(verdict, failure)
    ? failure.explanation
    : `This run no longer fails. It was kept for: ${failure.explanation}`;
  recorder.tell('fault', endMs, title);
  const { era, nodes, messages, states } = recorder;
  const moments = recorder.moments.toSorted((a, b) => a.ms - b.ms);
  return {
    title,
    recording: { algorithm: algorithm.name, ...(era && { era }), nodes, messages, moments, states },
    endMs,
    atMs: endMs,
    cuts: faults.flatMap(cutsOf),
  };
}

function recordFault(fault: FaultRecord, to: Recorder): void {
  if (fault.outcome.kind === 'installed') to.tell('fault', fault.startNs / 1e6, faultWords(fault));
}

/** Returns the links that a partition cut, in either direction. */
function cutsOf({ detail, startNs, endNs }: FaultRecord): PlaygroundData['cuts'] {
  const { cut } = (detail ?? {}) as { readonly cut?: unknown };
  if (!Array.isArray(cut)) return [];
  const links = new Set(cut.map((link) => String(link).split('->').toSorted().join('')));
  return [...links].map((link) => ({ link, fromMs: startNs / 1e6, toMs: endNs / 1e6 }));
}
