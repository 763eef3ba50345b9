/**
 * The version of the network and disk model. A stored test keeps its own, so that it replays.
 *
 * 1. A power loss closes connections, and TCP has no timers. Writes of up to 64 KiB arrive whole.
 *    The bandwidth options do not apply to programs. Logging changes a native program's schedule,
 *    and so do the timestamps of its files.
 * 2. None of these restrictions.
 */
export const ioModels = [1, 2] as const;
export type IoModel = (typeof ioModels)[number];

export const currentIoModel: IoModel = 2;

export const ioModelOf = ({ ioModel = 1 }: { readonly ioModel?: IoModel | undefined }): IoModel =>
  ioModel;
