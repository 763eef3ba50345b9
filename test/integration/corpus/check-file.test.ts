import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { checkFile } from '#src/check/check-file';
import { useCpuClock } from '#test/support/clock';
import { corpusFolder, filesBelow } from '#test/support/corpus';

/** Far more than any file outside `hard` needs, so that machine load does not matter. */
const timeLimitMs = 60_000;

/**
 * Files with so much concurrency on one key that the search takes seconds to hours. They get a
 * short limit and may be `unknown`, but any other verdict must be correct.
 */
const hardLimitMs = 200;
const hard: ReadonlySet<string> = new Set(
  [
    'wide-50-ghost',
    'wide-50-bad',
    'uwide-50-ok',
    'uwide-50-bad',
    'uwide-100-bad',
    'uinfo-200-bad',
  ].map((name) => join('synthetic', `${name}.jsonl`)),
);

interface Expected {
  readonly file: string;
  readonly model: string;
  readonly init?: unknown;
  readonly expected: string;
}

const readJson = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'));

/** Maps `valid` to the verdict names in expected.json. */
const verdicts = new Map<unknown, string>([
  [true, 'ok'],
  [false, 'illegal'],
  ['unknown', 'unknown'],
]);

describe('checkFile', () => {
  useCpuClock();
  describe('gives the expected verdicts on the corpus', () => {
    let folder = '';
    before(function () {
      folder = corpusFolder(this);
    });

    async function assertVerdicts(files: readonly Expected[]): Promise<void> {
      assert.notEqual(files.length, 0);
      const wrong: string[] = [];
      const inconclusive: string[] = [];
      for (const { file, expected, ...how } of files) {
        const limit = hard.has(file) ? hardLimitMs : timeLimitMs;
        const result = await checkFile({ ...how, file: join(folder, file), timeLimitMs: limit });
        // Such a history is vacuously linearizable.
        const verdict = result.provesNothing === true ? 'ok' : verdicts.get(result.valid);
        if (verdict === 'unknown') inconclusive.push(file);
        else if (verdict !== expected) wrong.push(`${file} is ${expected}, said ${verdict}`);
        if (result.valid === false) assert.notEqual(result.anomalies.length, 0, file);
      }
      assert.deepEqual(wrong, []);
      if (inconclusive.length > 0) console.log(`      undecided: ${inconclusive.join(', ')}`);
      assert.deepEqual(
        inconclusive.filter((file) => !hard.has(file)),
        [],
      );
    }

    const porcupine = (prefix: string, model: string): Expected[] => {
      const all = readJson(join(folder, 'porcupine', 'expected.json')) as Record<string, string>;
      return Object.entries(all)
        .filter(([name]) => name.startsWith(prefix))
        .map(([name, expected]) => ({ file: join('porcupine', name), model, expected }));
    };
    const listed = <Entry>(part: string): [string, Entry][] => {
      const { files } = readJson(join(folder, part, 'expected.json')) as {
        files: Record<string, Entry>;
      };
      return Object.entries(files);
    };

    it('etcd logs, a cas register from nil', async () => {
      await assertVerdicts(porcupine('jepsen/', 'cas-register'));
    });

    it('key-value histories', async () => {
      await assertVerdicts(porcupine('kv/', 'kv'));
    });

    it('knossos, registers from the listed values', async () => {
      type Entry = { model: string; init: unknown; expected: string };
      await assertVerdicts(
        listed<Entry>('knossos').map(([name, entry]) => ({
          file: join('knossos', name),
          ...entry,
        })),
      );
    });

    it('synthetic, a cas register from null', async () => {
      const stored = new Set(filesBelow(join(folder, 'synthetic'), '.jsonl'));
      await assertVerdicts(
        listed<{ expected: string }>('synthetic')
          .map(([name, { expected }]) => ({
            file: join('synthetic', name),
            model: 'cas-register',
            expected,
          }))
          .filter(({ file }) => stored.has(join(folder, file))),
      );
    });
  });

  describe('on small histories', () => {
    let folder = '';
    before(() => {
      folder = mkdtempSync(join(tmpdir(), 'dissent-check-'));
    });
    after(() => {
      rmSync(folder, { recursive: true });
    });
    const file = (name: string, content: string) => {
      const path = join(folder, name);
      writeFileSync(path, content);
      return path;
    };
    const check = (path: string, more: object = {}) =>
      checkFile({ file: path, model: 'cas-register', timeLimitMs, ...more });
    const refuses = (promise: Promise<unknown>, message: RegExp) =>
      assert.rejects(
        promise,
        (error: unknown) => error instanceof BadInput && message.test(error.message),
      );

    const lines = (...ops: readonly object[]) =>
      ops.map((op) => `${JSON.stringify(op)}\n`).join('');
    const write = (type: string, value: unknown, process = 0) => ({
      type,
      process,
      f: 'write',
      value,
    });
    const read = (type: string, value: unknown, process = 1) => ({
      type,
      process,
      f: 'read',
      value,
    });
    const stale = [
      write('invoke', 1),
      write('ok', 1),
      write('invoke', 2),
      write('ok', 2),
      read('invoke', null),
      read('ok', 1),
    ];

    it('reports a stale read with its operations', async () => {
      const result = await check(file('stale.jsonl', lines(...stale)));
      assert.deepEqual(
        [result.valid, result.model, result.format, result.operations],
        [false, 'cas-register', 'jsonl', 3],
      );
      assert.ok(result.anomalies.some(({ operations }) => operations.some((op) => op.value === 1)));
      assert.deepEqual(JSON.parse(JSON.stringify(result)).valid, false);
    });

    it('suggests other models when the chosen one lacks an operation', async () => {
      const swap = { process: 0, f: 'cas', value: [1, 2] };
      const swaps = lines(...stale, { ...swap, type: 'invoke' }, { ...swap, type: 'ok' });
      const path = file('swaps.jsonl', swaps);
      await refuses(check(path, { model: 'register' }), /\nnext: .*: cas-register\b(?!.*refusals)/);
    });

    it('reports which history file it read from a directory', async () => {
      mkdirSync(join(folder, 'run'));
      const path = file('run/history.jsonl', lines(...stale));
      assert.equal((await check(join(folder, 'run'))).historyFile, path);
      assert.equal((await check(path)).historyFile, undefined);
      rmSync(join(folder, 'run'), { recursive: true });
    });

    it('takes the initial value into account', async () => {
      const path = file('init.jsonl', lines(read('invoke', null), read('ok', 5)));
      assert.equal((await check(path)).valid, false);
      assert.equal((await check(path, { init: 5 })).valid, true);
    });

    it('suggests --init only if no initial value was given', async () => {
      const path = file('missing.jsonl', lines(read('invoke', null), read('ok', 7)));
      const explained = async (more: object): Promise<string> => {
        const { valid, anomalies } = await check(path, more);
        assert.equal(valid, false);
        return anomalies.map(({ explanation }) => explanation).join();
      };
      assert.match(await explained({}), /add --init 7/);
      assert.doesNotMatch(await explained({ init: 5 }), /--init/);
    });

    it('warns that reads without a value were not checked', async () => {
      const path = file('nil.jsonl', lines(read('invoke', null), read('ok', null)));
      assert.deepEqual((await check(path)).warnings, []);
      const result = await check(path, { init: 5 });
      assert.deepEqual(
        [result.valid, result.operations, result.checkedOperations],
        ['unknown', 1, 0],
      );
      assert.match(result.warnings.join(), /1 successful reads .* were not checked/);
    });

    it('forwards parser warnings', async () => {
      const path = file(
        'torn.jsonl',
        `${lines(...stale.slice(0, 4), read('invoke', null), read('ok', 2))}{"type":"inv`,
      );
      const result = await check(path);
      assert.equal(result.valid, true);
      assert.deepEqual(result.warnings.length, 1);
      assert.match(result.warnings[0] ?? '', /torn\.jsonl:7: the last line is truncated/);
    });

    it('checks unmarked [key value] tuples key by key, as if each had its own history', async () => {
      const op = (process: number, type: string, f: string, value: string) =>
        `{:process ${process} :type :${type} :f :${f} :value ${value}}\n`;
      const text =
        op(0, 'invoke', 'write', '[1 7]') +
        op(0, 'ok', 'write', '[1 7]') +
        op(0, 'invoke', 'write', '[2 8]') +
        op(0, 'ok', 'write', '[2 8]') +
        op(1, 'invoke', 'read', '[1 nil]');
      const good = await check(file('good.edn', text + op(1, 'ok', 'read', '[1 7]')));
      assert.equal(good.valid, true);
      assert.match(good.warnings.join(), /tuples/);
      const bad = await check(file('bad.edn', text + op(1, 'ok', 'read', '[1 8]')));
      assert.equal(bad.valid, false);
    });

    it('rejects missing, empty and malformed input', async () => {
      const good = file('good.jsonl', lines(...stale));
      await refuses(check(join(folder, 'none.jsonl')), /there is no such file/);
      await refuses(check(folder), /is a directory/);
      await refuses(check(file('empty.jsonl', '')), /no operations in it/);
      await refuses(check(file('empty.edn', '[]')), /no operations in it/);
      await refuses(check(file('empty', '')), /cannot tell the format .* it is empty/);
      await refuses(check(file('words.txt', 'hello\n')), /cannot tell the format/);
      await refuses(check(good, { format: 'xml' }), /unknown format "xml"/);
      await refuses(check(good, { model: 'banana' }), /banana.*cas-register/s);
      await refuses(check(good, { timeLimitMs: 0 }), /time limit 0/);
      await refuses(
        check(good, { model: 'multi-register' }),
        /good\.jsonl: operation 0: write 1 .*Allowed: txn/,
      );
      await refuses(check(good, { format: 'edn' }), /good\.jsonl:1: not EDN/);
      await refuses(
        check(file('impossible.jsonl', lines(...stale.slice(0, 2), write('ok', 1)))),
        /impossible\.jsonl:3: ok write 1 by process 0: a completion without an invocation/,
      );
    });
  });
});
