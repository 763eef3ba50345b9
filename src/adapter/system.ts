/**
 * `dissent/system`: the adapter for a system under test, which says how to start its nodes and how
 * to talk to them.
 */

import type { Address } from '#packages/core/address';
import type { Events, PresetName } from '../system-kind/events/events.ts';
import type { LogPatterns } from '../system-kind/events/log-rules.ts';
import type { ImplementedStage } from '../system-kind/implemented.ts';
import type { DeclaredFraming } from '../system-kind/message-format.ts';
import type { Tolerance } from '../system-kind/tolerance.ts';
import type { ClientSide } from './client-api.ts';

export * from './client-api.ts';
export { connectGrpc, type GrpcConnection, type GrpcResponse } from './grpc/connection.ts';
export { connectResp, type Reply, type RespConnection, RespError, setIfEqual } from './resp.ts';
export { settingList, settingsFlag, settingsOf, settingsProblems } from './settings.ts';
export { type ChangeFeed, type WatchBatch, watchClient } from './watch-client.ts';
export type { Address };

/** The system's options for a run: `--system-options '{"fsync":false}'`. */
export type Options = Readonly<Record<string, string | number | boolean>>;

/** A node, with its addresses, its folder and helpers. */
export interface At {
  /** The node's name, such as `n2`. */
  readonly node: string;
  /** The node's number, such as 2. */
  readonly number: number;
  /** The name of its group; `node` in a system without `groups`. */
  readonly group: string;
  /** The current members of each group. */
  readonly groups: Readonly<Record<string, readonly string[]>>;
  /** With `System.server`: the path of the installed server. */
  readonly server: string;
  /** The names of all nodes. After a membership change: the current members and this node. */
  readonly nodes: readonly string[];
  /** All nodes that are, were or may become members during the test. */
  readonly potentialNodes?: readonly string[];
  /** Whether it joins a running cluster. `nodes` then lists the members and this node. */
  readonly joins: boolean;
  /**
   * Whether the node has been started before in this run. In `command` and `env` it tells a restart
   * from the first start.
   */
  readonly hasStarted?: boolean;
  /**
   * True with `--world sim`, where a request to a node costs more CPU time than on a real one.
   * `options.serverVersion` then has the version of an installed `server`.
   */
  readonly isSimulated?: boolean;
  /** The system's options for this node. */
  readonly options: Options;
  /** With `engine`: the name that its container must have. */
  readonly container: string;
  /** Its data folder. Empty before the run, and kept when the node is killed and restarted. */
  readonly dir: string;
  /**
   * The adapter's folder on the node's host. Undefined for a shipped system and a running cluster.
   */
  readonly home?: string | undefined;
  /**
   * The addresses on which its program must listen, each as `{ host, port }`: `client`, `peer`, and
   * those in `System.ports`.
   */
  readonly listen: Readonly<Record<string, Address>> & {
    readonly client: Address;
    readonly peer: Address;
  };
  /**
   * The `listen` of any node. Traffic to these addresses bypasses the proxies. Undefined for a
   * running cluster.
   */
  listenOf?(node: string): At['listen'];
  /** The host that `System.listen` declares for a node, if any. */
  hostnameOf?(node: string): string | undefined;
  /** The node at an address of `System.listen`, such as `node2:5000` in a refusal. */
  nodeAt?(address: string): string | undefined;
  /**
   * Where this node reaches the first peer port of each other node. Network faults affect only
   * these addresses.
   */
  readonly peers: Readonly<Record<string, Address>>;
  /**
   * Where this node reaches one of `System.peerPorts` (by default the first) of any node, itself
   * included. Valid in every addressing mode.
   */
  peer(node: string, port?: string): Address;
  /**
   * In namespaces, and with `shared` or `http-proxy`: the host at which all nodes, including this
   * one, reach a node. Its ports are those of `listen`.
   */
  host(node: string): string;
  /**
   * In the same modes as `host`: a node's port on that host, by default that of its `peer`
   * listener.
   */
  port(node: string, listener?: string): number;
  /** With `addresses: 'shared'`: the source address from which this node must connect. */
  readonly from: string;
  /** Writes a file into `dir` and returns its path. */
  write(file: string, text: string): Promise<string>;
  /**
   * Runs a command to completion on the node's host, as the node's `user`. Its output goes to
   * `init.log`, or in simulation to the report's timeline. Rejects on a non-zero exit code, or
   * after 120 s or `startTimeoutMs`, whichever is longer.
   */
  run(command: readonly string[]): Promise<void>;
}

/** The status that a node reports. */
export interface Status {
  /** Whether this node is the leader. It is the only required property. */
  readonly leads: boolean;
  /**
   * In a system with several primaries: the shard that this node leads. Terms are compared only
   * within a shard.
   */
  readonly shard?: string | undefined;
  /** Its raw response, which is shown if no node ever becomes leader. */
  readonly answer?: string;
  /** The current leader, if this node knows it. */
  readonly leader?: string | undefined;
  /** The term that this node knows. */
  readonly term?: number;
  /** Its commit index. All nodes must converge to the same one at the end of the run. */
  readonly committed?: number;
  /**
   * `bytesSent`, `fsyncs`, `bytesPersisted` and optionally `messagesSent`, since its process
   * started. They give the cost per operation.
   */
  readonly counters?: {
    readonly messagesSent?: number;
    readonly bytesSent: number;
    readonly fsyncs: number;
    readonly bytesPersisted: number;
  };
}

/** A node changed its role. */
export interface RoleChange {
  readonly role: 'leader' | 'candidate' | 'pre-candidate' | 'follower';
  readonly term: number;
  /** As in `Status`. */
  readonly shard?: string | undefined;
}

/**
 * How a node is run. On a `System` these fields apply to every node; on a `Group` they replace the
 * system's.
 */
export interface NodeSetup {
  /** Listeners that a node needs besides `client` and `peer`. */
  readonly ports?: readonly string[];
  /**
   * The account that runs the node and owns its data when Dissent runs as root. Ignored for other
   * users and on remote hosts.
   */
  readonly user?: string;
  /**
   * How long the node may take to become ready, at every start (default 30 000). Also bounds
   * `form`.
   */
  readonly startTimeoutMs?: number;
  /**
   * Which processes get SIGTERM (default `all`). With `main`, its exit kills the others, as in a
   * container.
   */
  readonly sigterm?: 'all' | 'main';
  /**
   * Creates the data directory's contents, usually with `at.run`. Called once, with an empty `dir`,
   * outside the fault-injecting file system.
   */
  init?(at: At, all: readonly At[]): unknown;
  /** Writes the configuration. Called once, after `init` and before the first start. */
  setup?(at: At, all: readonly At[]): unknown;
  /** The program and its arguments; called before every start. It runs in `cwd`. */
  command?(at: At): readonly string[];
  /**
   * The working directory of `command`, usually `at.dir` (default: the adapter's folder). Words
   * that name a file in the adapter's folder still find it.
   */
  cwd?(at: At): string;
  /** Added to the environment of the program; undefined removes a variable. */
  env?(at: At): Readonly<Record<string, string | undefined>>;
  /**
   * Whether a started node is ready; throwing means no. It must not depend on other nodes, which
   * may be down or partitioned. If omitted, a node is ready once it listens.
   */
  ready?(at: At): Promise<boolean>;
  /**
   * Whether a ready node has joined the cluster, or rejoined it after a restart; throwing means no.
   * A test begins when all nodes have joined, and generated schedules begin no fault in a cluster
   * that is still recovering.
   */
  joined?(at: At): Promise<boolean>;
  /**
   * Whether this node is the leader, or its full status. Throws while the node cannot tell. Without
   * it or `events.leader`, the leader is unknown.
   */
  leads?(at: At): Promise<boolean | Status>;
}

/**
 * Nodes with the same role. Nodes are numbered through the groups in the order of their
 * declaration.
 */
export interface Group extends NodeSetup {
  /**
   * One group may omit it: that group gets the remaining nodes of `--nodes`, and any node that
   * joins.
   */
  readonly count?: number;
  /** An earlier group that has to be ready before this one is initialized and started. */
  readonly after?: string;
  /** Whether clients connect to these nodes (default true). */
  readonly servesClients?: boolean;
  /** Whether the cluster needs a majority of these nodes to make progress (default true). */
  readonly votes?: boolean;
}

export type Groups = Readonly<Record<string, Group>>;

/** How to find the installed server. */
export interface Server {
  /** The file's name, or several to try in order. A `.jar` need not be executable. */
  readonly program: string | readonly string[];
  /** Directories to search after the PATH. They may contain `*`; the highest version wins. */
  readonly places?: readonly string[];
  /**
   * The option that names the file explicitly (default `binary`). It need not be declared in
   * `options`.
   */
  readonly option?: string;
  /** Other programs that have to be on the PATH, such as `java`. */
  readonly needs?: readonly string[];
  /** The command that prints the version (default: the file with `--version`). */
  versionCommand?(file: string): readonly string[];
  /** Its first group is the version (default: the first dotted number). */
  readonly versionPattern?: RegExp;
  /** The oldest supported version, such as `3.4`. An older one runs with a warning. */
  readonly minimumVersion?: string;
  /** The oldest version that the adapter can run at all. An older one is refused. */
  readonly requiredVersion?: string;
}

/** A Go server that Dissent builds; see docs/simulate-programs.md#go-servers. */
export interface GoServer {
  /**
   * Its package main: a directory that begins with `.`, relative to the adapter's file, or
   * `import/path@version`.
   */
  readonly package: string;
  /** How it is simulated. By default as WebAssembly, if it compiles for that. */
  readonly runtime?: 'wasm' | 'native';
  /** Build tags. */
  readonly tags?: readonly string[];
  /** Further build tags, if the system's option `assertions` is true. */
  readonly assertionTags?: readonly string[];
  /** A directory with files to add to dependencies in simulation, each as `IMPORT/PATH/NAME.go`. */
  readonly shims?: string;
  /** Added to its environment in simulation. */
  readonly env?: Readonly<Record<string, string | number | boolean>>;
}

/** A flag of `dissent test` that sets an option. */
export interface Flag {
  /** `--name <value>`; or `--name`, which sets the option to true. */
  readonly flag: string;
  readonly option: string;
  readonly description: string;
}

/** Defaults for what the command line does not set. */
export interface Defaults {
  /** The size of the group without a `count`; the other groups are added to it. */
  readonly nodes?: number;
  readonly workload?: string;
  /** By workload, such as `{ 'total-queue': { mayRepeat: true } }`. */
  readonly workloadOptions?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly clients?: number;
  /** Operations per second. */
  readonly rate?: number;
  readonly opTimeoutMs?: number;
  readonly recoveryTimeoutMs?: number;
}

/** The data of one replica. */
export interface Digest {
  /** How much of the replicated log it has applied, such as an index. */
  readonly position: string | number;
  /** A hash or a short description of its contents at that position. */
  readonly hash: string;
}

/** What hunts may vary. Whatever the command line sets stays fixed. */
export interface HuntSpace {
  /**
   * `[damage]` if the system tolerates corrupted files. Hunts use every other fault kind unless
   * `excludeFaults` lists it.
   */
  readonly faults?: readonly string[];
  /** The cluster sizes to choose from; repeat one to make it more likely. Default: 3 to 5. */
  readonly nodes?: readonly number[];
  /** The values to choose from for some of `options`, such as snapshot thresholds. */
  readonly options?: Readonly<Record<string, readonly Options[string][]>>;
  /**
   * Tiny values for batch, buffer, cache, segment and retention sizes. A test lowers none, some or
   * all of them. A name that is not one of `options` is a server setting, and is passed in the
   * option `settings`.
   */
  readonly limits?: Readonly<Record<string, readonly Options[string][]>>;
  /**
   * For the fault `damage`: a glob pattern for each class of files whose corruption the server
   * detects, such as `*.wal`.
   */
  readonly files?: readonly string[];
  /** Coverage points by name: text that a node logs when it reaches one, with `*` for any text. */
  readonly coverage?: Readonly<Record<string, string>>;
  /**
   * The duration of a test on a real cluster, in seconds; at least four times what the cluster
   * needs to start and recover. Default: 15. A simulated test lasts as long as its faults need.
   */
  readonly time?: number;
  /** Whether most simulated tests share a few starts of the cluster. Default: if one is costly. */
  readonly sharedStart?: boolean;
}

/** The port of every node, or each node's address: `node1:5000`, `127.0.0.1:8081` or a port. */
export type Listen = number | string | readonly (number | string)[];

export interface System extends NodeSetup, ClientSide {
  /** Lower case letters, digits and dashes. */
  readonly name: string;
  /** A one-line description. */
  readonly summary?: string;
  /**
   * Node groups by name, for systems with several roles; a function if they depend on the options.
   */
  readonly groups?: Groups | ((options: Options) => Groups);
  /**
   * The listeners at which nodes contact each other (default `['peer']`): `['client']` for one
   * shared port, or several of `ports`.
   */
  readonly peerPorts?: readonly string[];
  /**
   * Addresses that are fixed in the program: those of one port for clients and peers, or of each
   * port by name. A list fixes the cluster size. Real nodes then run in network namespaces.
   */
  readonly listen?: Listen | Readonly<Record<string, Listen>>;
  readonly server?: Server;
  /**
   * A Go server, or just its package, that is built and run in place of the first word of
   * `command`: as WebAssembly in simulation, and otherwise natively. With `server` too, real nodes
   * run the installed program unless the option `serverVersion` is set.
   */
  readonly go?: string | GoServer;
  /**
   * Builds the program before it is tested: a shell command or a list of words, run in the
   * adapter's folder.
   */
  readonly build?: string | readonly string[];
  /** The default of `--world` for `adapter`, `test`, `hunt` and `chaos`. */
  readonly world?: 'sim' | 'real';
  /** Files of known failures, relative to the adapter, for hunts, campaigns and replays. */
  readonly known?: string | readonly string[];
  /** The folder that `dissent hunt` copies repros to, relative to the adapter. */
  readonly repros?: string;
  /**
   * The npm packages that the adapter loads with `import()`. A missing one is reported with its
   * install command before anything starts.
   */
  readonly drivers?: readonly string[];
  /**
   * The workloads that it supports (default: all). The first is the default, unless
   * `defaults.workload` is set.
   */
  readonly workloads?: readonly string[];
  readonly defaults?: Defaults;
  readonly flags?: readonly Flag[];
  /** Fixed settings that reports list beside the options, such as timeouts. */
  readonly settings?: Options;
  /** Returns what is wrong with these options, by option name; an empty object if nothing is. */
  checkOptions?(options: Options): Readonly<Record<string, string>>;
  /**
   * The options of the system, each with its default. A list gives the allowed values, with the
   * default first.
   */
  readonly options?: Readonly<Record<string, Options[string] | readonly string[]>>;
  /**
   * For the fault `upgrade`: the options of an upgraded node, such as a newer program. A node's
   * next upgrade reverts them.
   */
  readonly upgrade?: Options;
  /**
   * How nodes address each other. With `per-link` (the default), each node has its own address for
   * each peer. Otherwise every node has one address, which all peers use: `shared` is for programs
   * that can bind their source address (Linux), and `http-proxy` for those whose nodes speak HTTP
   * and honour HTTP_PROXY.
   */
  readonly addresses?: 'per-link' | 'shared' | 'http-proxy';
  /**
   * The only network that the system works on. With `namespaces` (Linux), every node has an address
   * of its own, faults affect all its ports and UDP, and `addresses` is ignored. If omitted,
   * `--network` decides.
   */
  readonly network?: 'proxies' | 'namespaces';
  /**
   * For nodes that are containers: the engine's command line before `run`, such as `docker`.
   * `command` must then run a container in the foreground, named `at.container`:
   * `docker run --rm --network host --name ...`. Faults reach the processes inside it.
   */
  readonly engine?: string;
  /**
   * How clock faults are applied; see docs/fault-support.md. `process` (the default) patches the
   * time functions and converts absolute deadlines, `vdso` only patches, `libc` falls back on
   * libfaketime, `preloaded` always uses it, and `none` disables clock faults.
   */
  readonly clock?: 'process' | 'vdso' | 'libc' | 'preloaded' | 'none';
  /**
   * `folder` (the default) puts `dir` on a fault-injecting file system when the schedule has disk
   * faults; `none` disables those faults.
   */
  readonly disk?: 'folder' | 'none';
  /**
   * With `--hosts`: the files and folders that the program needs, relative to the adapter's folder.
   * They are copied to each host for the run. If omitted, that folder must exist at the same path
   * on each host, or the program must not need it.
   */
  readonly files?: readonly string[];
  /** How to install the server: shown when it is missing, and by `dissent doctor`. */
  readonly install?: string;
  /**
   * The guarantee that tests check unless `--consistency-model` is given, such as `sequential` or
   * `snapshot-isolation`. A list may name one model for single objects and one for transactions.
   * Default: linearizable and strict-serializable.
   */
  readonly consistencyModel?:
    | string
    | readonly string[]
    | ((options: Options) => string | readonly string[]);
  /**
   * The minimum election timeout in ms (default 1000). The harness's deadlines are multiples of it.
   * An option of the same name overrides it.
   */
  readonly electionTimeoutMs?: number;
  /**
   * Patterns of the log lines that report protocol events, or a library's preset. They enable
   * invariants and `event` triggers. With `leader`, a system needs no `leads`.
   */
  readonly events?: Events | PresetName;
  /** Where nodes log besides stdout and stderr, and which lines fail a test. */
  readonly logs?: LogPatterns & {
    /** A node's log files, relative to its working directory. A file's name may contain `*`. */
    files?(at: At): readonly string[];
  };
  /** The `.proto` files of the messages between nodes, relative to the adapter. */
  readonly proto?: string | readonly string[];
  /** Outside gRPC: the protobuf type of every message, or those of requests and of responses. */
  readonly envelope?: string | readonly string[];
  /** A command that decodes the messages of simulated nodes for reports: see docs/messages.md. */
  readonly decoder?: string | readonly string[];
  /** The length prefix of the messages between nodes, or `connection` if each has its own. */
  readonly framing?: DeclaredFraming;
  /**
   * Parses a role change from a line of a node's output, so that reports show the exact elections.
   * If omitted, they are inferred by polling `leads`.
   */
  roleIn?(line: string): RoleChange | undefined;
  /**
   * With `leader-first`, the first node starts alone, and the others one at a time once it leads.
   * By default they start together.
   */
  readonly startOrder?: 'together' | 'leader-first';
  /**
   * Called once when all nodes are running. Joins them into a cluster, or waits until they have
   * formed one.
   */
  form?(all: readonly At[]): Promise<unknown>;
  /**
   * Adds the node to the cluster, for the fault `membership`. `members` are the running members,
   * with the leader first. `start` starts the node and resolves when it is up; Dissent calls it
   * afterwards if `add` does not. May be retried after an error.
   */
  add?(at: At, members: readonly At[], start: () => Promise<void>): Promise<unknown>;
  /**
   * Removes the node from the cluster; it may then exit. `members` are the other running members,
   * with the leader first. `leader` may be the node itself. May be retried after an error.
   */
  remove?(at: At, members: readonly At[], leader?: At): Promise<unknown>;
  /** Makes a voter a learner. Requires `promote`. May be retried after an error. */
  demote?(at: At, leader: At): Promise<unknown>;
  /** Makes a demoted node a voter again. May be retried after an error. */
  promote?(at: At, leader: At): Promise<unknown>;
  /**
   * Adds a removed node again, with its data. With this, a removed node must keep running. May be
   * retried after an error.
   */
  rejoin?(at: At, leader: At): Promise<unknown>;
  /** Whether hunts may erase a removed node, and `add` it again under its name. */
  readonly replace?: boolean;
  /**
   * The names of the members according to this node, without demoted ones. A change counts once a
   * majority of them reports it. Required by `add` and `remove`.
   */
  members?(at: At): Promise<readonly string[]>;
  /** Transfers leadership, for the fault `transfer`. It counts once `leads` confirms it. */
  transfer?(to: At, from: At): Promise<unknown>;
  /**
   * Operations for the fault `maintenance` by name, such as compaction or vacuum. Each resolves
   * once it has completed on the node, with evidence from the server, such as
   * `compacted to revision 812`. If it throws or returns no evidence, it does not count.
   */
  readonly maintenance?: Readonly<
    Record<
      string,
      (at: At, signal: AbortSignal, leader?: () => Promise<At | undefined>) => Promise<string>
    >
  >;
  /**
   * Summarizes the node's own data at the end of a run. Nodes at the same position must have the
   * same hash. One that throws is not compared.
   */
  digest?(at: At): Promise<Digest>;
  /**
   * For a server whose manual requires a restart after a disk error: whether this node needs one;
   * throwing means yes. Called when a `disk` fault that failed one of its calls heals.
   */
  needsRestart?(at: At): Promise<boolean>;
  /**
   * The fault kinds that the system is not meant to survive, such as `kill` for a store in memory;
   * a function if they depend on the options. No command injects them. `kill` also excludes the
   * other faults that restart a node.
   */
  readonly excludeFaults?: readonly string[] | ((options: Options) => readonly string[]);
  /**
   * The outages that the system must serve through: `minority` (the default), `backups`, `none` or
   * a number of nodes.
   */
  readonly tolerates?: Tolerance;
  /** Declares that no node leads, so that a comparison may let any node stand in for the leader. */
  readonly leaderless?: boolean;
  /**
   * Whether a cluster without faults keeps its leader: `false` if leadership rotates by design. By
   * default, only frequent elections fail a test.
   */
  readonly stableLeader?: boolean;
  /**
   * What an unfinished system can do so far: `elections` gets no requests, and neither it nor
   * `replication` is restarted. If omitted, everything is tested.
   */
  readonly implemented?: ImplementedStage;
  /** The largest value that the system stores, in bytes of JSON. No test sends a larger one. */
  readonly maxValueSize?: number;
  /**
   * Whether it stores only integers, or also strings of any content up to `maxValueSize`. By
   * default a hunt tries a string, and tests may have their large or odd values rejected.
   */
  readonly values?: 'integers' | 'strings';
  /**
   * What hunts may vary without breaking the system's guarantee; a function if that depends on the
   * options.
   */
  readonly hunt?: HuntSpace | ((options: Options) => HuntSpace);
}
