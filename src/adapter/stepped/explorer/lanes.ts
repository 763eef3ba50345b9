/**
 * Runs the episodes of a search over the pipes of a program. If the program can hold several
 * clusters at once, several episodes advance in each round trip. A lane is one of those clusters,
 * in which episodes run one after another. An episode that seems to fail is called a suspect.
 */

import { type Effect, effectsIn, type Input, inputText } from '../contract.ts';
import { ContractError } from '../contract-error.ts';
import { QuickEpisode, type Result, type Shared, type Task } from './quick-episode.ts';
import { ProcessLost, type Session } from './session.ts';

/**
 * Encodes the inputs of a step as one line. Cluster 0 is the one that tests use, and the only one
 * of a glue that does not support clusters.
 */
export const lineOf = (inputs: readonly Input[], cluster?: number): string =>
  `[${inputs.map((input) => inputText(input, cluster)).join()}]`;

/**
 * Filters out the effect `clusters`. An episode gets that effect only when it runs beside others,
 * so it would make the adversary behave differently than in a run alone.
 */
const isNotClustersEffect = ({ type }: { readonly type: string }): boolean => type !== 'clusters';

interface Lane {
  readonly cluster: number | undefined;
  task: number;
  episode: QuickEpisode;
}

/**
 * Runs the tasks, `laneCount` episodes at a time. If the program crashes or breaks the contract, no
 * further task starts, and every running episode becomes a suspect. A fatal line or a false
 * assertion also makes every running episode a suspect, because its lane is unknown.
 */
export async function runInLanes(
  session: Session,
  shared: Shared,
  tasks: readonly Task[],
  laneCount: number,
): Promise<Result[]> {
  const nodes = [...shared.setup.nodes, ...shared.setup.spares];
  const hasClients = shared.setup.clientNetwork !== undefined;
  const results: Result[] = [];
  let started = Math.min(laneCount, tasks.length);
  let lanes = tasks.slice(0, laneCount).map(
    (task, i): Lane => ({
      cluster: laneCount > 1 ? i + 1 : undefined,
      task: i,
      episode: new QuickEpisode(shared, task),
    }),
  );
  const nextInputs = (lane: Lane): readonly Input[] | undefined => {
    const inputs = lane.episode.nextInputs();
    if (inputs) return inputs;
    results[lane.task] = lane.episode.result();
    const task = tasks[started];
    if (task === undefined) return undefined;
    [lane.task, lane.episode] = [started++, new QuickEpisode(shared, task)];
    return nextInputs(lane);
  };
  session.onPrint = (text) => {
    for (const { episode } of lanes) episode.printed(text);
  };
  session.onAssertion = (assertion) => {
    for (const { episode } of lanes) episode.asserted(assertion);
  };
  session.renew();
  for (;;) {
    const next = lanes.map(nextInputs);
    const due = next.filter((inputs) => inputs !== undefined);
    lanes = lanes.filter((_, i) => next[i] !== undefined);
    if (lanes.length === 0) return results;
    const lines = due.map((inputs, i) => lineOf(inputs, lanes[i]?.cluster));
    session.counts.sent(due);
    try {
      const responses = await session.exchange(lines);
      session.counts.responded();
      for (const [i, { episode }] of lanes.entries())
        episode.take(
          effectsIn(responses[i] ?? '', nodes, hasClients).filter(isNotClustersEffect) as Effect[],
        );
    } catch (error) {
      if (!(error instanceof ProcessLost || error instanceof ContractError)) throw error;
      session.discard();
      for (const { task, episode } of lanes) {
        episode.fail();
        results[task] = episode.result();
      }
      return results;
    }
  }
}
