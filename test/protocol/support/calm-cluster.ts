import { enterCommandScope } from '#packages/core/command-scope';
import { runFinalChecks } from '#src/run/recovery/final-checks';
import { evidenceIn } from '#src/run/rules/all';
import { calmLeaderStays, rotationIsDeclared } from '#src/run/rules/calm-leader';
import { finalClaims } from '#src/run/rules/claims';
import { buildSpec } from '#src/run/spec/build-spec';
import { addStepped } from '#src/systems/index';

const nodes = ['n1', 'n2', 'n3'];
const timeoutNs = 1e9;

/** `timeouts` have passed, and these nodes got a write each. Returns a node and its term. */
type Leader = (timeouts: number, writesAt: readonly string[]) => [string, number] | undefined;

/** Leadership passes to the next node after so many election timeouts. */
export const rotating =
  (tenure: number): Leader =>
  (timeouts) => {
    const term = 1 + Math.floor(timeouts / tenure);
    return [nodes[term % 3], term];
  };

/** Runs the final check `idle` on scripted nodes. With `logsOnly`, they have no statuses. */
export async function afterCalm(
  leaderAt: Leader,
  { adapter = {}, world = 'sim', logsOnly = false } = {},
) {
  using _ = enterCommandScope();
  addStepped({ name: 'calm', stepped: { command: 'x' }, ...adapter }, 'x.yaml', 'x.yaml');
  const spec = buildSpec({ system: 'calm', nodes: 3, world, finalChecks: ['idle'] }, 1);
  let nowNs = 0;
  const writesAt = [];
  const leaders = () =>
    [leaderAt(nowNs / timeoutNs, writesAt)].flatMap((one) =>
      one ? { node: one[0], role: 'leader', term: one[1] } : [],
    );
  const { signal } = new AbortController();
  const core = {
    nodes,
    signal,
    clock: { nowNs: () => nowNs, sleepUntil: async (ns) => (nowNs = ns) },
    statuses: async () => (logsOnly ? [] : leaders()),
    connect: (node) => ({
      call: async () => writesAt.push(node) && { kind: 'ok' },
      close: () => undefined,
    }),
  };
  const system = {
    world: { leaders: async () => leaders().map(({ node }) => node) },
    loggedProgress: () => new Map(leaders().map(({ node, term }) => [node, { led: `${term}` }])),
  };
  const evidence = evidenceIn({ spec, history: [], probes: [] });
  const goesOn = await runFinalChecks(
    Object({
      core,
      evidence,
      run: { spec, stage: { system }, control: { signal } },
      electionTimeoutMs: timeoutNs / 1e6,
      plan: { steps: [], requests: [{ f: 'write' }], limits: 'lenient' },
      own: { substitutesFor: () => [], lastAcknowledged: () => undefined },
      record: (one) => Object(evidence.probes).push(one),
    }),
  );
  const { observation } = finalClaims(evidence).find(({ name }) => name === 'idle');
  return {
    goesOn,
    violations: calmLeaderStays.check(evidence),
    doubts: rotationIsDeclared.check(evidence),
    observation,
  };
}
