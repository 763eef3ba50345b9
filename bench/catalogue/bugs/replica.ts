/** The bugs of a Raft server in C++, most of which are in its own I/O. */

import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { defaultCache, hashOf } from '../../protocol-bugs/build.ts';
import { type Bug, usualCpuSeconds } from '../bug.ts';

const fixture = join(import.meta.dirname, '..', '..', '..', 'test', 'fixtures', 'replica');

const defects = {
  'half-elects': 'half of an even cluster elects a leader',
  'wall-lease': 'a lease follows the wall clock',
  'ignores-error': 'a node goes on after a failed write to its log',
  wedges: 'a follower whose disk was full ignores all messages until it restarts',
  'read-only-leader': 'a leader refuses all requests after a disk error, but keeps leading',
  'lazy-follower': 'a follower never syncs its entries',
  'late-sync': 'a node syncs after it has sent its messages',
  'unlinks-first': 'a compaction deletes the log before it renames the new one',
  'unsynced-rename': 'a compaction does not sync the directory',
  'keeps-tail': 'recovery appends after a torn record',
  merges: 'an installed snapshot keeps deleted keys',
  'drops-empty': 'a follower does not apply an empty value',
  reapplies: 'the state is stored without its index, so a restart applies entries again',
  'big-batch': 'a leader sends its whole backlog in a message that is too large',
};

/** These need the operations of `members.yaml`. */
const operationDefects = {
  'stale-ack': 'an acknowledgement from before a replacement counts for the empty node',
  'old-command': 'the second build does not apply the commands of the first',
  'new-command': 'the first build does not apply the commands of the second',
  'first-quorum': 'the size of a quorum grows only at a restart',
  'keeps-removed': 'after a restart, removed nodes count as voters again',
  'concurrent-changes': 'a leader accepts a membership change while another is uncommitted',
};

function built(): string {
  const source = join(fixture, 'replica.cc');
  const folder = join(defaultCache, hashOf(readFileSync(source, 'utf8')));
  const binary = join(folder, 'replica');
  mkdirSync(folder, { recursive: true });
  for (const file of ['replica.yaml', 'members.yaml'])
    copyFileSync(join(fixture, file), join(folder, file));
  if (!existsSync(binary)) {
    console.error(`building ${binary}`);
    // Another benchmark may be building it too.
    const temporary = `${binary}.${process.pid}`;
    execFileSync('g++', ['-std=c++23', '-w', '-static', source, '-o', temporary]);
    renameSync(temporary, binary);
  }
  return folder;
}

export const replicaBugs = Object.entries({ ...defects, ...operationDefects }).map(
  ([name, defect]): Bug => {
    const twin = name === 'wall-lease' ? 'lease' : 'none';
    const adapter = name in operationDefects ? 'members' : 'replica';
    return {
      name: `replica-${name}`,
      defect,
      origin: 'planted in a Raft server in C++',
      part: 'servers',
      cpuSeconds: usualCpuSeconds.servers,
      twinKey: `${adapter} ${twin}`,
      write: (_, variant) => ({
        adapter: join(built(), `${adapter}.yaml`),
        systemOptions: { bug: variant === 'bug' ? name : twin },
      }),
    };
  },
);
