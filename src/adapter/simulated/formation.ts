/**
 * Tells two kinds of exit apart while a cluster forms: a crash in the protocol, which is the
 * system's failure, and a node that could not start, which is bad input.
 */

import type { LogEvent } from '#checkers/invariants/log-event';
import { isCrash } from '#nemesis/world/shutdown';
import type { NodeEnd } from '../../sim/process.ts';
import { causeIn } from '../../sim/runtime/exit-reason.ts';
import { startDateAdvice } from '../../sim/runtime/kernel/start-date.ts';
import type { TcpNetwork } from '../../sim/runtime/net/network.ts';
import { roleEvents } from '../../system-kind/events/recorder.ts';
import { startAdvice } from '../start-advice.ts';

/** What is known of a node when it exits. */
export interface EarlyExit {
  readonly code: number;
  readonly error: string;
  /** The end of its log. */
  readonly tail: string;
  readonly wasReady: boolean;
  /** Whether a peer has sent it anything. */
  readonly wasContacted: boolean;
  /** Whether its log or its messages show one of the `electionEvents`. */
  readonly hasVoted: boolean;
}

const electionEvents: ReadonlySet<string> = new Set([
  roleEvents.candidate,
  roleEvents.leader,
  'voteGranted',
  'promised',
]);

/** A node may meet a wrong port, path, start order or platform after its first messages. */
const setUpError =
  /addr\w* ?(?:already )?in ?use|cannot assign requested address|EADDRNOTAVAIL|BindException|no such file|ENOENT|(?:File|kind: )NotFound|NoSuchFile|permission ?denied|EACCES|conn\w* ?refused|ConnectException|\b(?:to|not) join\b| on wasip1\b/i;

/**
 * Whether a node crashed while it took part in the protocol. Without an election event, a plain
 * exit does not count: that is how a node gives up if its peers reject its configuration.
 */
export function isProtocolCrash(exit: EarlyExit): boolean {
  const { code, error, tail, wasReady, wasContacted, hasVoted } = exit;
  const exception = causeIn(tail);
  const reason = `${error}\n${exception ?? ''}`;
  if (code === 0 || setUpError.test(reason) || startAdvice(reason) || startDateAdvice(tail))
    return false;
  const isAbrupt = exception !== undefined || isCrash({ code });
  return hasVoted || (wasReady && wasContacted && isAbrupt);
}

/** Collects the evidence for `isProtocolCrash` until the cluster serves. */
export class Formation {
  readonly #network: Pick<TcpNetwork, 'existingLink'>;
  readonly #nodes: readonly string[];
  readonly #ready = new Set<string>();
  readonly #voters = new Set<string>();
  readonly #crashed = new Set<string>();
  #isOver = false;

  constructor(network: Pick<TcpNetwork, 'existingLink'>, nodes: readonly string[]) {
    this.#network = network;
    this.#nodes = nodes;
  }

  onReady(node: string): void {
    this.#ready.add(node);
  }

  onEvent({ node, ev }: LogEvent): void {
    if (!this.#isOver && electionEvents.has(ev)) this.#voters.add(node);
  }

  /** Returns the end, which is marked if it is such a crash. */
  onEnd(end: NodeEnd, code: number, tail: string): NodeEnd {
    const { node, error, cause } = end;
    if (this.#isOver || cause !== 'system') return end;
    const wasContacted = this.#nodes.some(
      (peer) => peer !== node && (this.#network.existingLink(peer, node)?.sentBytes ?? 0) > 0,
    );
    const [wasReady, hasVoted] = [this.#ready.has(node), this.#voters.has(node)];
    if (!isProtocolCrash({ code, error, tail, wasReady, wasContacted, hasVoted })) return end;
    this.#crashed.add(node);
    return { ...end, isInFormation: true };
  }

  /** Whether crashes alone explain why these nodes have exited, so that the run has a verdict. */
  explains(exited: readonly string[]): boolean {
    return exited.length > 0 && exited.every((node) => this.#crashed.has(node));
  }

  end(): void {
    this.#isOver = true;
  }
}
