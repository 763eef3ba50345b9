/**
 * Code that Raft and Multi-Paxos share: exactly-once sessions, the state machine and request
 * routing.
 */

import type { Mutant } from '../mutant.ts';

const sessions = 'src/builtin/consensus/state-machine/sessions.ts';
const kv = 'packages/core/kv/kv.ts';
const command = 'packages/core/kv/command.ts';
const replica = 'src/builtin/consensus/logged-replica.ts';

const dedupe = {
  file: sessions,
  find: '  if (sequence === known.sequence && known.result !== undefined) {',
  replace: '  if (sequence < known.sequence && known.result !== undefined) {',
};

export const sessionMutants: readonly Mutant[] = [
  {
    id: 'C01',
    title: 'a retried command is applied twice',
    class: 'B',
    algorithm: 'both',
    breaks: ['I20'],
    edits: [dedupe],
    reach: 'real+sim',
    source: 'dissertation figure 6.2; redisraft#52',
    workloads: ['append', 'counter', 'register'],
    why: 'A retry after a lost response is not deduplicated. Needs a leader change with commands in flight, and clients that retry.',
  },
  {
    id: 'C02',
    title: 'deduplicates when proposing, not when applying',
    class: 'B',
    algorithm: 'both',
    breaks: ['I20'],
    edits: [
      dedupe,
      {
        file: replica,
        find: '  perform(replica, replica.core.step(inputOf(nowMs, request, body)));',
        replace: `  if (body.kind === 'command' && replica.machine.isRepeated(body)) {
    const { sessions } = replica.machine.snapshot() as {
      readonly sessions: readonly (readonly [number, { readonly result: ClientResponse }])[];
    };
    const known = new Map(sessions).get(body.session);
    if (known !== undefined) return answer(replica, request, known.result);
  }
  perform(replica, replica.core.step(inputOf(nowMs, request, body)));`,
      },
    ],
    reach: 'real+sim',
    source: 'Raft dissertation 6.3',
    workloads: ['append', 'counter', 'register'],
    why: 'A command is appended twice if it is retried before its first entry is applied. Needs a slow commit and a short client timeout, or entries from both an old and a new leader.',
  },
  {
    id: 'C03',
    title: 'executes a command with a stale sequence number',
    class: 'B',
    algorithm: 'both',
    breaks: ['I20'],
    edits: [
      {
        file: sessions,
        find: "  if (sequence < known.sequence) return { kind: 'error', code: 'sequence-stale' };\n",
        replace: '',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['append', 'register', 'counter'],
    why: "A retry that is delayed until after the client's next command is applied a second time. Needs delayed or duplicated messages, and clients that time out.",
  },
  {
    id: 'C04',
    title: "sessions expire by each replica's local clock",
    class: 'W',
    algorithm: 'both',
    breaks: ['I6', 'I5'],
    edits: [
      {
        file: sessions,
        find: '  /** Whether applying this command now would return a cached result instead of executing it. */',
        replace: `  now(ms: number): void;
  /** Whether applying this command now would return a cached result instead of executing it. */`,
      },
      {
        file: sessions,
        find: '  const table: Table<Result> = { opened: 0, sessions: new Map() };\n  return {',
        replace: `  const table: Table<Result> = { opened: 0, sessions: new Map() };
  const used = new Map<number, number>();
  let nowMs = 0;
  return {
    now: (ms: number) => {
      nowMs = ms;
    },`,
      },
      {
        file: sessions,
        find: `    apply: (command) =>
      command.kind === 'open-session'
        ? open(table, maxSessions)
        : applyOnce(table, machine, command),`,
        replace: `    apply: (command) => {
      if (command.kind === 'open-session') {
        const opened = open(table, maxSessions);
        used.set(table.opened, nowMs);
        return opened;
      }
      if (nowMs - (used.get(command.session) ?? nowMs) > 600) table.sessions.delete(command.session);
      used.set(command.session, nowMs);
      return applyOnce(table, machine, command);
    },`,
      },
      {
        file: replica,
        find: '  const { nowMs } = input;\n',
        replace: '  const { nowMs } = input;\n  replica.machine.now(nowMs);\n',
      },
    ],
    reach: 'real+sim',
    source: 'dissertation 6.3',
    workloads: ['append', 'register'],
    why: 'A replica that applies entries late (after a partition, pause or restart) disagrees with the others on which sessions have expired, so their states diverge.',
    needs: { faults: ['kill', 'pause', 'partition'] },
  },
  {
    id: 'C08',
    title: 'loss of leadership is reported as a definite failure',
    class: 'B',
    algorithm: 'both',
    breaks: ['linearizable', 'aborted-read'],
    edits: [
      {
        file: command,
        find: "  'lost-leadership': { definite: false },",
        replace: "  'lost-leadership': { definite: true },",
      },
    ],
    reach: 'real+sim',
    source: 'nebula#3880; Jepsen redis-raft',
    workloads: ['register', 'append'],
    why: 'The command was appended and the next leader may commit it, so a read observes a failed write. Needs a client that stops retrying soon after a leader change.',
  },
  {
    id: 'C08f',
    title: 'a forwarding timeout is reported as a definite failure',
    class: 'B',
    algorithm: 'both',
    breaks: ['linearizable', 'aborted-read'],
    edits: [
      {
        file: command,
        find: "  'forward-timeout': { definite: false },",
        replace: "  'forward-timeout': { definite: true },",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: 'The leader received the command, but its response was lost. Needs a one-way partition from the leader to the follower.',
    needs: { faults: ['partition'] },
  },
  {
    id: 'C09',
    title: 'the replicated state depends on the reads that a node has served',
    class: 'W',
    algorithm: 'both',
    breaks: ['I6'],
    edits: [
      {
        file: kv,
        find: '  let values = new Map<string, Value>();\n',
        replace: '  let values = new Map<string, Value>();\n  let work = 0;\n',
      },
      {
        file: kv,
        find: '      respond(() => {\n',
        replace: `      respond(() => {
        work += 1;
        if (work % 64 === 0) values.delete([...values.keys()][0] ?? '');
`,
      },
      {
        file: kv,
        find: '    query: (query) => respond(() => executeQuery(values, query)),',
        replace: `    query: (query) => {
      work += 1;
      return respond(() => executeQuery(values, query));
    },`,
      },
    ],
    reach: 'real+sim',
    source: 'state machines with clocks, caches and random numbers in them',
    workloads: ['register', 'append'],
    why: 'A periodic cleanup counts operations, including reads, which only the leader executes, so replicas delete different keys. No fault is needed.',
  },
  {
    id: 'C13',
    title: 'a new leader starts with an empty state',
    class: 'B',
    algorithm: 'both',
    breaks: ['I30', 'I6'],
    edits: [
      {
        file: replica,
        find: `  handle(replica, input);
  if (replica.handedTo`,
        replace: `  const before = replica.core.status().role;
  handle(replica, input);
  if (before !== 'leader' && replica.core.status().role === 'leader') {
    replica.machine.restore({ opened: 0, sessions: [], machine: [] });
  }
  if (replica.handedTo`,
      },
    ],
    reach: 'real+sim',
    source: 'redisraft#14',
    workloads: ['register', 'append'],
    why: 'Everything is lost on every failover.',
  },
  {
    id: 'C14',
    title: 'accepts a response addressed to an earlier incarnation',
    class: 'B',
    algorithm: 'both',
    breaks: ['I22', 'linearizable'],
    edits: [
      {
        file: replica,
        find: '      if (message.incarnation !== replica.setup.incarnation) return;\n',
        replace: '',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register', 'append'],
    why: "Request ids restart at 1, so the leader's response to the previous incarnation is delivered for an unrelated request. Needs a quick restart of a follower with requests in flight.",
    needs: { faults: ['kill'] },
  },
  {
    id: 'C15',
    title: 'an expired session is silently reopened',
    class: 'B',
    algorithm: 'both',
    breaks: ['I20', 'I6'],
    edits: [
      {
        file: sessions,
        find: "  if (known === undefined) return { kind: 'error', code: 'session-unknown' };",
        replace: `  if (known === undefined) {
    table.sessions.set(session, { sequence: 0 });
    return applyOnce(table, machine, { kind: 'command', session, sequence, command });
  }`,
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['append', 'counter', 'register'],
    why: "The session's deduplication state is gone, so its latest command can be applied twice (dissertation 6.3 warns of this). Needs more clients than the session limit, and a delayed command.",
  },
  {
    id: 'C16',
    title: 'an append to a list of sixteen elements overwrites the last one',
    class: 'B',
    algorithm: 'both',
    breaks: ['linearizable', 'I6'],
    edits: [
      {
        file: kv,
        find: '  view.set(key, [...list, value ?? null]);\n  return list.length + 1;',
        replace: `  if (list.length > 0 && list.length % 16 === 0) list.length -= 1;
  view.set(key, [...list, value ?? null]);
  return list.length + 1;`,
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['append'],
    why: 'All replicas lose the same elements, so they agree and the log invariants hold. Only a check against the acknowledged appends detects it.',
  },
  {
    id: 'C17',
    title: 'compare-and-set on a missing key matches any expected value',
    class: 'B',
    algorithm: 'both',
    breaks: ['linearizable'],
    edits: [
      {
        file: kv,
        find: '      if (!equalJson(view.get(keyOf(command.key)), command.from ?? null)) return false;',
        replace: `      if (
        view.get(keyOf(command.key)) !== null &&
        !equalJson(view.get(keyOf(command.key)), command.from ?? null)
      ) {
        return false;
      }`,
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'All replicas agree on the wrong result. Needs a compare-and-set before the first write to its key.',
  },
  {
    id: 'P27',
    title: 'followers serve reads from their local state',
    class: 'B',
    algorithm: 'both',
    breaks: ['I17', 'linearizable'],
    edits: [
      {
        file: replica,
        find: '  } else if (leader === undefined || leader === self) {',
        replace: `  } else if (body.kind === 'query') {
    replyToClient(replica, request, replica.machine.query(body.query));
  } else if (leader === undefined || leader === self) {`,
      },
    ],
    reach: 'real+sim',
    source: 'PMMC 4.5',
    workloads: ['register', 'append'],
    why: 'A follower learns of a commit later than the client that wrote. Latency is enough to expose it; a partition makes it obvious.',
  },
];
