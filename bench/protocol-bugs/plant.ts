/** Plants bugs in Rust sources. Each is active only if the variable PLANTED_BUG names it. */

import type { Schedule } from '#nemesis/schedule/schedule';

/** `operations` is the Raft server with its administrative requests. */
export const servers = ['raft', 'paxos', 'operations'] as const;
/** The Go server `etcd` has only mutants. */
export const mutatedServers = [...servers, 'etcd'] as const;
export type Server = (typeof mutatedServers)[number];

export interface Edit {
  /** The crate (`raft`, `omnipaxos` or `server`), and a path below its `src`. */
  readonly file: string;
  /** The name of a function. The first `anchor` after its start is replaced. */
  readonly fn: string;
  readonly anchor: string;
  /** `$&` stands for the anchor, and `BUG` for whether the bug is active. */
  readonly text: string;
}

export interface Bug {
  readonly server: Server;
  readonly name: string;
  readonly summary: string;
  readonly edits: readonly Edit[];
  /** Shows its harm, if the server's own scheduler cannot. */
  readonly schedule?: Schedule;
}

const selector = `
fn planted_bug() -> &'static str {
    static NAME: std::sync::OnceLock<String> = std::sync::OnceLock::new();
    NAME.get_or_init(|| std::env::var("PLANTED_BUG").unwrap_or_default())
}
`;

/** Changes `files`, which holds contents by path. */
export function plant(files: Map<string, Buffer>, { name, edits }: Bug): void {
  for (const { file, fn, anchor, text } of edits) {
    const path = file.replace('/', '/src/');
    const source = files.get(path)?.toString() ?? '';
    const start = source.indexOf(`fn ${fn}(`);
    if (start < 0 || !source.includes(anchor, start)) {
      throw new Error(`${path} has no "${anchor}" in ${fn}`);
    }
    const replacement = text.replaceAll('BUG', `(planted_bug() == "${name}")`);
    const edited = source.slice(0, start) + source.slice(start).replace(anchor, replacement);
    files.set(path, Buffer.from(edited.endsWith(selector) ? edited : edited + selector));
  }
}
