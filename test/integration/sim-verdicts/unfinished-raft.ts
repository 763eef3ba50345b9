import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useProjects } from '../sim-stepped/support.ts';

export type Edit = readonly [file: string, old: string | RegExp, replacement: string];

/** Returns a function that runs a command on the guide's Raft, cut back to one stage. */
export function useUnfinishedRaft() {
  const create = useProjects();
  return async (stage: string, line: string, exitCode: number, ...edits: Edit[]) => {
    const { cwd, dissent, edit, schedule } = create();
    cpSync('examples/basic-raft/src', join(cwd, 'src'), { recursive: true });
    writeFileSync(join(cwd, 'package.json'), '{ "name": "basic-raft", "type": "module" }');
    await dissent('init --stepped typescript-sockets');
    const guide = readFileSync('docs/guide-raft.md', 'utf8');
    const [, node] = /\/\/ dissent-node\/node.mts\n(.*?)```/s.exec(guide);
    writeFileSync(join(cwd, 'dissent-node/node.mts'), node);
    edit(
      'dissent.yaml',
      /# electionTimeoutMs: .*/,
      `electionTimeoutMs: 500\nimplemented: ${stage}`,
    );
    edit('dissent.yaml', /# (leader|candidate|follower):/g, '$1:');
    schedule({ at: 100, for: 3000, target: 'leader', fault: { kind: 'partition' } });
    edit('src/storage.js', /fs.writeFileSync.*/, '');
    if (stage === 'elections') {
      edit('src/raft.js', 'propose(command) {', "$& throw new Error('not implemented');");
      edit('src/raft.js', /\{ \.\.\.previous, entries, .*\}/, '{}');
      edit('src/raft.js', '// Committed entries are certain', 'return; $&');
    }
    for (const one of edits) edit(...one);
    return dissent(line, exitCode);
  };
}
