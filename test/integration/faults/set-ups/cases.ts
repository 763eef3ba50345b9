/** Set-ups in which a fault silently misses, and sound ones that resemble them. */

export interface SetUp {
  readonly title: string;
  readonly world: 'real' | 'sim';
  readonly fault: { readonly kind: string } & Readonly<Record<string, unknown>>;
  readonly exitCode: number;
  /** Matches the run's reasons and the fault's observation. */
  readonly says: RegExp;
  /** See store.mjs. */
  readonly setup?: string;
  /** Runs node.mjs instead, with its file in this place. */
  readonly maelstrom?: string;
  /** Replace those of the adapter, of the test, and of its schedule entry. */
  readonly adapter?: object;
  readonly request?: object;
  readonly entry?: object;
  readonly needs?: 'supervisor' | 'compiler' | 'namespaces';
  readonly isNightly?: boolean;
}

const pair = { request: { nodes: 2 }, entry: { target: 'n2' } };
const linkKinds = ['partition', 'flapping', 'slow-link', 'loss', 'bandwidth', 'reset'];
const [powerLoss, partition] = [{ kind: 'power-loss' }, { kind: 'partition' }];
const inconclusive = { world: 'real', exitCode: 2 } as const;
const passes = { world: 'real', exitCode: 0 } as const;
const stray = /n1 keeps files outside its data directory.*n1\.wal/;

const network: readonly SetUp[] = [
  {
    title: 'a mirror that misses writes, repeated in namespaces',
    world: 'real',
    fault: { ...partition, style: 'refuse' },
    adapter: { file: 'mirror.yaml' },
    request: { nodes: 3, clients: 3, rate: 15, time: 5, recoveryTimeoutMs: 2000 },
    entry: { at: 1500, for: 2000, target: 'n2' },
    needs: 'namespaces',
    exitCode: 1,
    says: /divergent-replicas/,
  },
  ...linkKinds.flatMap((kind): SetUp[] => [
    {
      ...pair,
      title: 'unused links',
      world: 'sim',
      fault: { kind },
      setup: 'alone',
      exitCode: 2,
      says: /traffic has passed n\d->n\d/,
    },
    {
      ...pair,
      title: 'used links',
      world: 'sim',
      fault: { kind },
      exitCode: 0,
      says: /"links in use":2/,
    },
  ]),
  ...[...linkKinds, 'slicer'].map((kind) => ({
    ...pair,
    ...inconclusive,
    title: 'short connections to an advertised address',
    fault: { kind },
    setup: 'advertised',
    // A sample of the established connections may catch one first.
    says: /bypasse[ds] the proxies/,
    isNightly: kind !== 'partition' && kind !== 'slicer',
  })),
  {
    ...pair,
    ...inconclusive,
    title: 'UDP',
    fault: partition,
    setup: 'udp',
    says: /listens on UDP port/,
  },
  {
    ...pair,
    ...passes,
    title: 'UDP, repeated in namespaces',
    fault: partition,
    setup: 'udp',
    needs: 'namespaces',
    isNightly: true,
    says: /"links in use":2/,
  },
  {
    ...pair,
    ...passes,
    title: 'UDP that is declared harmless',
    fault: partition,
    setup: 'udp',
    adapter: { network: 'proxies' },
    says: /"links in use":2/,
    isNightly: true,
  },
  {
    ...pair,
    ...passes,
    title: 'short connections through the proxies',
    fault: { kind: 'slow-link' },
    says: /"bytes sent"/,
  },
  {
    ...pair,
    ...passes,
    title: 'a status command',
    fault: partition,
    adapter: { leads: { run: 'curl -s --noproxy * http://{client}/role', has: 'leader' } },
    says: /"links in use":2/,
    isNightly: true,
  },
  {
    title: 'a node without clients',
    world: 'sim',
    fault: { kind: 'client-cut' },
    request: { system: 'raft', nodes: 3, clients: 1 },
    entry: { target: 'n3' },
    exitCode: 2,
    says: /no request has passed the client route of n3/,
  },
  {
    ...inconclusive,
    title: 'a client that discovers addresses',
    fault: { kind: 'client-cut' },
    adapter: { file: 'discovering.ts' },
    says: /n1 acknowledged \d+ writes? while it was isolated from clients/,
  },
  {
    title: 'a node with clients',
    world: 'sim',
    fault: { kind: 'client-cut' },
    exitCode: 0,
    says: /"client routes in use":1/,
  },
];

const processes: readonly SetUp[] = [
  ...[
    { kind: 'kill', pattern: 'loop' },
    { kind: 'pause' },
    { kind: 'slow-cpu' },
    { kind: 'clock' },
    { kind: 'upgrade', options: { setup: 'new' } },
  ].map(
    (fault): SetUp => ({
      ...inconclusive,
      title: 'a server under a supervisor',
      fault,
      needs: 'supervisor',
      says: /reached only a wrapper/,
      isNightly: fault.kind === 'clock' || fault.kind === 'upgrade',
    }),
  ),
  {
    ...passes,
    title: 'a server under a shell',
    fault: { kind: 'kill' },
    adapter: { command: ['sh', '-c', 'setsid node store.mjs {node} {dir} {client} {peer}; true'] },
    says: /"nodes killed":1/,
  },
];

const clocks: readonly SetUp[] = [
  ...['process', 'preloaded'].flatMap((clock): SetUp[] => {
    const common = {
      fault: { kind: 'clock' },
      needs: 'compiler',
      adapter: { clock },
      isNightly: clock === 'preloaded',
    } as const;
    return [
      {
        ...common,
        ...inconclusive,
        title: `direct system calls (${clock})`,
        setup: 'syscall',
        says: /never read the skewed clock/,
      },
      { ...common, ...passes, title: `the C library (${clock})`, says: /"skewed clocks read":1/ },
    ];
  }),
  {
    title: 'a jump, and only timers',
    world: 'sim',
    fault: { kind: 'clock' },
    setup: 'memory+timer',
    exitCode: 0,
    says: /did not read the wall clock/,
  },
  {
    title: 'a drift, and only timers',
    world: 'sim',
    fault: { kind: 'clock', mode: 'drift' },
    setup: 'memory+timer',
    exitCode: 0,
    says: /"clock reads"/,
  },
];

const disks: readonly SetUp[] = [
  {
    ...passes,
    title: 'a store in memory with a named log',
    fault: { kind: 'disk' },
    setup: 'memory+log-outside',
    adapter: { env: { SETUP: '{setup}', TMPDIR: '{home}' }, logs: { files: ['access.log'] } },
    says: /n1 wrote nothing/,
    isNightly: true,
  },
  ...['tmpdir', 'cwd+log-inside', 'cwd+pid-file', 'sibling', 'far+open'].map((place, i) => ({
    ...inconclusive,
    title: `files in ${place}`,
    fault: powerLoss,
    setup: `no-sync+${place}`,
    says: stray,
    isNightly: i > 1,
  })),
  {
    ...inconclusive,
    title: 'files that are not found',
    fault: powerLoss,
    setup: 'no-sync+far+pid-file',
    says: /n1 wrote nothing to the data directory/,
  },
  {
    title: 'files in tmpdir',
    world: 'sim',
    fault: powerLoss,
    setup: 'no-sync+tmpdir',
    exitCode: 1,
    says: /"bytes at risk":[1-9]/,
  },
  {
    ...inconclusive,
    title: 'files in tmpdir',
    fault: { kind: 'disk' },
    setup: 'tmpdir',
    says: stray,
  },
  {
    ...inconclusive,
    title: 'only a pid file',
    fault: { kind: 'damage' },
    request: { nodes: 3 },
    entry: { target: 'n1' },
    setup: 'tmpdir+pid-file',
    says: stray,
    isNightly: true,
  },
  {
    title: 'only a pid file',
    world: 'sim',
    fault: { kind: 'damage' },
    request: { nodes: 3 },
    entry: { target: 'n1' },
    setup: 'tmpdir+pid-file',
    exitCode: 2,
    says: /wrote nothing to the data directory/,
  },
  {
    title: 'between two writes',
    world: 'sim',
    fault: { kind: 'disk' },
    entry: { for: 1 },
    exitCode: 2,
    says: /did not write to the disk during the fault/,
  },
  ...['cwd', 'TMPDIR'].map((place) => ({
    ...inconclusive,
    title: `a Maelstrom node with files in ${place}`,
    fault: powerLoss,
    maelstrom: place,
    says: /outside its data directory.*counter/,
    isNightly: place !== 'cwd',
  })),
  {
    ...passes,
    title: 'a sound Maelstrom node',
    fault: powerLoss,
    maelstrom: 'DISSENT_DATA_DIR',
    says: /"disks in use":1/,
    isNightly: true,
  },
  ...(['real', 'sim'] as const).flatMap((world): SetUp[] => [
    {
      title: 'a store that syncs everything and logs elsewhere',
      world,
      fault: powerLoss,
      setup: 'log-outside',
      exitCode: 0,
      says: /"disks in use":1/,
    },
    {
      title: 'a store that reports errors',
      world,
      fault: { kind: 'disk' },
      exitCode: 0,
      says: /"I\/O calls failed"/,
      isNightly: world === 'real',
    },
    {
      ...pair,
      title: 'a store in memory',
      world,
      fault: powerLoss,
      setup: 'memory',
      exitCode: 0,
      says: /n2 wrote nothing/,
    },
  ]),
  {
    ...passes,
    title: 'a declared store in memory that logs',
    fault: { kind: 'disk' },
    setup: 'memory+log-outside',
    adapter: { excludeFaults: ['power-loss'] },
    says: /n1 wrote nothing/,
    isNightly: true,
  },
];

const ignored = {
  ...pair,
  title: 'a request that changes nothing',
  world: 'sim',
  exitCode: 2,
} as const;

const operations: readonly SetUp[] = [
  {
    ...ignored,
    fault: { kind: 'membership', change: 'remove' },
    adapter: { add: 'true', remove: 'true', members: 'echo n1 n2' },
    says: /did not confirm members/,
  },
  {
    ...ignored,
    fault: { kind: 'transfer' },
    adapter: { transfer: 'true' },
    says: /did not transfer leadership/,
  },
  {
    ...ignored,
    fault: { kind: 'maintenance' },
    adapter: { maintenance: { compact: 'true' } },
    says: /compact on n2/,
  },
  { ...ignored, fault: { kind: 'upgrade', options: { setup: 'sound' } }, says: /the same command/ },
  {
    ...ignored,
    title: 'no occasion to lie',
    fault: { kind: 'byzantine', lies: 'silence' },
    request: { system: 'pbft', nodes: 4 },
    entry: { target: 'n2', for: 1 },
    says: /none of these Byzantine behaviours/,
  },
];

export const setUps: readonly SetUp[] = [
  ...network,
  ...processes,
  ...clocks,
  ...disks,
  ...operations,
];
