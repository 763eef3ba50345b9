/** The models to suggest after a refusal: those that accept a sample of the history. */

import { type History, type Operation, pairs, withFunctionsOf } from '#packages/core/history/index';
import { checkerFor, checkModels } from './models.ts';

const samplesPerFunction = 20;

/** Only a refusal matters, not the verdict. */
const timeLimitMs = 100;

/** A model that accepts even this ignores unknown functions, so its acceptance means nothing. */
const nonsense: History = (['invoke', 'ok'] as const).map((type, index) => ({
  index,
  time: index,
  type,
  process: 0,
  f: 'no such operation',
  value: null,
}));

/** They allow stale reads, so they are not suggested when a linearizable model fits. */
const weakRegisters = ['sequential', 'causal', 'eventual'];
const registers = ['register', 'cas-register', ...weakRegisters];

async function accepts(model: string, history: History): Promise<boolean> {
  try {
    await checkerFor({ model }).check({ history, timeLimitMs });
    return true;
  } catch {
    // No error here may hide why the history was refused.
    return false;
  }
}

/** A register accepts any value, but cannot explain a read of a list that was never written. */
function readsCollections(sample: History): boolean {
  const hasList = (...names: readonly string[]): boolean =>
    sample.some(({ f, value }) => names.includes(f) && Array.isArray(value));
  return hasList('read', 'get') && !hasList('write', 'put', 'set');
}

export async function fittingModels(history: History): Promise<readonly string[]> {
  const byFunction = Map.groupBy(pairs(history), ({ invoke }) => invoke.f);
  // By index: a long history creates its operations anew on every pass.
  const sampled = new Set<Operation['index'] | undefined>(
    [...byFunction.values()].flatMap((all) =>
      all
        .slice(0, samplesPerFunction)
        .flatMap(({ invoke, completion }) => [invoke.index, completion?.index]),
    ),
  );
  const sample = history.filter(({ index }) => sampled.has(index));
  const fitting: string[] = [];
  for (const model of checkModels.keys()) {
    const fits = await accepts(model, withFunctionsOf(model, sample));
    if (fits && !(await accepts(model, nonsense))) fitting.push(model);
  }
  if (readsCollections(sample)) return fitting.filter((model) => !registers.includes(model));
  const isLinearizable = fitting.includes('register') || fitting.includes('cas-register');
  // Queues accept `put` and `get` too, but rarely mean them.
  const misleading = isLinearizable ? [...weakRegisters, 'queue', 'total-queue'] : [];
  return fitting.filter((model) => !misleading.includes(model));
}
