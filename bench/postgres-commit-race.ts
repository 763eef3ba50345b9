/**
 * Reproduces the G2-item of docs/sql.md without the harness, on a local scratch server whose
 * processes gdb may attach to:
 *
 *     node bench/postgres-commit-race.ts postgres://postgres@127.0.0.1:5432/postgres
 */

import { execa } from 'execa';
import { Client } from 'pg';

const [url] = process.argv.slice(2);
if (url === undefined) throw new Error('usage: node bench/postgres-commit-race.ts URL');

async function connect() {
  const client = new Client(url);
  await client.connect();
  const send = async (text: string) => (await client.query<{ v: number }>(text)).rows[0]?.v;
  return {
    send,
    begin: () => send('BEGIN ISOLATION LEVEL SERIALIZABLE'),
    read: (key: string) => send(`SELECT v FROM commit_race WHERE k = '${key}'`),
    write: (key: string) => send(`UPDATE commit_race SET v = 1 WHERE k = '${key}'`),
    [Symbol.asyncDispose]: () => client.end(),
  };
}

type Session = Awaited<ReturnType<typeof connect>>;

/** Stops the backend once its commit is visible, as a busy scheduler may. Returns its release. */
async function pausedCommit({ send }: Session): Promise<() => Promise<unknown>> {
  const pid = await send('SELECT pg_backend_pid() AS v');
  const gdb = execa('gdb', ['-q', '-nx', '-iex', 'set debuginfod enabled off', '-p', `${pid}`]);
  gdb.stdin.write('handle SIGUSR1 nostop\nbreak ReleasePredicateLocks\ncontinue\n');
  let commit: Promise<unknown> | undefined;
  for await (const line of gdb.stdout.iterator({ destroyOnReturn: false })) {
    if (String(line).includes('Continuing')) commit = send('COMMIT');
    if (String(line).includes('Breakpoint 1,')) break;
  }
  return () => {
    gdb.stdin.end('detach\n');
    gdb.stdout.resume();
    return Promise.all([gdb, commit]);
  };
}

async function race(isPaused: boolean): Promise<string> {
  await using t1 = await connect();
  await using t2 = await connect();
  await using t3 = await connect();
  await t1.send('CREATE TABLE commit_race (k text PRIMARY KEY, v int)');
  try {
    await t1.send("INSERT INTO commit_race VALUES ('x', 0), ('y', 0)");
    for (const session of [t1, t2, t3]) await session.begin();
    const seenByT1 = await t1.read('x');
    await t1.write('y');
    await t2.write('x');
    const resume = isPaused ? await pausedCommit(t2) : undefined;
    if (!isPaused) await t2.send('COMMIT');
    const x = await t3.read('x');
    await t1.send('COMMIT');
    await resume?.();
    const y = await t3.read('y');
    await t3.send('COMMIT');
    return `all committed; T1 read x = ${seenByT1}, T3 read x = ${x} and y = ${y}`;
  } catch (error) {
    return String(error);
  } finally {
    await t1.send('DROP TABLE commit_race');
  }
}

console.log(`without the pause: ${await race(false)}`);
console.log(`with the pause: ${await race(true)}`);
