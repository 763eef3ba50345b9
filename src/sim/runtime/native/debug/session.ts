/**
 * Runs one node's server under gdb's control, across its restarts. For `reverse-continue`, new runs
 * scan for breakpoint hits from ever earlier checkpoints, and a further run stops at the last hit.
 */

import type { Guest } from '../guest.ts';
import { signals } from '../processes/signals.ts';
import { type ConnectionState, GdbConnection } from './gdb-connection.ts';
import { GdbStub, type Resumption, type StopReport } from './gdb-stub.ts';
import { mappingsOf } from './memory.ts';
import { describeMoment, isOriginal, type Moment, type MomentObserver, nodeOf } from './moments.ts';
import { panicEntriesOf } from './panics.ts';
import { afterStop, atMoment, type Position, Route, stopAt } from './position.ts';
import type { Stop } from './stops.ts';

export interface GdbTarget {
  readonly node: string;
  readonly path: string;
  /** The session begins at the server's first moment that is before neither of these. */
  readonly start: Pick<Moment, 'index' | 'timeNs'>;
  readonly lastMoment: number;
  /** Time 0 of the report on the simulation's timeline. */
  readonly originNs: number;
  /** Replaces `start` in a later run of the session. */
  readonly rewound?: Rewound;
}

/** The hits before a position, which save a run for each further `reverse-continue`. */
interface Scanned {
  readonly breakpoints: ReadonlySet<number>;
  readonly hits: Position[];
  /** Undefined if the scan began at the start of the run. */
  readonly from: Position | undefined;
}

/** The state of a session, for its next run. That may be in another process. */
interface Rewound {
  readonly kind: 'scan' | 'seek';
  readonly goal: Position;
  readonly earlier: Scanned | undefined;
  readonly breakpoints: ReadonlySet<number>;
  readonly connection: ConnectionState;
}

/** Aborts a run. The session continues in a run with this target. */
export class Rewind extends Error {
  readonly target: GdbTarget;

  constructor(target: GdbTarget) {
    super('gdb has asked to go back');
    this.target = target;
  }
}

type Mode =
  | { readonly kind: 'start' }
  | { readonly kind: 'scan'; readonly route: Route; readonly hits: Position[] }
  | { readonly kind: 'seek'; readonly route: Route }
  | Extract<Resumption, { kind: 'forward' | 'detach' }>;

const trap: StopReport = { signal: signals.SIGTRAP };
const hit: StopReport = { ...trap, reason: 'swbreak:' };
const beginning: StopReport = { ...trap, reason: 'replaylog:begin' };
const end: StopReport = { ...trap, reason: 'replaylog:end' };

/** gdb has breakpoints of its own there, to learn of new libraries. */
const isInLinker = ({ space }: Guest, pc: number): boolean =>
  /\/ld-[^/]*$/.test(space.regionAt(pc)?.file?.path ?? '');

/** An address in a library that is not loaded yet gets its breakpoint at a later call. */
function setBreakpoints(guest: Guest, addresses: Iterable<number>): void {
  const { stops, space } = guest;
  const wanted = new Set([...addresses, ...panicEntriesOf(guest)]);
  for (const at of stops.breakpoints.keys()) if (!wanted.has(at)) stops.remove(at);
  const added = [...wanted].filter((at) => !stops.breakpoints.has(at) && !space.isFree(at, 1));
  if (added.length === 0) return;
  const code = mappingsOf(guest).filter(({ permissions }) => permissions.endsWith('xp'));
  stops.insert(added.filter((at) => code.some((one) => one.start <= at && at < one.end)));
}

export class GdbSession implements MomentObserver {
  readonly #target: GdbTarget;
  readonly #connection: GdbConnection;
  readonly #stub: GdbStub;
  readonly #takeInterrupt: () => boolean;
  #mode: Mode = { kind: 'start' };
  #position = atMoment(0, 0);
  #timeNs = 0;
  #guest: Guest | undefined;
  #isEnding = false;
  #isRewinding = false;
  #earlier: Scanned | undefined;
  readonly #checkpointNs: number | undefined;
  #firstMoment: number | undefined;

  /**
   * `takeInterrupt` tells whether the user has pressed Ctrl-C since its last call. `checkpointNs`:
   * where the run begins, unless at its start.
   */
  constructor(target: GdbTarget, fd: number, takeInterrupt: () => boolean, checkpointNs?: number) {
    const { rewound } = target;
    this.#target = target;
    this.#connection = new GdbConnection(fd, rewound?.connection);
    this.#stub = new GdbStub(this.#connection, rewound?.breakpoints);
    this.#takeInterrupt = takeInterrupt;
    this.#checkpointNs = checkpointNs;
    this.#earlier = rewound?.earlier;
    if (rewound) this.#mode = { kind: rewound.kind, route: new Route(rewound.goal), hits: [] };
  }

  onMoment(guest: Guest, moment: Moment): void {
    const { node, path, start } = this.#target;
    if (this.#isRewinding || this.#mode.kind === 'detach' || nodeOf(guest) !== node) return;
    if (guest.program?.file.path !== path || !isOriginal(guest)) return;
    const isNew = guest !== this.#guest;
    this.#guest = guest;
    this.#firstMoment ??= moment.index;
    this.#position = atMoment(moment.index, moment.timeNs);
    this.#isEnding = moment.kind === 'exit' || moment.kind === 'kill';
    this.#timeNs = moment.timeNs;
    if (this.#mode.kind === 'start') {
      if (moment.index < start.index || moment.timeNs < start.timeNs) return;
      // The server has been idle since then.
      this.#timeNs = start.timeNs;
      return this.#proceed(guest, trap);
    }
    if (this.#mode.kind !== 'forward') return this.#proceed(guest, this.#retrace(guest));
    if (isNew) this.#print(`${node} restarts`);
    this.#proceed(guest, this.#reportOf(guest, moment, this.#mode.steppedTid));
  }

  onStop(guest: Guest, stop: Stop): void {
    // The child of a fork inherits the breakpoints.
    if (guest !== this.#guest || this.#isRewinding) return setBreakpoints(guest, []);
    this.#position = afterStop(this.#position, stop);
    this.#timeNs = guest.tree.process.simulation.timeline.nowNs();
    const mode = this.#mode;
    if (mode.kind !== 'forward') this.#proceed(guest, this.#retrace(guest));
    else if (stop.tid === mode.steppedTid) this.#proceed(guest, trap);
    else if (!mode.isExclusive && this.#stub.breakpoints.has(stop.pc)) this.#proceed(guest, hit);
  }

  get #time(): string {
    return `${(this.#timeNs - this.#target.originNs) / 1e6} ms`;
  }

  #print(event: string): void {
    this.#connection.print(`[${this.#time}: ${event}]`);
  }

  /** Undefined if a forward run passes this moment. */
  #reportOf(guest: Guest, moment: Moment, steppedTid: number): StopReport | undefined {
    const { node, lastMoment } = this.#target;
    const isLast = moment.kind === 'kill' && moment.index === lastMoment;
    if (isLast) this.#print(`${node} does not run again`);
    else if (moment.kind !== 'run') this.#print(`${node} ${describeMoment(moment)}`);
    const stepped = guest.threads.has(steppedTid) && { tid: steppedTid };
    if (isLast) return { ...end, ...stepped };
    if (moment.kind === 'panic' || moment.kind === 'exit') return { signal: moment.signal };
    const isStepLost = steppedTid !== 0 && (moment.kind === 'kill' || !stepped);
    if (isStepLost) return { signal: 0, ...stepped };
    return this.#takeInterrupt() ? { signal: signals.SIGINT, ...stepped } : undefined;
  }

  /** Follows a run back to an earlier position. Returns a report when it is there. */
  #retrace(guest: Guest): StopReport | undefined {
    const [mode, position] = [this.#mode, this.#position];
    if (mode.kind !== 'scan' && mode.kind !== 'seek') return undefined;
    if (this.#takeInterrupt()) {
      this.#earlier = undefined;
      return { signal: signals.SIGINT };
    }
    const hasArrived = mode.route.arrives(position);
    if (mode.kind === 'seek') return hasArrived ? (stopAt(position) ? hit : beginning) : undefined;
    const { breakpoints } = this.#stub;
    const pc = stopAt(position)?.pc;
    if (hasArrived) {
      const ns = this.#checkpointNs;
      const from = ns === undefined ? undefined : atMoment(this.#firstMoment ?? 0, ns);
      this.#earlier = { breakpoints: new Set(breakpoints), hits: mode.hits, from };
      this.#rewind(guest);
    } else if (pc !== undefined && breakpoints.has(pc) && !isInLinker(guest, pc)) {
      mode.hits.push(position);
    }
    return undefined;
  }

  #nextRun(): Pick<Rewound, 'kind' | 'goal'> {
    const earlier = this.#earlier;
    if (earlier?.breakpoints.symmetricDifference(this.#stub.breakpoints).size !== 0)
      return { kind: 'scan', goal: this.#position };
    const last = earlier.hits.pop();
    if (last === undefined && earlier.from) return { kind: 'scan', goal: earlier.from };
    return { kind: 'seek', goal: last ?? atMoment(0, 0) };
  }

  #rewind(guest: Guest): void {
    const rewound = {
      ...this.#nextRun(),
      earlier: this.#earlier,
      breakpoints: this.#stub.breakpoints,
      connection: this.#connection.state,
    };
    this.#isRewinding = true;
    const { simulation } = guest.tree.process;
    simulation.freeze();
    simulation.abort(new Rewind({ ...this.#target, rewound }));
  }

  /** Serves gdb if there is a report, and then prepares the guest to run. */
  #proceed(guest: Guest, first: StopReport | undefined): void {
    for (let report = first; report !== undefined;) {
      report = this.#resume(guest, this.#stub.serve(guest, report, this.#time), report);
    }
    const mode: Mode = this.#isRewinding ? { kind: 'detach' } : this.#mode;
    const hasBreakpoints = mode.kind === 'forward' || mode.kind === 'scan';
    const wanted = new Set(hasBreakpoints ? this.#stub.breakpoints : []);
    const waypoint = 'route' in mode ? mode.route.waypoint(this.#position) : undefined;
    if (waypoint !== undefined) wanted.add(waypoint);
    setBreakpoints(guest, wanted);
    guest.stops.step(mode.kind === 'forward' ? mode.steppedTid : 0);
  }

  /** Returns the next report if the program stays where it is. */
  #resume(guest: Guest, request: Resumption, last: StopReport): StopReport | undefined {
    if (request.kind === 'reverse-continue') {
      this.#rewind(guest);
      return undefined;
    }
    if (request.kind === 'reverse-step') {
      // After a breakpoint whose condition is false.
      if (request.isInternal && last === hit) return { ...trap, displacement: -1 };
      this.#connection.print('Cannot step backwards: set a breakpoint and use reverse-continue.');
      return beginning;
    }
    if (request.kind === 'forward' && this.#isEnding) {
      const { isExclusive, steppedTid: tid } = request;
      if (isExclusive && !last.displacement) return { ...trap, tid, displacement: 1 };
      if (this.#position.moment === this.#target.lastMoment) return end;
    }
    this.#earlier = undefined;
    this.#mode = request;
    return undefined;
  }
}
