/**
 * Reads for NATS 2.10, which has no batch gets. Each returns undefined if the responding replica
 * has not applied the marker yet.
 */

import type { JetStreamManager, StoredMsg } from '@nats-io/jetstream';

export interface MarkedRead {
  /** All subjects of the key. */
  readonly filter: string;
  readonly marker: string;
  readonly markedAt: number;
}

type Found = Promise<readonly StoredMsg[] | undefined>;

export function unbatchedReads(manager: JetStreamManager, stream: string) {
  /** An element's message is immutable, so it is cached. Every read still checks that it exists. */
  const fetched = new Map<string, StoredMsg>();

  /**
   * The last value may come from a lagging replica, but every replica has a prefix of the stream,
   * so a successor is always right.
   */
  async function register(subject: string, { filter, markedAt }: MarkedRead): Found {
    let last = await manager.direct.getMessage(stream, { last_by_subj: subject });
    for (let seq = last?.seq ?? 0; seq < markedAt;) {
      const next = await manager.direct.getMessage(stream, { seq: seq + 1, next_by_subj: filter });
      if (next === null) return undefined;
      if (next.subject === subject) last = next;
      seq = next.seq;
    }
    return last === null ? [] : [last];
  }

  async function elements({ filter, marker, markedAt }: MarkedRead): Found {
    const { state } = await manager.streams.info(stream, { subjects_filter: filter });
    if (state.last_seq < markedAt) return undefined;
    const subjects = Object.keys(state.subjects ?? {}).filter((subject) => subject !== marker);
    const messages = await Promise.all(
      subjects.map(
        async (subject) =>
          fetched.get(subject) ?? manager.streams.getMessage(stream, { last_by_subj: subject }),
      ),
    );
    const found = messages.filter((message) => message !== null);
    for (const message of found) fetched.set(message.subject, message);
    return found.length === subjects.length ? found.toSorted((a, b) => a.seq - b.seq) : undefined;
  }

  return { register, elements };
}
