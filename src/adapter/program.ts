/**
 * Implements a cluster's `Program` for an adapter: provisions nodes, builds their commands, and
 * polls their readiness and status.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { isAbsolute, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { firstOptions } from '#nemesis/upgrade';
import { all } from '#nemesis/world/serial';
import { type Operator, Unavailable } from '#nemesis/world/world';
import type { Address } from '#packages/core/address';
import { withCode } from '#packages/core/error-code';
import { HarnessFailure } from '#packages/core/errors';
import { type FixedAddress, hostNamesOf } from '#packages/core/fixed-addresses';
import type { Roles } from '#packages/core/roles';
import type { ClockKind } from '../cluster/clock-support.ts';
import type { Doubts } from '../cluster/doubts.ts';
import type { Guardian } from '../cluster/guardian.ts';
import { missingFileMark } from '../cluster/hosts/missing.ts';
import { limits } from '../cluster/limits.ts';
import type { LogSources } from '../cluster/log-capture.ts';
import type { NodeCommand } from '../cluster/machine.ts';
import type { NetworkKind } from '../cluster/network/network.ts';
import type { NodePlan } from '../cluster/plan.ts';
import type { ClusterAccess, Program, StartUp } from '../cluster/real-world.ts';
import { temporaryFolder } from '../cluster/temporary-folder.ts';
import { realRecorder } from '../system-kind/events/real-events.ts';
import type { EventRecorder } from '../system-kind/events/recorder.ts';
import { atOf } from './at.ts';
import { listenersOf, relayListeners, startRelays, unknownSourceAdvice } from './crossings.ts';
import { doubtsAbout } from './doubts.ts';
import { electionTimeoutOf, logSourcesOf } from './events.ts';
import { untilLeads } from './first-leader.ts';
import { type Layout, layoutOf } from './groups.ts';
import { type HttpLinks, httpLinks, httpProxyListener } from './http-links.ts';
import { Joins } from './joins.ts';
import { listenAdvice } from './listen/advice.ts';
import { fixedAddresses } from './listen/declared.ts';
import { routeRedirects } from './listen/redirects.ts';
import { LogFiles } from './log-files.ts';
import { adapterError, describeWithStack, isUserFile, Mistake } from './mistakes.ts';
import { defaultTiming, type OperatorHooks, userOperator } from './operator.ts';
import { Poll, PollTimeout } from './poll.ts';
import { accepts as acceptsConnection } from './probes.ts';
import { type Account, accountOf } from './run-as.ts';
import { runToEnd } from './run-to-end.ts';
import type { At, NodeSetup, Options, Status, System } from './system.ts';
import { wordsOf } from './template.ts';
import { relocated } from './working-directory.ts';

export interface UserView {
  readonly role: 'leader' | 'follower';
  /** If nodes report no terms, this counts the observed leaderships. */
  readonly term: number;
  readonly shard?: string | undefined;
  readonly status: Status;
}

export interface UserProgramOptions {
  readonly system: System;
  /** The adapter's file or the system's name, for error messages. */
  readonly file: string;
  /** The nodes' working directory. Default: the harness's. */
  readonly cwd?: string;
  /** Runs in place of the first word of every node's command. */
  readonly executable?: string | undefined;
  /** The system's options for this run. */
  readonly options: Options;
  /** The initial members. */
  readonly nodes: readonly string[];
  /** Nodes that may join them. */
  readonly spares?: readonly string[] | undefined;
  readonly trace: boolean;
  /** Default: one that follows the nodes' log files. */
  readonly recorder?: EventRecorder;
  /** Whether the nodes run on the local host. */
  readonly isLocal: boolean;
  readonly isSimulated?: boolean;
  /** The readiness check of a port, if the adapter has none. By default it opens a connection. */
  readonly accepts?: (address: Address) => Promise<void>;
  /** The pause to which the operator's polls back off. By default they keep their first pause. */
  readonly maxPollMs?: number | undefined;
  readonly faultyDisks: boolean;
  readonly faultyClocks?: boolean | undefined;
  readonly network?: NetworkKind | undefined;
  readonly bypassProxies?: boolean | undefined;
  readonly onHarnessFailure: (reason: string) => void;
}

/** Disposal closes the traces. */
export interface UserProgram extends Program<UserView>, AsyncDisposable {
  /** The node context for the adapter's functions. */
  at(node: string): At;
  readonly layout: Layout;
  readonly fixed: readonly FixedAddress[];
  readonly recorder: EventRecorder;
  /** Why `ready` or `leads` last failed on this node. */
  lastError(node: string): string | undefined;
  notJoined(nodes: readonly string[]): Promise<readonly string[]>;
  /** What the relays saw that may explain why the cluster did not form. */
  advice(): Promise<string | undefined>;
  /**
   * Undefined unless nodes listen elsewhere than expected. If one failed to start, only the client
   * port counts.
   */
  listenAdvice(hasNodeFailed: boolean): Promise<string | undefined>;
  /** Call once the nodes are up. With `http-proxy`, they cannot reach each other until then. */
  openLinks(): Promise<void>;
}

/** Runs adapter code. An exception becomes an error that ends the test and names its location. */
export async function callAdapter<T>(
  file: string,
  what: string,
  work: () => T,
): Promise<Awaited<T>> {
  try {
    return await work();
  } catch (error) {
    throw adapterError(file, `${what} threw ${describeWithStack(error)}`, error);
  }
}

function commandOf(system: System, setup: NodeSetup, at: At): readonly [string, ...string[]] {
  const [file, ...args] = setup.command?.(at) ?? [];
  if (system.engine !== undefined && !args.some((arg) => arg.includes(at.container))) {
    throw new Mistake(`a command without the name of its container: --name ${at.container}`);
  }
  if (typeof file === 'string' && args.every((arg) => typeof arg === 'string')) {
    return [file, ...args];
  }
  throw new Mistake(`${JSON.stringify([file, ...args])}; it has to be a list of strings`);
}

interface Polls {
  readonly ready: Poll<unknown>;
  readonly joined: Poll<boolean>;
  readonly leads: Poll<boolean | Status>;
}

class Nodes implements UserProgram, OperatorHooks {
  readonly answersPeers = true;
  readonly mayBypassProxies = true;
  readonly doubts: Doubts | undefined;
  readonly clock?: ClockKind;
  readonly disk?: 'folder';
  readonly listeners: readonly string[];
  readonly layout: Layout;
  readonly fixed: readonly FixedAddress[];
  readonly joins = new Joins();
  readonly #options: UserProgramOptions;
  readonly #polls = new Map<string, Polls>();
  /** The nodes that have not joined the cluster since their last start. */
  readonly #joining = new Set<string>();
  readonly #accounts = new Map<string, Account>();
  readonly #plans = new Map<string, NodePlan>();
  readonly #lastErrors = new Map<string, string>();
  readonly recorder: EventRecorder;
  readonly #owned = new AsyncDisposableStack();
  /** Makes this cluster's container names unique. */
  readonly #prefix = `dissent-${randomBytes(4).toString('hex')}`;
  readonly #removed = new Set<string>();
  /** The nodes whose removal was not confirmed in time, and may still commit. */
  readonly #maybeRemoved = new Set<string>();
  /** The nodes that have not started since they were erased. */
  readonly #erased = new Set<string>();
  readonly #optionOverrides = new Map<string, Options>();
  readonly #workingDirs = new Map<string, string>();
  /** Each node's TMPDIR. */
  readonly #temporary = new Map<string, { readonly TMPDIR: string }>();
  #guardian: Guardian | undefined;
  #initialMembers: readonly string[] = [];
  #members: readonly string[] = [];
  readonly #logFiles: LogFiles;
  #backingDir: StartUp['backingDir'] = () => undefined;
  #listening: StartUp['listening'] = async () => [];
  #wipe: ClusterAccess['wipe'] = async () => undefined;
  #httpLinks: HttpLinks | undefined;

  constructor(options: UserProgramOptions) {
    const { system, nodes, spares = [], faultyDisks, faultyClocks = true, isLocal } = options;
    this.#options = options;
    this.#logFiles = new LogFiles(system);
    this.layout = layoutOf(system, nodes, options.options);
    this.fixed = fixedAddresses(system, [...nodes, ...spares]);
    this.recorder =
      options.recorder ??
      realRecorder(
        isLocal ? logSourcesOf(system) : { patterns: [] },
        (node) => (options.trace ? this.#plans.get(node)?.traceFile : undefined),
        electionTimeoutOf(system, options.options),
      );
    this.listeners = [
      ...this.layout.ports,
      ...relayListeners(this.#relayed, [...nodes, ...spares]),
      ...(this.#relayed.addresses === 'http-proxy' ? [httpProxyListener] : []),
    ];
    this.doubts = isLocal && isUserFile(options.file) ? doubtsAbout(system) : undefined;
    // Clock and disk faults cannot reach into a container.
    if (system.engine === undefined && faultyClocks) this.clock = system.clock ?? 'process';
    if (system.engine === undefined && faultyDisks && system.disk !== 'none') this.disk = 'folder';
    this.#owned.defer(() => this.recorder.close());
  }

  at(node: string): At {
    const plan = this.#plans.get(node);
    if (plan === undefined) throw new RangeError(`no such node: ${node}`);
    const nodes = [...this.#plans.keys()].filter(
      (one) => one === node || this.#members.includes(one),
    );
    const { system } = this.#options;
    const options = { ...this.#options.options, ...this.#optionOverrides.get(node) };
    const joins = !this.#initialMembers.includes(node);
    const container = `${this.#prefix}-${node}`;
    return atOf(plan, this.#plans, system, {
      nodes,
      options,
      joins,
      fixed: this.fixed,
      hasStarted: this.recorder.hasStarted(node) && !this.#erased.has(node),
      isSimulated: this.#options.isSimulated === true,
      container,
      home: this.#workingDirs.get(node),
      group: this.layout.groupOf(node),
      groups: this.layout.members(nodes),
      run: (words) => this.#run(plan, words),
      written: (path) => this.#accounts.get(node)?.own(path, plan.dataDir),
    });
  }

  lastError(node: string): string | undefined {
    return this.#lastErrors.get(node);
  }

  async initialize(
    plans: readonly NodePlan[],
    members: readonly string[],
    guardian?: Guardian,
  ): Promise<void> {
    this.#guardian = guardian;
    for (const plan of plans) this.#plans.set(plan.node, plan);
    this.#initialMembers = members;
    this.#members = members;
    await this.#resolveWorkingDirs(plans);
    await this.#provision(this.layout.stages[0] ?? []);
  }

  async startUp({ start, backingDir, listening }: StartUp): Promise<void> {
    this.#listening = listening;
    this.#backingDir = backingDir;
    for (const [stage, nodes] of this.layout.stages.entries()) {
      if (stage > 0) await this.#provision(nodes, backingDir);
      await this.#startInOrder(nodes, start).catch(async (error: unknown) => {
        if (!(error instanceof HarnessFailure)) throw error;
        const advice = await this.listenAdvice(true);
        error.message += this.#whyNotReady(nodes) + (advice === undefined ? '' : `\n${advice}`);
        throw error;
      });
    }
  }

  async #startInOrder(nodes: readonly string[], start: StartUp['start']): Promise<void> {
    if (this.#options.system.startOrder !== 'leader-first') return start(nodes);
    for (const node of nodes) {
      await start([node]);
      if (node === this.#initialMembers[0])
        await untilLeads(this, this.#plans.get(node) as NodePlan, this.#options.file);
    }
  }

  #whyNotReady(nodes: readonly string[]): string {
    return nodes
      .filter((node) => this.layout.setupOf(node).ready !== undefined && this.#lastErrors.has(node))
      .map((node) => `\n  \`ready\` of ${node} last failed with: ${this.lastError(node)}`)
      .join('');
  }

  startTimeoutMs(node: string): number | undefined {
    return this.layout.setupOf(node).startTimeoutMs;
  }

  rolesOf(members: readonly string[]): Roles {
    return this.layout.roles(members);
  }

  async prepare(plans: readonly NodePlan[], members: readonly string[]): Promise<AsyncDisposable> {
    const { isLocal, onHarnessFailure } = this.#options;
    await using links = new AsyncDisposableStack();
    if (this.fixed.length > 0) links.use(routeRedirects(this.fixed, plans));
    links.use(await startRelays(this.#relayed, plans, onHarnessFailure));
    if (this.#relayed.addresses === 'http-proxy') {
      const hostOf = (node: string) => this.at(node).host(node);
      this.#httpLinks = links.use(httpLinks(plans, hostOf, onHarnessFailure));
    }
    if (!isLocal) await this.#checkHosts(members);
    return links.move();
  }

  operator(cluster: ClusterAccess): Operator {
    this.#wipe = cluster.wipe;
    const { system, maxPollMs } = this.#options;
    return userOperator(system, this, cluster, { ...defaultTiming, maxPauseMs: maxPollMs });
  }

  async erase(node: string): Promise<void> {
    await this.#wipe(node);
    this.#initialMembers = this.#initialMembers.filter((one) => one !== node);
    this.#erased.add(node);
    this.#removed.delete(node);
    this.#maybeRemoved.delete(node);
    await this.#provision([node]);
  }

  prepareSpare(node: string): Promise<void> {
    return this.#provision([node]);
  }

  onChange(node: string): void {
    this.recorder.reconfigure(node);
  }

  setMembers(members: readonly string[]): void {
    this.#members = members;
    for (const node of this.#maybeRemoved) if (!members.includes(node)) this.#removed.add(node);
  }

  setLeaving(node: string, isLeaving: boolean): void {
    if (isLeaving) this.#removed.add(node);
    else if (this.#removed.delete(node)) this.#maybeRemoved.add(node);
  }

  failedJoin(node: string, code: number | null, lines: readonly string[]): string | undefined {
    return this.joins.onExit(node, code, lines);
  }

  hasLeft(node: string, exitCode?: number | null): boolean {
    return this.#removed.has(node) || (exitCode === 0 && this.#maybeRemoved.has(node));
  }

  /** Throws Unavailable if the options change neither the command nor the environment. */
  async setOptions(node: string, options: Options | undefined): Promise<unknown> {
    const before = this.#optionOverrides.get(node);
    const seen = await this.#launchSettings(node);
    if (options === undefined) this.#optionOverrides.delete(node);
    else this.#optionOverrides.set(node, options);
    const now = await this.#launchSettings(node);
    if (!isDeepStrictEqual(now, seen)) return options ?? firstOptions;
    if (before === undefined) this.#optionOverrides.delete(node);
    else this.#optionOverrides.set(node, before);
    throw new Unavailable(`${node} would be started with the same command and environment`);
  }

  async command(plan: NodePlan): Promise<NodeCommand> {
    const { words: given, env } = await this.#launchSettings(plan.node);
    const at = this.at(plan.node);
    const wanted = await callAdapter(this.#options.file, 'cwd', () =>
      this.layout.setupOf(plan.node).cwd?.(at),
    );
    const { cwd, words } = relocated(given, wanted, at.home, this.#options.cwd);
    const [program, ...args] = this.#accounts.get(plan.node)?.wrap(words) ?? words;
    this.#polls.delete(plan.node);
    if (this.layout.setupOf(plan.node).joined !== undefined) this.#joining.add(plan.node);
    const start = this.recorder.started(plan.node);
    this.#erased.delete(plan.node);
    const [hostname] = hostNamesOf(this.fixed, plan.node);
    // One file per start, because the assertion SDK truncates the file that it opens.
    const assertions = resolve(plan.machine.path(join(plan.folder, `assertions-${start}.jsonl`)));
    return {
      file: program,
      args,
      logs: this.#logSources(at, cwd),
      env: {
        ANTITHESIS_SDK_LOCAL_OUTPUT: assertions,
        ANTITHESIS_OUTPUT_DIR: resolve(assertions, '..'),
        ...(hostname !== undefined && { HOSTNAME: hostname }),
        ...this.#temporary.get(plan.node),
        ...this.#httpLinks?.environment(plan.node),
        ...env,
      },
      ...(cwd === undefined ? {} : { cwd }),
      ...(wanted !== undefined &&
        this.disk === 'folder' &&
        process.platform === 'linux' && { hasFaultyCwd: true }),
      ...this.#containerOf(plan.node),
      ...(this.layout.setupOf(plan.node).sigterm === 'main' && { terminatesMainOnly: true }),
    };
  }

  /** Uses `ready`, not `leads`: a partitioned node is up even if it knows no leader. */
  async isUp({ node }: NodePlan, timeoutMs: number): Promise<void> {
    try {
      await this.#pollsOf(node).ready.within(timeoutMs);
      this.#lastErrors.delete(node);
    } catch (error) {
      // The last poll has only the time that is left, and its timeout would hide the reason.
      if (!(error instanceof PollTimeout && this.#lastErrors.has(node)))
        this.#lastErrors.set(node, describeWithStack(error));
      throw error;
    }
  }

  async probe({ node }: NodePlan, timeoutMs: number): Promise<UserView> {
    // Do not query a removed member: etcd 3.4, for one, panics.
    if (this.#removed.has(node)) throw new Error(`${node} is no longer a member`);
    try {
      const seen = await this.#pollsOf(node).leads.within(timeoutMs);
      this.#lastErrors.delete(node);
      const status: Status = typeof seen === 'boolean' ? { leads: seen } : seen;
      const term = this.recorder.polled(node, status);
      return { role: status.leads ? 'leader' : 'follower', term, shard: status.shard, status };
    } catch (error) {
      this.#lastErrors.set(node, describeWithStack(error));
      throw error;
    }
  }

  async notJoined(nodes: readonly string[]): Promise<readonly string[]> {
    const probes = nodes
      .filter((node) => this.#joining.has(node))
      .map(async (node) => {
        const { joined } = this.#pollsOf(node);
        const hasJoined = await joined.within(limits.statusRequest).catch(() => false);
        // The node may have restarted meanwhile.
        if (hasJoined && this.#polls.get(node)?.joined === joined) this.#joining.delete(node);
      });
    await Promise.all(probes);
    return nodes.filter((node) => this.#joining.has(node));
  }

  get needsRestart(): UserProgram['needsRestart'] {
    const { system } = this.#options;
    if (system.needsRestart === undefined) return undefined;
    return (node) =>
      new Poll(async () => (await system.needsRestart?.(this.at(node))) === true)
        .within(limits.statusRequest)
        .catch(() => true);
  }

  advice(): Promise<string | undefined> {
    return unknownSourceAdvice([...this.#plans.values()]);
  }

  async listenAdvice(hasNodeFailed: boolean): Promise<string | undefined> {
    const { system, file } = this.#options;
    // A shipped adapter is not the user's to change.
    if (file === system.name) return undefined;
    const contacted = ['client', ...(system.peerPorts ?? ['peer'])];
    const nodes = this.#members.map(async (node) => {
      const at = this.at(node);
      return {
        node,
        hostname: at.hostnameOf?.(node),
        expected: Object.fromEntries(contacted.map((name) => [name, at.port(node, name)])),
        known: Object.values(at.listen).map(({ port }) => port),
        actual: await this.#listening(node).catch(() => []),
      };
    });
    const suspects = (await Promise.all(nodes)).filter(
      ({ expected, actual }) =>
        !hasNodeFailed || !actual.some(({ port }) => port === expected['client']),
    );
    return listenAdvice(suspects, !/\.ya?ml$/i.test(file));
  }

  async openLinks(): Promise<void> {
    await this.#httpLinks?.open();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#owned.disposeAsync();
  }

  async #resolveWorkingDirs(plans: readonly NodePlan[]): Promise<void> {
    const { system, cwd } = this.#options;
    if (cwd === undefined) return;
    const found = plans.map(async ({ node, machine }) => {
      this.#workingDirs.set(node, await machine.home(cwd, system.files));
    });
    await all(found);
  }

  /** Throws a HarnessFailure that lists the programs and files missing on each host. */
  async #checkHosts(members: readonly string[]): Promise<void> {
    const found = members.map(async (node) => {
      const { words, env } = await this.#launchSettings(node);
      const [file, ...args] = words;
      const cwd = this.#workingDirs.get(node);
      const command = { file, args, env, ...(cwd === undefined ? {} : { cwd }) };
      return this.#plans.get(node)?.machine.missing(command, this.#filesIn(words)) ?? [];
    });
    const missing = (await Promise.all(found)).flat();
    if (missing.length === 0) return;
    const files = missing.some((one) => one.includes(missingFileMark))
      ? '\nnext: name them in `files`, and they are copied there'
      : '';
    throw withCode(
      'missing-program',
      new HarnessFailure(
        `not every host has what the nodes need:\n  ${missing.join('\n  ')}${files}`,
      ),
    );
  }

  /** The arguments that look like relative paths and exist in the adapter's folder. */
  #filesIn(words: readonly string[]): readonly string[] {
    const { cwd } = this.#options;
    if (cwd === undefined) return [];
    return words.filter(
      (word) => /[./]/.test(word) && !isAbsolute(word) && existsSync(join(cwd, word)),
    );
  }

  /** What has to be relayed to reach the proxies. Nodes in namespaces reach each other directly. */
  get #relayed(): Pick<System, 'addresses' | 'peerPorts'> {
    const { network, bypassProxies, system } = this.#options;
    return network === 'namespaces' || bypassProxies ? {} : system;
  }

  #pollsOf(node: string): Polls {
    const setup = this.layout.setupOf(node);
    const { accepts = acceptsConnection } = this.#options;
    const ready = async (ports: readonly string[]): Promise<unknown> => {
      if (setup.ready === undefined) {
        const listen: At['listen'] = listenersOf(this.#plans.get(node) as NodePlan);
        return Promise.any(
          ports.flatMap((port) => listen[port] ?? []).map((one) => accepts(one)),
        ).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
      }
      if (!(await setup.ready(this.at(node)))) throw new Mistake('it returned false');
      return true;
    };
    const anyPort = ['client', ...(this.#options.system.peerPorts ?? ['peer'])];
    const served = this.layout.roles([node]).servers.length > 0 ? ['client'] : anyPort;
    const polls = this.#polls.get(node) ?? {
      // A refused connection costs the node nothing, so the default check needs no back-off.
      ready: new Poll(() => ready(anyPort), setup.ready === undefined ? 0 : 250),
      joined: new Poll(async () => (await setup.joined?.(this.at(node))) ?? true),
      leads: new Poll(
        async () =>
          setup.leads?.(this.at(node)) ?? ready(served).then(() => this.#loggedStatus(node)),
      ),
    };
    this.#polls.set(node, polls);
    return polls;
  }

  /**
   * `backingDir`: where `init` can write without passing through the fault-injecting file system.
   */
  async #provision(nodes: readonly string[], backingDir?: StartUp['backingDir']): Promise<void> {
    const { file, isLocal } = this.#options;
    const peersOf = (at: At) => at.nodes.map((one) => this.at(one));
    const initialized = nodes.map(async (node) => {
      const setup = this.layout.setupOf(node);
      const plan = this.#plans.get(node) as NodePlan;
      await plan.machine.makeFolder(plan.dataDir);
      const dataDir = backingDir?.(node) ?? plan.dataDir;
      if (setup.user !== undefined && isLocal) {
        const { user } = setup;
        const account = await callAdapter(file, 'user', () => accountOf(user, plan.folder));
        if (account !== undefined) this.#accounts.set(node, account);
        await account?.own(plan.dataDir, plan.folder);
        // Servers that insist on an account of their own also insist on a private directory.
        await chmod(plan.dataDir, 0o700);
      }
      if (isLocal && this.#options.system.engine === undefined) {
        const path = await temporaryFolder(node, this.#owned, this.#guardian);
        await this.#accounts.get(node)?.own(path, path);
        this.#temporary.set(node, { TMPDIR: path });
      }
      const at = { ...this.at(node), dir: resolve(plan.machine.path(dataDir)) };
      await callAdapter(file, `init of ${node}`, () => setup.init?.(at, peersOf(at)));
    });
    await all(initialized);
    for (const node of nodes) {
      const at = this.at(node);
      await callAdapter(file, `setup of ${node}`, () =>
        this.layout.setupOf(node).setup?.(at, peersOf(at)),
      );
    }
  }

  async #run(plan: NodePlan, words: readonly string[]): Promise<void> {
    const setup = this.layout.setupOf(plan.node);
    const [file = '', ...args] = this.#accounts.get(plan.node)?.wrap(words) ?? words;
    const cwd = this.#workingDirs.get(plan.node);
    const env = { ...this.#temporary.get(plan.node), ...setup.env?.(this.at(plan.node)) };
    const command = { file, args, env, ...(cwd === undefined ? {} : { cwd }) };
    await runToEnd(plan, words[0] ?? '', command, setup.startTimeoutMs, !this.#options.isSimulated);
  }

  async #launchSettings(node: string) {
    const { system, file } = this.#options;
    const at = this.at(node);
    const setup = this.layout.setupOf(node);
    const [program, ...args] = await callAdapter(file, 'command', () =>
      commandOf(system, setup, at),
    );
    const words = [this.#options.executable ?? program, ...args] as const;
    return { words, env: await callAdapter(file, 'env', () => setup.env?.(at) ?? {}) };
  }

  #containerOf(node: string): Pick<NodeCommand, 'container'> {
    const { engine } = this.#options.system;
    if (engine === undefined) return {};
    return { container: { engine: wordsOf(engine), name: this.at(node).container } };
  }

  #loggedStatus(node: string): Status {
    if (!this.recorder.logsLeaders && !this.recorder.readsLeaders) return { leads: false };
    const own = this.recorder.leaderships().find((one) => one.node === node);
    if (own !== undefined) return { leads: true, term: own.term, shard: own.shard };
    return { leads: false, answer: 'no line of its log makes it the leader by `events.leader`' };
  }

  #logSources(at: At, cwd: string | undefined): LogSources {
    const { system, file, isLocal, onHarnessFailure } = this.#options;
    const { node } = at;
    let files: readonly string[];
    try {
      files = this.#logFiles.of(at, cwd, this.#backingDir(node));
    } catch (error) {
      throw adapterError(file, `logs.files: ${describeWithStack(error)}`, error);
    }
    if (!isLocal) return { files };
    return {
      files,
      onLine: (line, origin) => {
        this.recorder.line(node, line, origin);
        const change = system.roleIn?.(line);
        if (change !== undefined) this.recorder.changed(node, change);
      },
      isLeaving: () => this.hasLeft(node),
      onError: (error) =>
        onHarnessFailure(`cannot record the log of ${node}: ${describeWithStack(error)}`),
    };
  }
}

export const userProgram = (options: UserProgramOptions): UserProgram => new Nodes(options);
