import { probeVoters } from '#src/run/recovery/voters';
import { buildSpec } from '#src/run/spec/build-spec';

/** The final phase of voters that stay at these indices, with these promised ballots. */
export async function probedVoters(applied, promised) {
  const nodes = Object.keys(applied);
  const spec = buildSpec({ system: 'raft', world: 'sim', nodes: nodes.length }, 1);
  const progress = new Map(nodes.map((node) => [node, { promised: promised[node] }]));
  const system = {
    world: { nodes },
    appliedIndices: () => new Map(Object.entries(applied)),
    loggedProgress: () => progress,
  };
  let nowNs = 0;
  const clock = {
    nowNs: () => nowNs,
    async sleepUntil(ns) {
      nowNs = ns;
    },
  };
  const probes = [];
  await probeVoters({
    core: { nodes, clock, signal: new AbortController().signal, learnMembers: async () => nodes },
    run: { spec, stage: { system } },
    patience: { recoveryTimeoutMs: 10_000 },
    electionTimeoutMs: 100,
    requests: [],
    own: { lastAcknowledged: () => undefined },
    record: (probe) => probes.push(probe),
  });
  return { spec, history: [], probes };
}
