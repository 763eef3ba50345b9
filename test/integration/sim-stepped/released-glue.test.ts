/** Users keep the glue that `init` copied, so each release's must run a correct node. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { needGo } from '../sim-go/support.ts';
import { shareCrates, useProjects } from './support.ts';

const test = 'test --seed 1 --nodes 3 --time 1 --rate 20 --schedule s.json';
const inLoop = `${test} --sim-options {"stepLoop":{}}`;
const crashes = ['kill', 'power-loss'].map((kind, i) => ({
  at: 300 * (i + 1),
  for: 10,
  target: 'all',
  fault: { kind },
}));

const pythonTask = `import asyncio, logging
async def run():
    try:
        await asyncio.sleep(1e6)
    finally:
        logging.critical("FATAL: the task has ended")
serve(lambda io, start: [asyncio.create_task(run()), main(io, start)][1])`;

const rustDrop = (type: string): string =>
  `impl Drop for ${type} { fn drop(&mut self) { eprintln!("FATAL: dropped"); } }\n`;

/** By glue: its node, and edits after which that prints a fatal line if it ever ends. */
const nodes: Record<string, readonly [file: string, ...edits: [string | RegExp, string][]]> = {
  'typescript-async': [
    'node.mts',
    ['const store', "void new Promise(() => {}).finally(() => console.error('FATAL: ended')); $&"],
  ],
  python: ['node.py', ['    def tick', '    def __del__(self): print("FATAL: deleted")\n$&']],
  'python-async': ['node.py', ['serve(main)', pythonTask]],
  'go-async': [
    'main.go',
    ['return n\n', 'go func() { defer println("FATAL: ended"); <-make(chan int) }(); $&'],
  ],
  rust: ['src/main.rs', ['fn main', `${rustDrop('Replica')}$&`]],
  'rust-tokio': [
    'src/main.rs',
    ['fn main', `struct Guard; ${rustDrop('Guard')}$&`],
    ['let mut store', 'let _guard = Guard; $&'],
  ],
};

/** Each compiled node costs a build, so the gate has one for each language. */
const isInGate = (release: string, glue: string): boolean =>
  !/^(?:go|rust)/.test(glue) || (release === '0.9.0' && glue !== 'rust-tokio');

describe('released glue', () => {
  const create = useProjects();

  function projectOf(release: string, glue: string): ReturnType<typeof create> {
    const project = create();
    const archive = join(import.meta.dirname, `released-glue/${release}.tar.gz`);
    execFileSync('tar', ['-xzf', archive, '--strip-components=2', `./${glue}`], project);
    const [file, ...edits] = nodes[glue];
    project.edit(`dissent-node/${file}`, /.*TODO: delete this line.*/, '');
    // That glue does not mark the output of `__del__`.
    if (release === '0.10.0' && glue === 'python') edits.length = 0;
    for (const [old, replacement] of edits) project.edit(`dissent-node/${file}`, old, replacement);
    project.schedule(...crashes);
    return project;
  }

  for (const release of ['0.9.0', '0.10.0']) {
    for (const glue of Object.keys(nodes)) {
      const tag = isInGate(release, glue) ? '' : ' @nightly';
      it(`of ${release} runs a correct ${glue} node through crashes${tag}`, async function () {
        if (glue.startsWith('go')) needGo(this);
        const project = projectOf(release, glue);
        if (glue.startsWith('rust')) shareCrates(this, project);
        assert.match(await project.dissent(inLoop), /✓.*power-loss +tested/s);
      });
    }
  }

  it('of 0.9.0 is not blamed in the other simulator, but is for a task that ends', async () => {
    const { dissent, edit } = projectOf('0.9.0', 'python-async');
    assert.match(await dissent(test), /crash-cleanup/);
    edit('dissent-node/node.py', '1e6', '0.1');
    assert.match(await dissent(inLoop, 1), /the task has ended/);
  });

  it('of 0.9.0 is blamed for a fatal line in a recovery once the nodes are isolated', async () => {
    const { dissent, edit } = projectOf('0.9.0', 'python');
    edit('dissent-node/node.py', /.*__del__.*/, '');
    edit(
      'dissent-node/node.py',
      /for \w+ in start\["records"\]:\n( +)/,
      '$&print("FATAL: bad record")\n$1',
    );
    assert.match(await dissent(inLoop), /crash-cleanup/);
    const isolated = `${test} --sim-options {"stepLoop":{"isolated":true}}`;
    assert.match(await dissent(isolated, 1), /bad record/);
  });

  it('of 0.10.0 is blamed for a fatal line in a recovery', async () => {
    const { dissent, edit } = projectOf('0.10.0', 'python');
    edit('dissent-node/node.py', 'self.store.apply(io,', 'print("FATAL: bad record"); $&');
    assert.match(await dissent(inLoop, 1), /bad record/);
  });
});
