/**
 * Runs the episodes of a search over the pipes of a program. If its glue can hold several clusters,
 * several episodes advance in each round trip.
 */

import { type Effect, effectsIn, type Input, inputText } from '../contract.ts';
import { ContractError } from '../contract-error.ts';
import { QuickEpisode, type Result, type Shared, type Task } from './quick-episode.ts';
import { ProcessLost, type Session } from './session.ts';

/** Cluster 0 is that of tests, and of glue that knows no clusters. */
export const lineOf = (inputs: readonly Input[], cluster?: number): string =>
  `[${inputs.map((input) => inputText(input, cluster)).join()}]`;

/** Only an episode among others gets the effect `clusters`, so its adversary must not see it. */
const isOfEpisode = ({ type }: { readonly type: string }): boolean => type !== 'clusters';

interface Lane {
  readonly cluster: number | undefined;
  task: number;
  episode: QuickEpisode;
}

/**
 * Runs `width` episodes at a time. If the program crashes or breaks the contract, the results end
 * with those that were running, all of which are then suspects. So are all that were running when
 * it printed a fatal line or reported a false assertion.
 */
export async function runInLanes(
  session: Session,
  shared: Shared,
  tasks: readonly Task[],
  width: number,
): Promise<Result[]> {
  const nodes = [...shared.setup.nodes, ...shared.setup.spares];
  const hasClients = shared.setup.clientNetwork !== undefined;
  const results: Result[] = [];
  let started = Math.min(width, tasks.length);
  let lanes = tasks.slice(0, width).map(
    (task, i): Lane => ({
      cluster: width > 1 ? i + 1 : undefined,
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
          effectsIn(responses[i] ?? '', nodes, hasClients).filter(isOfEpisode) as Effect[],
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
