/**
 * The modes of a simulated stepped or async node, with the names that output and the manual use.
 * A mode is two choices. The tables in `docs/concepts.md` say when each is made.
 */

/** What orders the inputs of the nodes. */
export const schedulerNames = {
  explorer: 'explorer',
  loop: 'step loop',
  precise: 'precise simulator',
} as const;

/** What runs their program. `isolated` and `shim` are also options of `stepLoop`. */
export const hostNames = {
  shared: 'one ordinary process',
  isolated: 'a process for each start of a node',
  shim: 'the simulated runtime',
} as const;

export interface Mode {
  readonly scheduler: keyof typeof schedulerNames;
  readonly host: keyof typeof hostNames;
}

/** The hosts to which a hunt falls back if one ordinary process would give wrong results. */
export type FallbackHost = Exclude<Mode['host'], 'shared'>;

interface Test {
  readonly episode?: unknown;
  readonly sim?: { readonly stepLoop?: Partial<Record<FallbackHost, boolean>> } | undefined;
}

/** With both options of `stepLoop`, the simulated runtime has a process for each start. */
export function modeOf({ episode, sim }: Test): Mode {
  if (sim?.stepLoop === undefined) return { scheduler: 'precise', host: 'shim' };
  const { isolated, shim } = sim.stepLoop;
  return {
    scheduler: episode === undefined ? 'loop' : 'explorer',
    host: shim ? 'shim' : isolated ? 'isolated' : 'shared',
  };
}
