/**
 * Addresses, listeners and routes of a simulated cluster. The sender of every byte is known, so no
 * node can bypass a partition.
 *
 *     127.0.1.N, or a node's name   node N
 *     127.0.2.N                     node N, over the path that client faults act on
 *     localhost                     the caller's own listener, or else the node that was assigned this port
 *
 * The fixed addresses that an adapter declares take precedence.
 */

import type { CutStyle, Link, LinkQuality } from '#nemesis/world/world';
import type { Address } from '#packages/core/address';
import {
  type FixedAddress,
  hostNamesOf,
  isHostName,
  isLocalHost,
  nodeAt,
} from '#packages/core/fixed-addresses';
import { mix, mixName } from '../../mix.ts';
import type { FaultyLinks, Hold } from '../../world.ts';
import { refuse } from '../kernel/escapes.ts';
import type { Machine } from '../kernel/machine.ts';
import type { VirtualProcess } from '../kernel/process.ts';
import { running } from '../kernel/running.ts';
import type { Simulation } from '../kernel/simulation.ts';
import type { MessageCapture, WriteListener, WriteReference } from './capture.ts';
import { Endpoint } from './endpoint.ts';
import { holdConnections } from './hold.ts';
import { Route } from './route.ts';
import { Segmentation, usualSegmentBytes } from './segmentation.ts';

export interface Listener {
  readonly process: VirtualProcess;
  /** The address that it is bound to, for diagnostics. */
  readonly host?: string;
  /** Runs as an event of the process. `dialled` is the address that the peer connected to. */
  accept(
    endpoint: Endpoint,
    remote: { readonly address: string; readonly port: number },
    dialled: string,
  ): void;
}

/** Stands for the harness on routes that no fault acts on, such as those of status requests. */
const monitorName = 'monitor';

const loopbackMs = { min: 0.02, mean: 0.05 };

/** The address at which clients reach a node. */
export const clientHostOf = ({ address }: Machine): string =>
  address.replace(/^127\.0\.1\./, '127.0.2.');

export class TcpNetwork implements FaultyLinks {
  /** Between nodes. */
  readonly traffic = { messages: 0, bytes: 0 };
  /** Set it before the nodes start. It needs an event log. */
  capture: MessageCapture | undefined;
  onWrite: WriteListener | undefined;
  /** Sees each direction of a connection end. `dialler` is the end that connected. */
  onShutdown: ((dialler: object, isResponse: boolean) => void) | undefined;
  /** Called when a node writes to a node. A stepped node's message has no `bytes`. */
  onSend: ((node: string, bytes?: Uint8Array) => void) | undefined;
  readonly #simulation: Simulation;
  readonly #key: number;
  readonly #hosts = new Map<string, Machine>();
  readonly #portOwners = new Map<number, Machine>();
  readonly #listeners = new Map<string, Listener>();
  readonly #routes = new Map<string, Route>();
  /** The names of the machines without power. */
  readonly #off = new Set<string>();
  #fixed: readonly FixedAddress[] = [];
  #lastPort = 32_767;

  constructor(simulation: Simulation, key: number) {
    this.#simulation = simulation;
    this.#key = key;
  }

  attach(machine: Machine): void {
    for (const host of [machine.name, machine.address, clientHostOf(machine)]) {
      this.#hosts.set(host, machine);
    }
  }

  declare(fixed: readonly FixedAddress[]): void {
    this.#fixed = fixed;
    for (const machine of this.machines)
      machine.hostname = hostNamesOf(fixed, machine.name)[0] ?? machine.name;
  }

  #declaredAt(host: string, port = 0): Machine | undefined {
    if (this.#fixed.length === 0) return undefined;
    return this.#hosts.get(nodeAt(this.#fixed, { host, port }) ?? '');
  }

  /** The lines of a machine's /etc/hosts for the cluster. */
  hostsFor(own: Machine): readonly string[] {
    const declared = new Set(this.#fixed.map(({ host }) => host).filter(isHostName));
    const machines = [...new Set([...this.machines, own])].filter(
      ({ name }) => !declared.has(name),
    );
    return [
      ...[...declared].map((name) => `${this.addressOf(name, own)} ${name}`),
      ...machines.map(({ address, name }) => `${address} ${name}`),
    ];
  }

  assignPort(machine: Machine, port: number): void {
    this.#portOwners.set(port, machine);
  }

  /** Assigns the port, unless another machine has it. */
  claimPort(machine: Machine, port: number): void {
    if (!this.#portOwners.has(port)) this.assignPort(machine, port);
  }

  get machines(): readonly Machine[] {
    return [...new Set(this.#hosts.values())];
  }

  /** Refuses hosts outside the cluster. */
  addressOf(host: string, caller = running.process?.machine): string {
    if (isLocalHost(host)) return '127.0.0.1';
    const declared = this.#declaredAt(host);
    if (declared !== undefined) {
      if (!isHostName(host)) return host;
      return caller === this.#simulation.harness.machine
        ? clientHostOf(declared)
        : declared.address;
    }
    const machine =
      this.#hosts.get(host) ??
      refuse(`the host ${host} outside the cluster`, 'declare it in `listen` if it is a node');
    return host === machine.name ? machine.address : host;
  }

  /** Whether a process of this machine can bind to the host. */
  isLocal(machine: Machine, host: string): boolean {
    const owner = this.#declaredAt(host) ?? this.#hosts.get(host);
    return owner === undefined ? isLocalHost(host) || host.startsWith('127.') : owner === machine;
  }

  isListening(machine: Machine, port: number): boolean {
    return this.#listeners.has(`${machine.name}:${port}`);
  }

  listeningOn(machine: Machine): readonly Address[] {
    return [...this.#listeners]
      .filter(([, { process }]) => process.machine === machine)
      .map(([name, { host = '0.0.0.0' }]) => ({ host, port: Number(name.split(':')[1]) }));
  }

  /** Returns the port, which is chosen if `wanted` is 0, or undefined if it is in use. */
  listen(listener: Listener, wanted: number): { port: number; close(): void } | undefined {
    const { machine, resources } = listener.process;
    const port = wanted === 0 ? this.ephemeralPort() : wanted;
    if (this.isListening(machine, port)) return undefined;
    this.claimPort(machine, port);
    const name = `${machine.name}:${port}`;
    const bound = {
      port,
      close: (): void => {
        this.#listeners.delete(name);
        resources.delete(bound);
      },
    };
    if (listener.process.isDead) return bound;
    this.#listeners.set(name, listener);
    resources.add(bound);
    return bound;
  }

  ephemeralPort(): number {
    this.#lastPort = this.#lastPort === 60_999 ? 32_768 : this.#lastPort + 1;
    return this.#isFixed(this.#lastPort) ? this.ephemeralPort() : this.#lastPort;
  }

  #isFixed(port: number): boolean {
    return this.#fixed.some((one) => one.port === port);
  }

  /** The machine that `own` reaches there. `isBound`: it has bound the port itself. */
  machineAt(own: Machine, address: string, port: number, isBound: boolean): Machine {
    const named = this.#hosts.get(address) ?? this.#declaredAt(address, port);
    return named ?? (isBound || this.#isFixed(port) ? own : (this.#portOwners.get(port) ?? own));
  }

  /** `address` comes from `addressOf`. */
  connect(process: VirtualProcess, address: string, port: number, localPort: number): Endpoint {
    const own = process.machine;
    const target = this.machineAt(own, address, port, this.isListening(own, port));
    const isForClients =
      address === clientHostOf(target) || this.#declaredAt(address, port) !== undefined;
    const isMonitor = own === this.#simulation.harness.machine && !isForClients;
    const from = isMonitor ? monitorName : own.name;
    const [out, back] = [this.link(from, target.name), this.link(target.name, from)];
    out.connections += 1;
    const key = mix(out.key, out.connections);
    const endpoint = new Endpoint(process, out, back, key);
    if (process.isDead) return endpoint;
    endpoint.connect(() => {
      const listener = this.#listeners.get(`${target.name}:${port}`);
      if (listener === undefined || back.cut === 'refuse') return endpoint.fail('ECONNREFUSED');
      const accepted = new Endpoint(listener.process, back, out, mix(key, 0));
      accepted.accept(endpoint);
      const remote = { address: own.address, port: localPort };
      listener.process.at(0, () => listener.accept(accepted, remote, address));
    });
    return endpoint;
  }

  /**
   * If the message is observed, returns a function to call with the size of each delivered part.
   */
  count(route: Route, bytes: Buffer, sender?: Endpoint): ((size: number) => void) | undefined {
    const { from, to } = route;
    route.sentBytes += bytes.length;
    if (from === monitorName || to === monitorName) return undefined;
    let captured: WriteReference | undefined;
    let onArrival: (() => void) | undefined;
    if (this.#hosts.has(from) && this.#hosts.has(to)) {
      this.onSend?.(from, bytes);
      this.traffic.messages += 1;
      this.traffic.bytes += bytes.length;
      const isResponse = sender?.wasAccepted;
      const dialler = isResponse ? sender?.peer : sender;
      captured = this.capture?.add(route, bytes, dialler, isResponse);
      onArrival = this.onWrite?.(route, bytes, dialler, isResponse);
    }
    const logDelivery = this.#simulation.record?.(from, 'message', printable(bytes), {
      to,
      ...captured,
    });
    const write = captured?.write;
    if (write === undefined && onArrival === undefined) return logDelivery;
    return (size) => {
      logDelivery?.();
      onArrival?.();
      if (write !== undefined) this.capture?.delivered(write, size);
    };
  }

  sentBytes(): ReadonlyMap<string, number> {
    return new Map([...this.#routes].map(([name, route]) => [name, route.sentBytes]));
  }

  /** Creates none: the order of routes affects a run. */
  existingLink(from: string, to: string): Route | undefined {
    return this.#routes.get(`${from}->${to}`);
  }

  link(from: string, to: string): Route {
    const name = `${from}->${to}`;
    let route = this.#routes.get(name);
    if (route === undefined) {
      const { clientLatencyMs, loss } = this.#simulation.environment.network;
      const isPeer = from !== to && this.#hosts.has(from) && this.#hosts.has(to);
      const fixedMs = from === to ? loopbackMs : clientLatencyMs;
      const spread = () => (isPeer ? this.#simulation.environment.network.latencyMs : fixedMs);
      route = new Route(from, to, mixName(this.#key, name), spread, isPeer ? loss : 0);
      route.isPeer = isPeer;
      route.endsAtNode = this.#hosts.has(to);
      route.isDestinationOff = from !== to && this.#off.has(to);
      if (from !== to && to !== monitorName) route.uplink = this.#hosts.get(from)?.uplink;
      this.#routes.set(name, route);
    }
    return route;
  }

  shape(from: string, to: string, cut: CutStyle | undefined, quality: LinkQuality): void {
    const route = this.link(from, to);
    route.shape(cut, quality);
    this.#announceChange(route);
  }

  #announceChange({ from, to, senders }: Route): void {
    const back = this.#routes.get(`${to}->${from}`)?.senders ?? [];
    for (const sender of [...senders, ...back]) sender.onRouteChange();
  }

  /** Call it after the machine's process has been paused or resumed. */
  announcePause({ name }: Machine): void {
    for (const { to, senders } of this.#routes.values())
      if (to === name) for (const sender of senders) sender.updateWindow();
  }

  /** Call it before the machine's process is killed. Its peers are told nothing. */
  powerOff({ name, uplink }: Machine): void {
    if (!this.#simulation.halfOpen) return;
    this.#off.add(name);
    uplink?.clear();
    for (const route of this.#routes.values()) {
      if (route.from === name) for (const sender of route.senders) sender.losePower();
      else if (route.to === name) {
        route.isDestinationOff = true;
        this.#announceChange(route);
      }
    }
  }

  /** Peers retransmit at once, as after a partition. Those with nothing to send stay half-open. */
  powerOn({ name }: Machine): void {
    if (!this.#off.delete(name)) return;
    for (const route of this.#routes.values()) {
      if (route.to !== name) continue;
      route.isDestinationOff = false;
      this.shape(route.from, name, route.cut, route.quality);
    }
  }

  /** Undefined for loopback, whose segments hold 64 KiB, and for status requests. */
  segmentationOf({ from, to, isPeer }: Route, key: number): Segmentation | undefined {
    const { environment } = this.#simulation;
    if (from === to || from === monitorName || to === monitorName) return undefined;
    const [small, large] = usualSegmentBytes;
    const { segmentBytes = key & 1 ? small : large } = environment.network;
    return new Segmentation(isPeer ? segmentBytes : Math.max(small, segmentBytes), key);
  }

  hold(links: readonly Link[], choose?: (count: number) => number): Hold {
    return holdConnections(
      links.map(({ from, to }) => this.link(from, to)),
      choose,
    );
  }

  cutClients(node: string, cut: CutStyle | undefined): void {
    const { name } = this.#simulation.harness.machine;
    this.shape(name, node, cut, {});
    this.shape(node, name, cut, {});
  }
}

const shownBytes = 2000;

function printable(bytes: Buffer): string {
  const text = bytes.toString('utf8', 0, shownBytes).replace(/[^\P{Cc}\r\n\t]|\ufffd/gu, '·');
  return bytes.length > shownBytes ? `${text}… (${bytes.length} bytes)` : text;
}
