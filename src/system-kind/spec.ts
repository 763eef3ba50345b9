/** The spec of a test: all that is needed to run it again. It is stored in `test.json`. */

import { z } from 'zod';
import { plannedScenarioSchema } from '#nemesis/scenario/record';
import { scheduleSchema } from '#nemesis/schedule/schedule';
import { modelList } from '#packages/core/format-fields';
import { scriptedOperationSchema } from '#packages/core/generator/script';
import { cellPattern, hitRoles } from '#packages/core/metrics/coverage';
import { independentStream, stream } from '#packages/core/random/random';
import { regionsSchema } from '#packages/core/regions-schema';
import { diskProfiles } from '#packages/faulty-folder/model/profile';
import { networkKinds } from '../cluster/network/network.ts';
import { simOptionsSchema } from '../sim/test-options.ts';
import { episodeSchema } from './episode.ts';
import { inferredSchema } from './messages/inferred.ts';
import { finalChecks } from './tolerance.ts';

/** With more nodes or clients on one host, a test measures the host. */
const limits = { nodes: 25, clients: 10_000, timeSeconds: 7 * 24 * 3600 } as const;

/** With less, a node would be stopped for seconds to repay one clock tick. */
export const leastNodeCpu = 0.01;

export const specSchema = z.strictObject({
  /** Folder below the store, by default `<system>-<workload>`. */
  name: z
    .string()
    // A leading dot would leave the store (`..`), and `latest` is where the newest run is.
    .regex(
      /^(?!latest$)\w[\w.-]*$/,
      'letters, digits, dots, dashes and underscores, not beginning with a dot or a dash; not "latest"',
    ),
  system: z.string(),
  /** The file of a user's system, relative to the working directory. */
  systemFile: z.string().optional(),
  systemOptions: z.record(z.string(), z.unknown()),
  /**
   * Environment variables of every node, from `replay --env`, which override the system's. A
   * container's engine gets them, not the container.
   */
  env: z.record(z.string().regex(/^[^=]+$/), z.string()).optional(),
  workload: z.string(),
  /** The file of a custom workload, relative to the working directory. */
  workloadFile: z.string().optional(),
  workloadOptions: z.record(z.string(), z.unknown()),
  /**
   * The guarantee to check, as requested or as the system declares it. By default the workload's
   * strongest.
   */
  consistencyModels: modelList.optional(),
  /**
   * Whether clients write long, empty and non-ASCII strings. The history has short values in their
   * place.
   */
  oddValues: z.boolean().optional(),
  /** The kinds of fault that the schedule was generated from; empty for none. */
  nemesis: z.array(z.string()),
  /** The files of custom faults, relative to the working directory. */
  faultFiles: z.array(z.string()).optional(),
  /** A command that reads the history on stdin, and whose exit code is a verdict. */
  check: z.string().optional(),
  /** The operations of the workload that must succeed, or the run is inconclusive. */
  minSuccesses: z.int().min(1).optional(),
  /** Faults that must take effect, or the run is inconclusive: `kill` or `kill:leader`. */
  require: z
    .array(
      z
        .string()
        .regex(cellPattern, `a kind, or a kind and one of ${hitRoles.join(', ')}: kill:leader`),
    )
    .optional(),
  nodes: z.number().int().min(1).max(limits.nodes),
  /** The number in the name of the first node; by default 1. */
  firstNode: z.number().int().min(0).max(1).optional(),
  /** Client threads. Thread i talks to node i modulo the number of nodes. */
  clients: z.number().int().min(1).max(limits.clients),
  /** Further client threads, which keep up the rate while the others wait for responses. */
  spareClients: z.int().min(1).max(limits.clients).optional(),
  /** Operations per second over all clients. */
  rate: z.number().positive().max(1_000_000),
  /**
   * Whether each client sends its next request as soon as it has a response. `rate` is then
   * ignored.
   */
  closedLoop: z.boolean().optional(),
  /**
   * The load of `compare --capacity`, which ends the workload when its measurement is complete.
   * `search` raises the load in steps, with up to `clients` clients. `steady` keeps `rate` until
   * the backlog of the one fault has cleared, or `waitMs` after its healing.
   */
  openLoop: z
    .discriminatedUnion('kind', [
      z.strictObject({
        kind: z.literal('search'),
        stepMs: z.number().positive(),
        maxP99Ms: z.number().positive().optional(),
        referenceRate: z.number().positive().optional(),
        endsAtLowerBound: z.boolean().optional(),
        endsAtElection: z.boolean().optional(),
      }),
      z.strictObject({ kind: z.literal('steady'), waitMs: z.number().positive() }),
    ])
    .optional(),
  /**
   * Clients alternate between sending and being idle, from the start of the run. `rate` is the mean
   * over both.
   */
  bursts: z.strictObject({ activeMs: z.int().min(1), idleMs: z.int().min(0) }).optional(),
  /**
   * After each election, every node that claims to lead gets one of these numbers of requests at
   * once. Rivals of a node also get a read after each of its updates.
   */
  leaderBursts: z.array(z.int().min(0)).min(1).optional(),
  /**
   * The workload has no pauses until this many operations have succeeded, at the leader if one is
   * known. It is paced from `ms` on at the latest.
   */
  preload: z.strictObject({ operations: z.int().min(1), ms: z.number().positive() }).optional(),
  /** A client reconnects after this many operations. If omitted, only after an error. */
  operationsPerConnection: z.int().min(1).optional(),
  /** Seconds of workload and faults, before the cluster is healed for the final operations. */
  time: z.number().positive().max(limits.timeSeconds),
  /** The timeout of one operation, in ms. */
  opTimeoutMs: z.number().positive(),
  /** The timeout of every second client until the workload ends, so that it outwaits the faults. */
  longOpTimeoutMs: z.number().positive().optional(),
  /** How long a healed cluster may take to serve every client again, in ms. */
  recoveryTimeoutMs: z.number().positive(),
  /** The outages and operations that follow the recovery of the cluster. */
  finalChecks: z.array(z.enum(finalChecks)).optional(),
  /**
   * The nodes that the final check `survivors` leaves running, together with the leader if they are
   * no quorum. If omitted, the check chooses them.
   */
  survivors: z.array(z.string()).optional(),
  /**
   * Whether a key is written before the faults, and read after them; see
   * docs/verdicts.md#the-sentinel.
   */
  sentinel: z.boolean().optional(),
  /** The time limit of each checker, in ms. */
  checkTimeoutMs: z.number().positive(),
  /**
   * A wait that ends in a response sooner is not an outage, in ms. If omitted, it is derived from
   * the fault-free latency.
   */
  outageThresholdMs: z.number().positive().optional(),
  seed: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER),
  /**
   * The seed with which a simulated program's cluster starts, so that many tests can branch from
   * one start. If omitted, `seed`.
   */
  startSeed: z.int().min(0).optional(),
  /**
   * In its first start, the first node of a simulated adapter is killed before this disk call, and
   * each further node one call later.
   */
  startCrash: z.int().min(1).optional(),
  /**
   * Whether the run's random streams are independent, such as those that choose the targets of two
   * faults. It is omitted for built-in algorithms, and where several systems must get the same
   * load.
   */
  independentDraws: z.boolean().optional(),
  /**
   * Whether the streams of the faults alone are independent. A test of a hunt has
   * `independentDraws` instead. A stored test with neither keeps the streams that it ran with.
   */
  independentFaults: z.boolean().optional(),
  /** If false, a power loss closes the node's connections, as a kill does. */
  halfOpen: z.boolean().optional(),
  world: z.enum(['real', 'sim']),
  /** How the nodes of a real cluster are connected. If omitted, as the system prefers. */
  network: z.enum(networkKinds).optional(),
  /**
   * Whether a real run bypasses the proxies if it does not need them. If omitted, a closed loop
   * does.
   */
  bypassProxies: z.boolean().optional(),
  /**
   * Each real node's allowance of CPU time, in cores. A run stores the number that `auto` chose.
   */
  nodeCpu: z.union([z.number().min(leastNodeCpu), z.enum(['auto', 'none'])]).optional(),
  /** Where nodes and clients are. If omitted, in one place. */
  regions: regionsSchema.optional(),
  /** What a power loss keeps of an external system's files. If omitted, `ext4`. */
  diskProfile: z.enum(diskProfiles).optional(),
  /** The simulator's options. Ignored on real processes. */
  sim: simOptionsSchema.optional(),
  /**
   * The mapping of messages that a simulated hunt has inferred. The adapter's own replaces it. It
   * has `messages`, `stateless`, `batch` and `pairing` as in `events`; the `refuted` mappings, each
   * with its `kind`, what it `was`, what it `is` now, and the `cause`; `assumesTieOrder`; and
   * `roles`, if messages tell who leads.
   */
  inferred: inferredSchema.optional(),
  /** Protocol traces in `nodes/<n>/trace.jsonl`. */
  trace: z.boolean(),
  /** What kind of test a hunt generated, such as `elections`. It has no effect on the run. */
  focus: z.string().optional(),
  /** The planned faults. The results say which took effect. */
  schedule: scheduleSchema,
  /**
   * Whether faults run one after another: each starts `at` ms after throughput has returned to its
   * baseline, and ends when it has returned again, or after `for` ms. The run ends with the last
   * one, or after `time`.
   */
  inTurn: z.boolean().optional(),
  /** With `inTurn`: the scenarios into which the schedule is divided. */
  scenarios: z.array(plannedScenarioSchema).optional(),
  /**
   * Scripted operations, each with its time. They replace the workload's generator, but not its
   * final operations.
   */
  operations: z.array(scriptedOperationSchema).optional(),
  /**
   * For stepped nodes: the main phase as an episode, in the format of
   * `src/adapter/stepped/explorer/README.md`. `schedule` and `operations` then only describe it,
   * and editing them does not change a simulated run.
   */
  episode: episodeSchema.optional(),
});
export type TestSpec = z.infer<typeof specSchema>;

/** The function that derives this test's named random streams. */
export const streamIn = ({ independentDraws }: TestSpec): typeof stream =>
  independentDraws === true ? independentStream : stream;

/** The same for the streams from which its faults draw their targets and details. */
export const faultStreamIn = (spec: TestSpec): typeof stream =>
  spec.independentFaults === true ? independentStream : streamIn(spec);
