import assert from 'node:assert/strict';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { asyncGoVariables, runtimeFiles } from '#src/adapter/stepped/go/build';
import { runtimeEdits } from '#src/adapter/stepped/go/runtime';
import { summaryOf } from '#src/adapter/stepped/panic';
import { UnshimmedProcess } from '#src/adapter/stepped/unshimmed';
import { needGo } from '../sim-go/support.ts';
import { useProjects } from './support.ts';

const test = 'test --seed 1 --nodes 1 --time 2 --rate 20 --sim-options {"stepLoop":{}}';

const start = (seed = 1, node = 'n1') => ({ type: 'start', node, version: 1, seed });
const tick = (now) => ({ type: 'tick', now });
const delivery = ({ body }) => ({ type: 'message', from: 'n1', body });
let lastId = 0;
const request = (key, value = '', node = 'n1') => ({
  type: 'request',
  node,
  body: { id: ++lastId, key, value },
});
const outline = (effects) => effects.map(({ type, value }) => value ?? type);

/** Returns a function that exchanges one line with the fixture, in which n1 has started. */
function useFixture(hasOverlay: boolean) {
  const project = useProjects();
  let cwd: string;
  let program: UnshimmedProcess;
  function step(...inputs) {
    const line = JSON.stringify(inputs.map((one) => ({ node: 'n1', now: 0, ...one })));
    const { stdout, stderr, failure } = program.exchange(`${line}\n`);
    assert.equal(failure, undefined, stderr);
    return JSON.parse(stdout);
  }
  before(async () => {
    const created = project();
    await created.dissent('init --stepped go-async');
    cwd = join(created.cwd, 'dissent-node');
    cpSync('test/fixtures/async-go/node', cwd, { recursive: true });
    const env = hasOverlay ? await asyncGoVariables(cwd, assert.fail) : {};
    await execa('go build -ldflags=-s -o node *.go', { cwd, env, shell: true });
  });
  beforeEach(() => {
    program = new UnshimmedProcess(['./node'], cwd, {});
    step(start());
  });
  afterEach(() => program.close());

  it('pair a call with its response, handle it once, and let it time out', () => {
    for (const body of [{ Type: 7 }, [1], {}, { _value: 1 }, 'bad']) {
      const [call] = step(request('call', JSON.stringify(body)));
      const [response, ...others] = step(delivery(call), delivery(call));
      assert.deepEqual([response.body.in_reply_to, others], [call.body.msg_id, []]);
      assert.deepEqual(outline(step(delivery(response))), [body === 'bad' ? 'bad call' : body]);
    }
    step(start(2));
    const [late] = step(delivery(step(request('call', '1'))[0]));
    step(start(3));
    step(request('call', '2'));
    assert.deepEqual(step(delivery(late), tick(999)), []);
    assert.deepEqual(outline(step(tick(1000))), ['the call timed out']);
  });
  return step;
}

describe('async nodes in Go', () => {
  const project = useProjects();
  before(function () {
    needGo(this);
  });

  describe('with the overlay', () => {
    const step = useFixture(true);

    it('block only the caller of a write, and whoever needs its mutex', () => {
      const [write, ...others] = step(request('write'), request('write'), request('other'));
      assert.deepEqual([write.async, outline(others)], [true, ['other']]);
      assert.deepEqual(
        step({ type: 'synced' }).map(({ type }) => type),
        ['respond', 'write'],
      );
    });

    it('take the order of goroutines, select, maps and math/rand from the seed', () => {
      const [first, other, again] = [5, 6, 5].map((seed) => {
        step(start(seed));
        return step(request('choices'))[0].value;
      });
      assert.deepEqual(again, first);
      for (const i of [0, 1, 2, 3]) assert.notEqual(other[i], first[i]);
    });

    it('fire a ticker in every period, but once after a pause', () => {
      step(request('tick'));
      assert.equal(step(tick(100)).length, 10);
      assert.equal(step(tick(60_000), tick(60_000)).length, 1);
    });

    it('let time pass for a goroutine that polls', () => {
      assert.deepEqual(step(request('poll'), request('yield')), []);
      assert.deepEqual(outline(step(tick(100))).sort(), ['poll', 'yield']);
    });

    it('free the goroutines of a crashed node', () => {
      const before = outline(step(request('goroutines')));
      step(
        request('write'),
        request('write'),
        request('write'),
        request('tick'),
        request('call', '1'),
      );
      step(start());
      assert.deepEqual(outline(step(request('goroutines'))), before);
    });

    it('blame a panic, a fatal error and an exit on their node, with the place', () => {
      for (const key of ['panic', 'fatal', 'unlock']) {
        step(start(2, 'n2'));
        const effects = step(request(key, '', 'n2'), request('alive'));
        const { node, text } = effects.find(({ type }) => type === 'panic');
        assert.deepEqual([node, effects.at(-1).value], ['n2', 'alive']);
        assert.match(
          summaryOf(text),
          /^panic: (boom|sync: unlock.*) at main\.\S+act.*main\.go:\d+/,
        );
      }
    });

    it('report a socket, a file and a channel between nodes as unsupported', () => {
      for (const key of ['socket', 'file', 'thread']) {
        step(start(), start(2, 'n2'));
        const { what, text } = step(request(key), request(key, '', 'n2')).at(-1);
        assert.equal(what, key);
        assert.match(text, key === 'thread' ? /shares a channel/ : /act \(main\.go:\d+\)/);
      }
    });
  });

  describe('without the overlay', () => {
    const step = useFixture(false);

    it('are not blamed for what needs it', () => {
      assert.deepEqual(
        step(request('write')).map(({ type, async }) => async ?? type),
        ['write', 'respond'],
      );
      const [{ type, text }] = step(request('thread'));
      assert.match(`${type}: ${text}`, /^unsupported: .*overlay/);
    });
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

  it('name the goroutines of a deadlock', async () => {
    const { cwd, dissent, edit } = project();
    writeFileSync(join(cwd, 'a.go'), 'package a\n\nfunc f() {\n\tgo f()\n}\n');
    assert.match(await dissent('init --stepped go'), /a\.go:4 has `go f`/);
    edit('dissent-node/main.go', 'n.Write(request)', '$&; if request.ID > 9 { n.mutex.Lock() }');
    assert.match(
      await dissent(test, 3),
      / s +n1 \(\d+ goroutines\) waiting for a lock.*\n.*n1 \(1 goroutine\) waiting for a lock at .*main\.go:39/,
    );
  });

  it('are not blamed when Go ends the process for a channel of another node', async () => {
    const { dissent, edit } = project();
    await dissent('init --stepped go-async');
    edit('dissent-node/main.go', 'func main', 'var c chan int\n$&');
    edit('dissent-node/main.go', 'return n\n', 'if c == nil { c = make(chan int, 9) }; c <- 1; $&');
    assert.match(await dissent(`${test} --nodes 3`, 2), /cannot control: .*channel.*main\.go/);
  });

  it("connect MIT's lab without an edit, and recover what it saves", async () => {
    const { cwd, dissent, schedule } = project();
    cpSync('test/fixtures/async-go/lab', cwd, { recursive: true });
    assert.match(await dissent('init'), /MIT's Raft lab/);
    schedule({ at: 1000, for: 10, target: 'all', fault: { kind: 'power-loss' } });
    assert.match(
      await dissent(`${test} --workload counter --schedule s.json`),
      /power-loss +tested/,
    );
  });
});
