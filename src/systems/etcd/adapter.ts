/**
 * etcd, through the public adapter interface only.
 *
 *     read, write, cas     a range, a put (of null: a delete), a put if the value is the expected one
 *     update               read the keys, put the new values if no key has changed, and otherwise retry
 *     acquire, release     a key that is attached to the client's lease
 */

import {
  type Address,
  type At,
  type Client,
  type Status,
  type System,
  settingsFlag,
  settingsProblems,
} from '../../adapter/system.ts';
import { digest } from './digest.ts';
import { ask, base64, getting, type Pair, pairsIn, putting, valueIn } from './gateway.ts';
import { limits, settingsAt } from './limits.ts';
import { listAppend } from './list-append.ts';
import { maintenance } from './maintenance.ts';
import { type Send, senderTo } from './transactions.ts';
import { watch } from './watch.ts';

interface MemberStatus {
  readonly leader?: string;
  readonly raftTerm: string;
  readonly raftIndex: string;
}
/** An expired lease has no TTL. */
interface KeptAlive {
  readonly result?: { readonly TTL?: string };
}
interface Members {
  readonly members: readonly {
    readonly ID: string;
    /** Omitted until the member has started. */
    readonly name?: string;
    readonly peerURLs: readonly string[];
  }[];
}

const isMissing = (key: string) => ({ key: base64(key), target: 'VERSION', version: 0 });

/** Returns a function that renews the client's lease, or grants a new one if it has expired. */
function leaseOf(address: Address, ttlSeconds: number, signal: AbortSignal): () => Promise<string> {
  let lease: string | undefined;
  const isAlive = async (ID: string): Promise<boolean> => {
    const { result } = await ask<KeptAlive>(address, 'lease/keepalive', { ID }, { signal });
    return result?.TTL !== undefined;
  };
  return async () => {
    if (lease !== undefined && (await isAlive(lease))) return lease;
    const asked = { TTL: ttlSeconds };
    ({ ID: lease } = await ask<{ readonly ID: string }>(address, 'lease/grant', asked, { signal }));
    return lease;
  };
}

/** A client's transactions, and the revision of the latest one unless it may be stale. */
function transactionsOf(send: Send, isSerializable: boolean) {
  let revision: number | undefined;
  const commit = async (
    compare: readonly object[],
    success: readonly object[],
    failure: object[] = [],
  ) => {
    const committed = await send({ compare, success, failure });
    revision = Number(committed.header.revision);
    return committed;
  };
  /** Reads the keys atomically. */
  const pairsAt = async (keys: readonly string[]): Promise<readonly (Pair | undefined)[]> => {
    const success = keys.map((key) => getting(key, isSerializable));
    // etcd serves a transaction without any request locally, too.
    if (!isSerializable && keys.length > 0) return pairsIn(await commit([], success));
    revision = undefined;
    // A member without a leader still serves its local state.
    return pairsIn(await send({ success }, true));
  };
  return { commit, pairsAt, revision: () => revision };
}

function connect(address: Address, at: At): Client {
  const { options } = at;
  const closing = new AbortController();
  const isSerializable = options['reads'] === 'serializable';
  const { signal } = closing;
  const { commit, pairsAt, revision } = transactionsOf(
    senderTo(address, at, signal),
    isSerializable,
  );
  const lease = leaseOf(address, Number(options['leaseSeconds']), signal);
  return {
    read: async (key) => valueIn((await pairsAt([key]))[0]),
    write: (key, value) => commit([], [putting(key, value)]),
    delete: (key) => commit([], [putting(key, null)]),
    async cas(key, from, to) {
      const is =
        from === null
          ? isMissing(key)
          : { key: base64(key), target: 'VALUE', value: base64(JSON.stringify(from)) };
      return (await commit([is], [putting(key, to)])).succeeded === true;
    },
    async update(keys, change) {
      for (let pairs = await pairsAt(keys); ;) {
        const changed = change(pairs.map(valueIn));
        if (changed.length === 0) return;
        const same = keys.map((key, i) => ({
          key: base64(key),
          target: 'MOD',
          mod_revision: pairs[i]?.mod_revision ?? 0,
        }));
        const puts = changed.map(([key, value]) => putting(key, value));
        const again = keys.map((key) => getting(key));
        const committed = await commit(same, puts, again);
        if (committed.succeeded === true) return;
        pairs = pairsIn(committed);
      }
    },
    async acquire(key) {
      const put = { key: base64(key), value: base64('true'), lease: await lease() };
      const { succeeded, header } = await commit([isMissing(key)], [{ request_put: put }]);
      return succeeded === true ? Number(header.revision) : null;
    },
    async release(key, token) {
      const isHeld = { key: base64(key), target: 'CREATE', create_revision: token };
      return (await commit([isHeld], [putting(key, null)])).succeeded === true;
    },
    revision,
    close: () => closing.abort(),
  };
}

/** Sums a metric in Prometheus' text format over all labels. */
const sumOf = (metrics: string, name: string): number =>
  [...metrics.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'gm'))].reduce(
    (sum, [, value]) => sum + Number(value),
    0,
  );

/** Names of members by their ids, which are never used again. */
const names = new Map<string, string>();

async function nameOf(id: string | undefined, client: Address): Promise<string | undefined> {
  if (id === undefined) return undefined;
  if (!names.has(id)) {
    const { members } = await ask<Members>(client, 'cluster/member/list');
    for (const { ID, name = '' } of members) if (name !== '') names.set(ID, name);
  }
  return names.get(id);
}

/** Within the 500 ms that a status request gets. */
const metricsTimeoutMs = 350;

/**
 * A busy etcd is slow to render its metrics, which must not hide who leads. It does not count
 * messages.
 */
async function countersOf({ host, port }: Address): Promise<Pick<Status, 'counters'>> {
  const metrics = await fetch(`http://${host}:${port}/metrics`, {
    headers: { 'accept-encoding': 'identity' },
    signal: AbortSignal.timeout(metricsTimeoutMs),
  })
    .then((response) => response.text())
    .catch(() => undefined);
  if (metrics === undefined) return {};
  return {
    counters: {
      bytesSent: sumOf(metrics, 'etcd_network_peer_sent_bytes_total'),
      fsyncs: sumOf(metrics, 'etcd_disk_wal_fsync_duration_seconds_count'),
      bytesPersisted: sumOf(metrics, 'etcd_disk_wal_write_bytes_total'),
    },
  };
}

async function leads({ node, listen: { client }, options, isSimulated }: At): Promise<Status> {
  const [status, counters] = await Promise.all([
    ask<MemberStatus>(client, 'maintenance/status'),
    // Rendering the metrics would take most of the CPU time of a simulation.
    isSimulated || options['metrics'] === false ? {} : countersOf(client),
  ]);
  const leader = await nameOf(status.leader, client);
  return {
    leads: leader === node,
    leader,
    term: Number(status.raftTerm),
    committed: Number(status.raftIndex),
    ...counters,
  };
}

const urlOf = ({ host, port }: Address): string => `http://${host}:${port}`;

const peerUrlOf = (at: At, name: string): string =>
  urlOf({ host: at.host(name), port: at.port(name) });

const membersOf = async ({ listen }: At): Promise<Members['members']> =>
  (await ask<Members>(listen.client, 'cluster/member/list')).members;

async function add(at: At, [first]: readonly At[]): Promise<void> {
  if (first === undefined) throw new Error('no member runs');
  const url = peerUrlOf(at, at.node);
  const isKnown = (await membersOf(first)).some(({ peerURLs }) => peerURLs.includes(url));
  // A member must be added before it starts.
  if (!isKnown) await ask(first.listen.client, 'cluster/member/add', { peerURLs: [url] });
}

async function remove(at: At, [first]: readonly At[]): Promise<void> {
  if (first === undefined) throw new Error('no other member runs');
  const url = peerUrlOf(at, at.node);
  const member = (await membersOf(first)).find(({ peerURLs }) => peerURLs.includes(url));
  if (member !== undefined)
    await ask(first.listen.client, 'cluster/member/remove', { ID: member.ID });
}

async function transfer(to: At, from: At): Promise<void> {
  const member = (await membersOf(from)).find(({ name }) => name === to.node);
  if (member === undefined) throw new Error(`${to.node} is no member`);
  await ask(from.listen.client, 'maintenance/transfer-leadership', { targetID: member.ID });
}

function command(at: At): readonly string[] {
  const { node, nodes, dir, listen, options } = at;
  const peerUrl = (name: string): string => peerUrlOf(at, name);
  const flags = {
    name: node,
    'data-dir': dir,
    'listen-peer-urls': urlOf(listen.peer),
    'listen-client-urls': urlOf(listen.client),
    'advertise-client-urls': urlOf(listen.client),
    'initial-advertise-peer-urls': peerUrl(node),
    'initial-cluster': nodes.map((name) => `${name}=${peerUrl(name)}`).join(','),
    'initial-cluster-state': at.joins ? 'existing' : 'new',
    'heartbeat-interval': options['heartbeatMs'],
    'election-timeout': options['electionTimeoutMs'],
    'pre-vote': options['preVote'],
    'snapshot-count': options['snapshotCount'],
    'auto-compaction-retention': `${Number(options['compactionMs'])}ms`,
    // Workloads read more keys at once than it allows by default.
    'max-txn-ops': 10_000,
    logger: 'zap',
    'log-outputs': 'stderr',
    ...settingsAt(at).flags,
  };
  return [at.server, ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)];
}

/** Settings of etcd must not come from the harness's own environment. */
function env(at: At): Readonly<Record<string, string | undefined>> {
  const inherited = Object.keys(process.env).filter((name) => name.startsWith('ETCD_'));
  return {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    ...settingsAt(at).env,
    // `all` also takes a stack trace at every lock of the backend, which is slow in WebAssembly.
    ...(at.options['assertions'] === true && { ETCD_VERIFY: at.isSimulated ? 'assert' : 'all' }),
  };
}

/** etcd refuses to start with a smaller ratio. */
const heartbeatsPerTimeout = 5;

export const adapter: System = {
  name: 'etcd',
  summary: 'etcd 3.4 or newer; linearizable or serializable reads',
  options: {
    /** A member serves serializable reads from its local state, which may be stale. */
    reads: ['linearizable', 'serializable'],
    heartbeatMs: 50,
    electionTimeoutMs: 300,
    /** Off by default in etcd 3.4 itself. */
    preVote: true,
    /** Entries between two snapshots. With etcd's own default, 100 000, a short test has none. */
    snapshotCount: 1000,
    /** How long old revisions are kept; 0 keeps them all. */
    compactionMs: 0,
    /** How long the locks of a disconnected client last. */
    leaseSeconds: 60,
    /**
     * Polls `/metrics` for the cost per operation. Each response costs a member as much CPU time as
     * dozens of operations.
     */
    metrics: true,
    /**
     * Each new watch requests a progress notification. Off by default, because older releases then
     * fail every test of watches.
     */
    watchProgress: false,
    /** Watches that share each stream. One is checked. */
    watchesPerStream: 1,
    /** Turns etcd's own assertions on. */
    assertions: false,
    /** Further flags. */
    settings: '',
  },
  checkOptions: ({ heartbeatMs, electionTimeoutMs, compactionMs, ...others }) => ({
    ...settingsProblems(others),
    ...(/^[1-9]\d{0,2}$/.test(String(others['watchesPerStream']))
      ? {}
      : { watchesPerStream: 'must be an integer from 1 to 999' }),
    ...(Number(compactionMs) >= 0 ? {} : { compactionMs: 'must not be negative' }),
    ...(Number(heartbeatMs) >= 1 && Number.isInteger(heartbeatMs)
      ? {}
      : { heartbeatMs: 'must be a positive integer' }),
    ...(Number(electionTimeoutMs) >= heartbeatsPerTimeout * Number(heartbeatMs)
      ? {}
      : { electionTimeoutMs: `must be at least ${heartbeatsPerTimeout} times heartbeatMs` }),
  }),
  // etcd always enables it.
  settings: { checkQuorum: true },
  flags: [
    {
      flag: '--reads <how>',
      option: 'reads',
      description: 'linearizable, or serializable (possibly stale)',
    },
    { flag: '--etcd <file>', option: 'binary', description: 'the server (default: etcd on PATH)' },
    settingsFlag,
  ],
  server: {
    program: 'etcd',
    versionPattern: /etcd Version: (\d+\.\d+\.\d+\S*)/,
    requiredVersion: '3.4',
  },
  go: { package: 'go.etcd.io/etcd/server/v3@v3.6.18', env: { ETCD_UNSUPPORTED_ARCH: 'wasm' } },
  install: 'apt-get install etcd-server',
  upgrade: { snapshotCount: 100, preVote: false },
  addresses: 'http-proxy',
  command,
  env,
  leads,
  add,
  remove,
  // A member that is added again gets a new id.
  replace: true,
  // A member has no name until it has joined, and its addition is not confirmed before that.
  members: async (at) =>
    (await membersOf(at)).map(
      ({ name, peerURLs }) => name ?? `an unstarted member at ${peerURLs.join()}`,
    ),
  transfer,
  maintenance,
  digest,
  hunt: {
    coverage: {
      'snapshot saved': 'saved snapshot',
      'snapshot installed': 'restored snapshot',
      compaction: 'finished scheduled compaction',
    },
    faults: ['damage'],
    // The pages of the database have no checksums.
    files: ['*.wal', '*.snap'],
    limits,
    nodes: [1, 3, 5],
    // A lease must outlast the test, also on a fast clock: the lock workload knows no expiry.
    options: {
      snapshotCount: [20, 1000, 100_000],
      compactionMs: [0, 200, 500, 2000],
      leaseSeconds: [3600],
      metrics: [false],
      assertions: [true],
      watchesPerStream: [1, 1, 4, 40],
    },
    time: 30,
  },
  events: 'etcd',
  // A failover's election begins with its pre-vote.
  roleIn(line) {
    const term = / became pre-candidate at term (\d+)/.exec(line)?.[1];
    return term === undefined ? undefined : { role: 'pre-candidate', term: Number(term) };
  },
  connect,
  clients: { watch, 'list-append': listAppend },
};
