import { probeVoters } from '#src/run/recovery/replicas/voters';
import { buildSpec } from '#src/run/spec/build-spec';

/** The final phase of voters that stay at these indices (-1: none), with these promised ballots. */
export async function probedVoters(
  applied,
  promised,
  {
    isCaughtUp = (_node): boolean => false,
    probe = probeVoters,
    adapter = 'raft',
    onWait = (_indices): unknown => undefined,
    areLogged = false,
  } = {},
) {
  const nodes = Object.keys(applied);
  const spec = buildSpec({ system: adapter, world: 'sim', nodes: nodes.length }, 1);
  const indices = new Map(Object.entries<number>(applied).filter(([, index]) => index >= 0));
  const progressOf = (node) => ({ promised: promised[node], applied: indices.get(node) });
  const system = {
    world: { nodes },
    ...(!areLogged && { appliedIndices: () => indices }),
    isCaughtUp,
    loggedProgress: () => new Map(nodes.map((node) => [node, progressOf(node)])),
  };
  let nowNs = 0;
  const clock = {
    nowNs: () => nowNs,
    async sleepUntil(ns) {
      nowNs = ns;
      onWait(indices);
    },
  };
  const probes = [];
  await probe({
    core: { nodes, clock, signal: new AbortController().signal, learnMembers: async () => nodes },
    run: { spec, stage: { system } },
    patience: { recoveryTimeoutMs: 10_000 },
    electionTimeoutMs: 100,
    evidence: { history: [] },
    plan: { requests: [], limits: 'lenient', evidence: [] },
    own: { lastAcknowledged: () => undefined },
    record: (one) => probes.push(one),
  });
  return { spec, history: [], probes, candidacies: [] };
}
