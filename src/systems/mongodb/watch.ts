/** Change streams. A revision is a cluster time, as seconds × 1 000 000 + increment. */

import { randomUUID } from 'node:crypto';
import type { ClientSession, Db, Document, MongoClient, Timestamp } from 'mongodb';
import {
  aborted,
  type ChangeFeed,
  type Connect,
  type Run,
  type WatchBatch,
  type WorkloadClient,
  watchClient,
} from '../../adapter/system.ts';
import { beforeCommit, classified, collectionIn, openWithConcerns } from './client.ts';

type Changes = Parameters<ChangeFeed['write']>[0];
type Event = NonNullable<WatchBatch['events']>[number];

const perSecond = 1_000_000;
const revisionOf = ({ t, i }: Timestamp): number => t * perSecond + i;

/** ChangeStreamHistoryLost, and CappedPositionLost for a stream that the oplog has overtaken. */
const historyLost: ReadonlySet<unknown> = new Set([286, 136]);
const awaitMs = 100;

/**
 * By run, and by the revision that follows them: the latest resume tokens. A client that reconnects
 * finds its token here.
 */
const resumeTokens = new WeakMap<Run, Map<number, unknown>>();
const tokensKept = 1000;

class Feed implements ChangeFeed {
  readonly #client: MongoClient;
  readonly #db: Db;
  readonly #collection: string;
  readonly #prefix: string;
  readonly #tokens: Map<number, unknown>;

  constructor(client: MongoClient, run: Run) {
    const { dbName, collectionName } = collectionIn(client);
    this.#client = client;
    this.#db = client.db(dbName);
    this.#collection = collectionName;
    this.#prefix = `${run.prefix}/`;
    this.#tokens = resumeTokens.get(run) ?? new Map();
    resumeTokens.set(run, this.#tokens);
  }

  /** Returns false if the key to delete is missing. */
  async #apply(key: string, value: unknown, session: ClientSession): Promise<boolean> {
    const documents = this.#db.collection<{ _id: string } & Document>(this.#collection);
    const filter = { _id: this.#prefix + key };
    if (value === null) return (await documents.deleteOne(filter, { session })).deletedCount > 0;
    // The nonce makes every write change the document.
    await documents.replaceOne(filter, { value, nonce: randomUUID() }, { session, upsert: true });
    return true;
  }

  write(changes: Changes): Promise<number | null> {
    const entries = Object.entries(changes);
    return this.#client.withSession(async (session) => {
      const [first] = entries;
      if (first !== undefined && entries.length === 1) {
        const hasChanged = await classified(this.#apply(...first, session));
        return hasChanged ? revisionOf(session.operationTime as Timestamp) : null;
      }
      session.startTransaction({ readConcern: { level: 'snapshot' } });
      for (const [key, value] of entries) {
        const hasChanged = await this.#apply(key, value, session).catch((error: unknown) => {
          throw beforeCommit(error);
        });
        // Under snapshot isolation this conflicts with no concurrent insert, so the key might exist
        // after the commit.
        if (!hasChanged) throw aborted('a key to delete is missing');
      }
      // The driver's own commit may be retried, and would then report the time of the retry.
      const commit = { commitTransaction: 1, writeConcern: { w: this.#client.writeConcern?.w } };
      const { operationTime } = await this.#client.db('admin').command(commit, { session });
      return revisionOf(operationTime);
    });
  }

  async read(keys: readonly string[]): ReturnType<ChangeFeed['read']> {
    const { cursor } = await classified(
      this.#db.command({
        find: this.#collection,
        filter: { _id: { $in: keys.map((key) => this.#prefix + key) } },
        batchSize: keys.length + 1,
        readConcern: { level: 'snapshot' },
      }),
    );
    const entries = (cursor.firstBatch as Document[]).map(({ _id, value }) => [
      _id.slice(this.#prefix.length),
      value,
    ]);
    return { revision: revisionOf(cursor.atClusterTime), values: Object.fromEntries(entries) };
  }

  async #startAt(from: number | null): Promise<Document> {
    if (from === null) return {};
    if (this.#tokens.has(from)) return { resumeAfter: this.#tokens.get(from) };
    const { Timestamp } = await import('mongodb');
    const time = { t: Math.floor(from / perSecond), i: from % perSecond };
    return { startAtOperationTime: new Timestamp(time) };
  }

  #eventsOf(changes: readonly Document[]): readonly Event[] {
    return changes.map(({ _id: token, clusterTime, documentKey, fullDocument }) => {
      const revision = revisionOf(clusterTime);
      this.#tokens.set(revision + 1, token);
      if (this.#tokens.size > tokensKept) this.#tokens.delete(Math.min(...this.#tokens.keys()));
      return [revision, documentKey._id.slice(this.#prefix.length), fullDocument?.value ?? null];
    });
  }

  /** Uses commands, because the driver's change streams resume silently. */
  async *watch(from: number | null, signal: AbortSignal): AsyncGenerator<WatchBatch> {
    const collection = this.#collection;
    const pipeline = [
      { $changeStream: await this.#startAt(from) },
      { $match: { 'documentKey._id': { $regex: `^${this.#prefix}` } } },
    ];
    const session = this.#client.startSession();
    const send = async (command: Document): Promise<Document> =>
      (await classified(this.#db.command(command, { session, promoteLongs: false })))['cursor'];
    let id: unknown;
    try {
      const first = await send({ aggregate: collection, pipeline, cursor: {} });
      id = first['id'];
      let held: Document[] = [];
      for (let batch: Document[] = first['firstBatch']; !signal.aborted;) {
        // A batch may end within a transaction, so its last one waits for a later event or an empty
        // batch.
        const all = [...held, ...batch];
        const last = batch.at(-1)?.['clusterTime'];
        const end = all.findLastIndex(({ clusterTime }) => !last?.equals(clusterTime)) + 1;
        held = all.slice(end);
        yield { events: this.#eventsOf(all.slice(0, end)) };
        const maxTimeMS = held.length > 0 ? 1 : awaitMs;
        batch = (await send({ getMore: id, collection, maxTimeMS }))['nextBatch'];
      }
    } catch (error) {
      if (!historyLost.has(Object(error).code)) throw error;
      yield { compacted: revisionOf(Object(error).operationTime) };
    } finally {
      if (id !== undefined) await send({ killCursors: collection, cursors: [id] }).catch(() => 0);
      await session.endSession();
    }
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}

export const watch: Connect<WorkloadClient<'watch'>> = async (address, at, run) =>
  watchClient(new Feed(await openWithConcerns(address, at), run));
