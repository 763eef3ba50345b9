/**
 * Overlapping kills and pauses. Each fault (`owner`) holds a claim on its nodes. A kill overrides a
 * pause, and a node runs again when its last claim is released.
 */

import { Claims } from '#nemesis/world/claims';
import { all, serial } from '#nemesis/world/serial';
import { type Node, Unavailable, type Unsynced, type World } from '#nemesis/world/world';

/** Every method is idempotent and resolves once its effect has been observed. */
export interface ProcessControl {
  /** undefined while there is no process. */
  readonly pid: number | undefined;
  /** SIGKILL. A process that has already crashed counts as killed from now on. */
  kill(): Promise<void>;
  /**
   * SIGTERM. Resolves with how the shutdown ended, at the latest after `graceMs`. `kill` must
   * follow.
   */
  terminate(graceMs: number): Promise<string>;
  /** SIGSTOP. Rejects when there is no process to stop. */
  pause(): Promise<void>;
  /** SIGCONT. */
  resume(): Promise<void>;
  /**
   * Restarts a killed process and waits until it is ready. Rejects if it crashed or is not ready in
   * time.
   */
  ensureUp(): Promise<void>;
  /**
   * Makes a pending `ensureUp` resolve now, so that the process can be killed during its recovery.
   */
  stopWaiting?(): void;
}

/**
 * Cuts off the node's disk while its process is still alive. Resolves with a function to call after
 * the process has exited, which discards unsynced writes and describes the loss for the history.
 */
export type PowerOff = (
  node: Node,
  unsynced: Exclude<Unsynced, 'kept'>,
) => Promise<() => Promise<string>>;

type Claim = 'kill' | 'terminate' | 'pause';

async function enforce(control: ProcessControl, faults: readonly Claim[]): Promise<void> {
  if (faults.includes('kill')) return control.kill();
  // A paused node handles its SIGTERM when it resumes.
  if (faults.includes('terminate')) return faults.includes('pause') ? undefined : control.resume();
  if (faults.includes('pause')) {
    await control.ensureUp();
    // Another fault may have crashed it, which leaves nothing to pause.
    return control.pid === undefined ? undefined : control.pause();
  }
  await control.resume();
  await control.ensureUp();
}

/**
 * If a kill is released while a pause is active, the node is restarted and then paused. `powerOff`
 * is a string with the reason if power loss is unsupported.
 */
export function ownedProcesses(
  controls: ReadonlyMap<Node, ProcessControl>,
  powerOff: PowerOff | string = 'a loss of power cannot be had for these processes',
  onReleased: (node: Node) => Promise<void> = async () => undefined,
): World['processes'] {
  const claims = new Claims<Claim>();
  const serialize = serial();
  const controlOf = (node: Node): ProcessControl => {
    const control = controls.get(node);
    if (control === undefined) throw new RangeError(`no such node: ${node}`);
    return control;
  };
  const reconcile = (node: Node) =>
    serialize(node, () => enforce(controlOf(node), claims.on(node)));
  const claim = (owner: string, node: Node, fault: Claim) => {
    claims.add(owner, node, fault);
    return reconcile(node);
  };
  const pidOf = (node: Node) => controls.get(node)?.pid;
  const losePower = async (owner: string, node: Node, unsynced: Exclude<Unsynced, 'kept'>) => {
    const control = controlOf(node);
    if (typeof powerOff === 'string') throw new Unavailable(powerOff);
    claims.add(owner, node, 'kill');
    return serialize(node, () => cutPower(control, () => powerOff(node, unsynced)));
  };
  return {
    async kill(owner, node, unsynced = 'kept') {
      controls.get(node)?.stopWaiting?.();
      if (unsynced !== 'kept') return losePower(owner, node, unsynced);
      const pid = pidOf(node);
      await claim(owner, node, 'kill');
      return pid === undefined ? 'was not running' : `pid ${pid} is gone`;
    },
    async terminate(owner, node, graceMs) {
      controls.get(node)?.stopWaiting?.();
      await claim(owner, node, 'terminate');
      // Not serialized, so that another fault can kill it meanwhile.
      const outcome = await controlOf(node).terminate(graceMs);
      await claim(owner, node, 'kill');
      return outcome;
    },
    async pause(owner, node) {
      await claim(owner, node, 'pause');
      const pid = pidOf(node);
      return pid === undefined ? 'is down' : `pid ${pid} is stopped`;
    },
    async release(owner) {
      await all(
        claims.withdraw(owner).map(async (node) => {
          await reconcile(node);
          claims.finish(owner, node);
          await onReleased(node);
        }),
      );
    },
  };
}

async function cutPower(
  control: ProcessControl,
  powerOff: () => ReturnType<PowerOff>,
): Promise<string> {
  const { pid } = control;
  try {
    if (pid === undefined) return 'was not running';
    // A paused node could not acknowledge the power-off request, after which it halts.
    await control.resume();
    const discardUnsynced = await powerOff();
    await control.kill();
    return `pid ${pid} is gone; ${await discardUnsynced()}`;
  } finally {
    // Kill it even if the request failed: it may have received it and halted.
    await control.kill();
  }
}
