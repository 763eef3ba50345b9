import assert from 'node:assert/strict';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runtimeFiles } from '#src/adapter/stepped/go/build';
import { runtimeEdits } from '#src/adapter/stepped/go/runtime';
import { needGo } from '../sim-go/support.ts';
import { useProjects } from './support.ts';

const test = 'test --seed 1 --nodes 1 --time 2 --rate 20 --sim-options {"stepLoop":{}}';

describe('async nodes in Go', () => {
  const project = useProjects();
  before(function () {
    needGo(this);
  });

  it('fall back with a warning for an unknown or a changed Go, and refuse an old one', () => {
    const { cwd } = project();
    mkdirSync(join(cwd, 'src/runtime'), { recursive: true });
    writeFileSync(join(cwd, 'src', Object.keys(runtimeEdits)[0]), '');
    const warnings = [];
    for (const version of ['go1.99.0', 'go1.26.0'])
      assert.deepEqual(
        runtimeFiles(version, cwd, (text) => warnings.push(text)),
        [],
      );
    assert.match(warnings.join(), /go1\.99\.0.*other releases.*go1\.26\.0.*does not contain/s);
    assert.throws(() => runtimeFiles('go1.24.1', cwd, assert.fail), /too old/);
  });

  it('name the goroutines of a deadlock, in a program that prints in its init', async () => {
    const { cwd, dissent, edit } = project();
    writeFileSync(join(cwd, 'a.go'), 'package a\n\nfunc f() {\n\tgo f()\n}\n');
    assert.match(await dissent('init --stepped go'), /a\.go:4 has `go f`/);
    edit('dissent-node/main.go', 'n.Write(request)', '$&; if request.ID > 9 { n.mutex.Lock() }');
    edit('dissent-node/main.go', '"sync"', '$&; "fmt"');
    edit('dissent-node/main.go', /$/, 'func init() { fmt.Println("banner") }');
    assert.match(
      await dissent(test, 3),
      / s +n1 \(1 goroutine\) holding the lock taken at main\.go:\d+, waiting for a lock at .*main\.go:39.*\n.*n1 \(\d+ goroutines\) waiting/,
    );
  });

  it('are not blamed when Go ends the process for a channel of another node', async () => {
    const { dissent, edit } = project();
    await dissent('init --stepped go-async');
    edit('dissent-node/main.go', 'func main', 'var c chan int\n$&');
    edit('dissent-node/main.go', 'return n\n', 'if c == nil { c = make(chan int, 9) }; c <- 1; $&');
    assert.match(await dissent(`${test} --nodes 3`, 2), /cannot control: .*channel.*main\.go/);
  });

  it("connect MIT's lab without an edit, recover what it saves, and decode replies as gob does", async () => {
    const { cwd, dissent, edit, schedule } = project();
    cpSync('test/fixtures/async-go/lab', cwd, { recursive: true });
    cpSync('test/fixtures/async-go/lab-replies.go', `${cwd}/raft/replies.go`);
    edit('raft/raft.go', '\treturn rf\n', '\tgo rf.compareReplies()\n$&');
    assert.match(await dissent('init'), /MIT's Raft lab/);
    schedule({ at: 1000, for: 10, target: 'all', fault: { kind: 'power-loss' } });
    assert.match(
      await dissent(`${test} --workload counter --schedule s.json`),
      /power-loss +tested/,
    );
  });
});
