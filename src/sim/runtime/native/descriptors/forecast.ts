/**
 * Tells a shim what calls on its descriptors would do, so that they need no round trip. Only the
 * forecasts that may have changed are sent.
 */

import { command, hint, limit, forecast as word } from '#packages/syscall-shim/protocol';
import type { Channel } from '../shim/channel.ts';
import { Epoll } from './epoll.ts';
import type { TaskIo } from './io.ts';

/** See `forecast` in the shim's protocol. */
export type Forecast = Record<Exclude<keyof typeof word, 'words'>, number>;

const forecast: Forecast = { hints: 0, flags: 0, room: 0, laterRoom: 0, epoll: -1 };

function send(channel: Channel, fd: number, io: TaskIo | undefined): void {
  const description = io?.table.find(fd);
  forecast.hints = description === undefined ? 0 : hint.isOpen;
  forecast.flags = description?.flags ?? 0;
  forecast.room = 0;
  forecast.laterRoom = limit.predictedBytes;
  forecast.epoll = -1;
  if (io !== undefined) description?.predict(forecast, fd, io);
  const at = channel.reserve(command.forecast, fd, 0, 0, 0, 4 * word.words) >> 2;
  const { halves } = channel.queued;
  halves[at + word.hints] = forecast.hints;
  halves[at + word.flags] = forecast.flags;
  halves[at + word.room] = forecast.room;
  halves[at + word.laterRoom] = forecast.laterRoom;
  halves[at + word.epoll] = forecast.epoll;
}

/**
 * A program usually reads a descriptor that `poll` or `epoll_wait` has just reported, so its input
 * goes with that result.
 */
function offerInput(channel: Channel, io: TaskIo): void {
  if (io.reported === undefined) return;
  const { fd, epollFd } = io.reported;
  const description = fd < limit.hints ? io.table.find(fd) : undefined;
  const bytes = description?.wholeInput();
  if (description === undefined || bytes === undefined) {
    io.reported = undefined;
    return;
  }
  const epoll = epollFd >= 0 ? io.table.find(epollFd) : undefined;
  const isDrained = epoll instanceof Epoll && epoll.isEmptyAfterReading(description);
  channel.queue(command.offer, fd, isDrained ? epollFd : -1, 0, 0, bytes);
}

/** The forecasts of one shim. */
export class Forecasts {
  readonly #channel: Channel;
  #io: TaskIo | undefined;
  #predictsWrites = false;
  /** No descriptor from here on has ever had one. */
  #end: number;

  /** The child of a fork starts with a copy of its parent's. */
  constructor(channel: Channel, parent?: Forecasts) {
    this.#channel = channel;
    this.#end = parent === undefined ? 0 : parent.#end;
  }

  /** Call it before each round trip. `io` is undefined while two processes share the shim. */
  update(io: TaskIo | undefined): void {
    const predictsWrites = io?.predictsWrites === true;
    if (io !== this.#io || predictsWrites !== this.#predictsWrites) {
      this.#io = io;
      this.#predictsWrites = predictsWrites;
      for (let fd = 0; fd < this.#end; fd += 1) send(this.#channel, fd, undefined);
      io?.table.invalidateAll();
    }
    if (io === undefined) return;
    offerInput(this.#channel, io);
    for (let fd = io.table.takeStale(); fd !== undefined; fd = io.table.takeStale()) {
      send(this.#channel, fd, io);
      if (fd >= this.#end) this.#end = fd + 1;
    }
  }
}
