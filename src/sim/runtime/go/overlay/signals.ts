/**
 * Delivers SIGTERM to `os/signal`. These are statements for existing functions of the runtime: a
 * new function would renumber the others, and with them the stall sites of stored repros.
 */

/** The values of `simState.sigtermAction`, by the `signal_` function that sets each. */
export const sigtermActions = { disable: 0, enable: 1, ignore: 2 } as const;

export const setAction = (action: number): string =>
  `if s == 15 { simState.sigtermAction = ${action} }`;

/** The timer keeps a program that waits for a signal from counting as deadlocked. */
export const awaitSigterm: string = [
  'for simState.sigtermPending == 0 { simReceiver.set(getg()); timeSleep(3600e9); simReceiver = 0 }',
  'simState.sigtermPending = 0',
  'sig.state.Store(sigIdle)',
  'return 15',
].join('; ');

/** Ends that sleep early. */
export const wakeReceiver: string =
  'if gp := simReceiver.ptr(); simState.sigtermPending != 0 && gp != nil && ' +
  'readgstatus(gp) == _Gwaiting && gp.waitreason == waitReasonSleep { gp.timer.reset(1, 0) }';
