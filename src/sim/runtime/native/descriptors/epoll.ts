/**
 * epoll. As in Linux, a change puts an interest on a ready list, and its events are evaluated when
 * they are collected.
 */

import { abi } from '../arch/abi.ts';
import { type Call, type CallTable, hint, type TaskView } from '../call.ts';
import { errno, fail, requireKnownFlags } from '../errors.ts';
import { anonymousInode, Description, type Watcher } from './description.ts';
import { O, POLL } from './flags.ts';
import type { Forecast } from './forecast.ts';
import { joined, noBytes, output, timeoutAt, timeoutOfMs } from './structs.ts';
import { install } from './table.ts';

const EPOLL = { ONESHOT: 1 << 30, ET: 1 << 31 };
const CTL = { ADD: 1, DEL: 2, MOD: 3 };

class Interest implements Watcher {
  readonly epoll: Epoll;
  readonly target: Description;
  readonly fd: number;
  /** 0 while a one-shot interest is disabled. */
  wanted = 0;
  /** The program's `epoll_event`. */
  event = noBytes;

  constructor(epoll: Epoll, target: Description, fd: number) {
    this.epoll = epoll;
    this.target = target;
    this.fd = fd;
    epoll.interests.add(this);
    target.watchers.add(this);
  }

  set(event: Buffer): void {
    this.event = event;
    this.wanted = event.readInt32LE() | POLL.ERR | POLL.HUP;
    this.onChange(this.target.readiness === 'polled' ? ~0 : this.target.events());
  }

  /** Leaves the ready list if there are none. */
  dueEvents(caller?: TaskView): number {
    const events = this.target.events(caller) & this.wanted;
    if (events === 0 && this.target.readiness !== 'polled') this.epoll.ready.delete(this);
    return events;
  }

  onChange(events: number): void {
    if (!(events & this.wanted)) return;
    this.epoll.ready.add(this);
    this.epoll.notify(POLL.IN);
  }

  onClose(): void {
    this.epoll.interests.delete(this);
    this.epoll.ready.delete(this);
    this.target.watchers.delete(this);
    this.target.invalidate();
    this.epoll.invalidate();
  }
}

let lastId = 0;

export class Epoll extends Description {
  readonly id: number = ++lastId;
  readonly interests = new Set<Interest>();
  readonly ready = new Set<Interest>();

  override events(caller?: TaskView): number {
    for (const interest of this.ready) if (interest.dueEvents(caller) !== 0) return POLL.IN;
    return 0;
  }

  override predict(forecast: Forecast): void {
    forecast.hints |= hint.isEpoll | (this.ready.size === 0 ? hint.noEvents : 0);
    if (this.watchers.size === 0) forecast.epoll = this.id;
  }

  isEmptyAfterReading(read: Description): boolean {
    for (const { target, wanted } of this.ready)
      if (target !== read || wanted & POLL.OUT) return false;
    return true;
  }

  find(target: Description, fd: number): Interest | undefined {
    for (const one of target.watchers) {
      if (one instanceof Interest && one.epoll === this && one.fd === fd) return one;
    }
    return undefined;
  }

  contains(other: Epoll): boolean {
    return this.interests
      .values()
      .some(
        ({ target }) => target === other || (target instanceof Epoll && target.contains(other)),
      );
  }

  /** Level-triggered interests go to the back of the list, so that none starves. */
  collect(most: number, { task, io }: Call, epollFd: number): Buffer[] {
    this.invalidate();
    const found: Buffer[] = [];
    const again: Interest[] = [];
    for (const interest of this.ready) {
      const events = interest.dueEvents(task);
      if (events === 0) continue;
      if (events & POLL.IN) io.reported = { fd: interest.fd, epollFd };
      this.ready.delete(interest);
      if (interest.wanted & EPOLL.ONESHOT) interest.wanted = 0;
      else if (!(interest.wanted & EPOLL.ET) || interest.target.readiness === 'polled')
        again.push(interest);
      interest.event.writeInt32LE(events);
      if (found.push(interest.event) === most) break;
    }
    for (const interest of again) this.ready.add(interest);
    return found;
  }

  protected override close(): void {
    for (const interest of this.interests) interest.onClose();
  }
}

function epollOf(call: Call, fd: number): Epoll {
  const description = call.io.table.get(fd);
  return description instanceof Epoll ? description : fail('EINVAL');
}

function create(call: Call, flags: number): number {
  requireKnownFlags(flags, O.CLOEXEC);
  return install(call, new Epoll(anonymousInode('eventpoll'), O.RDWR), flags);
}

function control(call: Call, epollFd: number, operation: number, fd: number, at: number): number {
  const target = call.io.table.get(fd);
  if (target.readiness === 'none') return errno.EPERM;
  const epoll = epollOf(call, epollFd);
  if (target === epoll) return errno.EINVAL;
  const interest = epoll.find(target, fd | 0);
  switch (operation | 0) {
    case CTL.ADD: {
      if (interest !== undefined) return errno.EEXIST;
      if (target instanceof Epoll && target.contains(epoll)) return errno.ELOOP;
      const event = call.memory.read(at, abi.epollEventBytes);
      new Interest(epoll, target, fd | 0).set(event);
      call.io.stdin.noteInterest(target);
      return 0;
    }
    case CTL.MOD:
      interest?.set(call.memory.read(at, abi.epollEventBytes));
      break;
    case CTL.DEL:
      interest?.onClose();
      break;
    default:
      return errno.EINVAL;
  }
  return interest === undefined ? errno.ENOENT : 0;
}

function wait(
  call: Call,
  fd: number,
  out: number,
  most: number,
  timeoutNs: number,
): number | undefined {
  const epoll = epollOf(call, fd);
  if ((most | 0) <= 0) return errno.EINVAL;
  const attempt = (hasTimedOut: boolean): number | undefined => {
    const events = epoll.ready.size > 0 ? epoll.collect(most | 0, call, fd | 0) : undefined;
    if (events?.length) return output(call, out, joined(events), events.length);
    return hasTimedOut ? 0 : undefined;
  };
  const { timerSlackNs } = call.task;
  const slackNs = timeoutNs > timerSlackNs ? timerSlackNs : 0;
  return call.wait(attempt, { timeoutNs, slackNs, onSignal: 'fail' });
}

/** The shim applies signal masks. */
export const epollCalls: CallTable = {
  epoll_create: (call, size) => ((size | 0) > 0 ? create(call, 0) : errno.EINVAL),
  epoll_create1: create,
  epoll_ctl: control,
  epoll_wait: (call, fd, out, most, ms) => wait(call, fd, out, most, timeoutOfMs(ms)),
  epoll_pwait: (call, fd, out, most, ms) => wait(call, fd, out, most, timeoutOfMs(ms)),
  epoll_pwait2: (call, fd, out, most, at) => wait(call, fd, out, most, timeoutAt(call, at)),
};
