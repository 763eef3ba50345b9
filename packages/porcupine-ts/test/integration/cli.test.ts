import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { annotationsOf } from '../../src/cli/annotations.ts';
import { checkEvents } from '../../src/cli/judge.ts';
import { modelNames, subject } from '../../src/cli/subjects.ts';
import { BadInput } from '../../src/errors.ts';
import { pairs, parseHistory } from '../../src/history/index.ts';
import { porcupineInProcess } from '../support/command.ts';

type Event = readonly [
  process: number | string,
  type: string,
  f: string,
  value?: unknown,
  key?: string,
];

const lines = (...events: readonly Event[]): string =>
  events
    .map(([process, type, f, value, key], at) =>
      JSON.stringify({ process, type, f, value, key, time: at * 1e6 }),
    )
    .join('\n');

const readInvocation: Event = [1, 'invoke', 'read', null];
const history = (answer: unknown): string =>
  lines(
    [0, 'invoke', 'write', 1],
    ['nemesis', 'info', 'cut'],
    [0, 'ok', 'write', 1],
    readInvocation,
    [1, 'ok', 'read', answer],
  );

describe('porcupine-ts check', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'porcupine-ts-cli-'));
  });
  after(() => {
    rmSync(folder, { recursive: true });
  });

  function run(text: string, ...more: readonly string[]) {
    const file = join(folder, 'history.jsonl');
    writeFileSync(file, text);
    return porcupineInProcess(['check', file, ...more]);
  }

  it('exits with 0 and a text summary if linearizable', async () => {
    const { exitCode, stdout, stderr } = await run(history(1), '--model', 'register');
    assert.deepEqual([exitCode, stderr], [0, '']);
    assert.match(stdout, /history\.jsonl: linearizable \(2 operations, register\)/);
  });

  it('exits with 1 if not linearizable, with JSON output and a visualization', async () => {
    const page = join(folder, 'out.html');
    const options = ['--model', 'cas-register', '--init', '7', '--json', '--visualize', page];
    const { exitCode, stdout } = await run(history(2), ...options);
    assert.equal(exitCode, 1);
    const { verdict, violations } = JSON.parse(stdout);
    assert.equal(verdict, 'illegal');
    assert.deepEqual(violations, [{ line: 4, operation: 'read → 2', statesBefore: ['1'] }]);
    const html = readFileSync(page, 'utf8');
    assert.match(html, /^<!doctype html>/);
    assert.ok(html.includes('"row":"nemesis","text":"cut"') && !html.includes('no key'));
  });

  it('exits with 1 and points to a failed write that was read, or a missing initial value', async () => {
    const failed: readonly Event[] = [
      [0, 'invoke', 'write', 7],
      [0, 'fail', 'write', 7],
    ];
    const read: readonly Event[] = [
      [1, 'invoke', 'read', null],
      [1, 'ok', 'read', 7],
    ];
    const afterFailure = await run(lines(...failed, ...read), '--model', 'register');
    assert.equal(afterFailure.exitCode, 1);
    assert.match(afterFailure.stdout, /The only write of 7, by process 0, is recorded as failed/);
    // A second violation, on another key but the same input line.
    const other: readonly Event[] = [
      [2, 'invoke', 'read', null, 'other'],
      [2, 'ok', 'read', 8, 'other'],
    ];
    const list = lines(...failed, ...read, ...other).replaceAll('\n', ',');
    const onOneLine = await run(`[${list}]`, '--model', 'register', '--format', 'json');
    assert.match(onOneLine.stdout, /The only write of 7, by process 0, is recorded as failed/);
    const atFirst = await run(lines(...read), '--model', 'register', '--json');
    const [{ causes }] = JSON.parse(atFirst.stdout).violations;
    assert.deepEqual(causes, [
      'The history is valid if 7 was there initially. If so, add --init 7',
    ]);
    const given = await run(lines(...read), '--model', 'register', '--init', '8');
    assert.doesNotMatch(given.stdout, /--init/);
  });

  it('exits with 2 at the time limit', async () => {
    const { exitCode, stdout } = await run(
      history(1),
      '--model',
      'register',
      '--time-limit',
      '0.000001',
    );
    assert.equal(exitCode, 2);
    assert.match(stdout, /unknown/);
  });

  it('exits with 2 for a vacuous history, with every model', async () => {
    const vacuous: Readonly<Record<string, readonly [f: string, value: unknown]>> = {
      register: ['write', 1],
      'cas-register': ['write', 1],
      kv: ['append', 'a'],
      'multi-register': ['txn', [['w', 'x', 1]]],
      mutex: ['acquire', null],
      set: ['add', 1],
      counter: ['add', 1],
      queue: ['enqueue', 1],
      stack: ['push', 1],
    };
    for (const model of modelNames) {
      const [f, value] = vacuous[model] ?? assert.fail(`add a row for the model ${model}`);
      // A successful acquire could be illegal, so it would not be vacuous.
      const end = model === 'mutex' ? 'info' : 'ok';
      const { exitCode, stdout } = await run(
        lines([0, 'invoke', f, value, 'k'], [0, end, f, value, 'k']),
        '--model',
        model,
      );
      assert.equal(exitCode, 2, model);
      assert.match(stdout, /unknown.*\nnothing was checked/, model);
    }
  });

  it('exits with 2 if the verdict depends on the order within one clock tick', async () => {
    const at = (time: number, ...[process, type, f, value]: Event) =>
      `${JSON.stringify({ time, process, type, f, value })}\n`;
    // Each process's program order is satisfiable alone, but not both, and no total order of events
    // expresses just these two constraints.
    const text = [
      at(1, 0, 'invoke', 'write', 2),
      at(1, 1, 'invoke', 'write', 3),
      at(5, 0, 'ok', 'write', 2),
      at(5, 0, 'invoke', 'read'),
      at(5, 1, 'ok', 'write', 3),
      at(5, 1, 'invoke', 'read'),
      at(9, 0, 'ok', 'read', 3),
      at(9, 1, 'ok', 'read', 2),
    ].join('');
    const { exitCode, stdout } = await run(text, '--model', 'register');
    assert.equal(exitCode, 2);
    assert.match(stdout, /the clock is too coarse/);
  });

  it('exits with 254 for invalid arguments, and lists the allowed values', async () => {
    const refused: readonly (readonly [RegExp, string, ...string[]])[] = [
      [/--model is missing.*kv/, history(1)],
      [/--model toString/, history(1), '--model', 'toString'],
      [/--time-limit 0: allowed/, history(1), '--model', 'register', '--time-limit', '0'],
      [/Unknown option '--nope'/, history(1), '--model', 'register', '--nope'],
      [
        /history\.jsonl:2: not a JSON object/,
        `${lines(readInvocation)}\n{\n`,
        '--model',
        'register',
      ],
      [
        /history\.jsonl:2: .*earlier one is open/,
        lines(readInvocation, readInvocation),
        '--model',
        'register',
      ],
      [/no operations/, '\n', '--model', 'register'],
      [/unknown format "xml"/, history(1), '--model', 'register', '--format', 'xml'],
      [
        /cannot be written/,
        history(1),
        '--model',
        'register',
        '--visualize',
        join(folder, 'no', 'o'),
      ],
      // This is checked before the history is parsed.
      [/it is a folder/, '{', '--model', 'register', '--visualize', folder],
    ];
    for (const [message, text, ...more] of refused) {
      const { exitCode, stdout, stderr } = await run(text, ...more);
      assert.match(stderr, message);
      assert.deepEqual([exitCode, stdout], [254, '']);
    }
  });
});

const read = (...events: readonly Event[]) =>
  parseHistory(lines(...events), { format: 'jsonl' }).history;

describe('translating a history', () => {
  it('treats pending operations as indeterminate, drops failed ones, and keeps client names', () => {
    const history = read(
      [0, 'invoke', 'write', 1],
      ['anna', 'invoke', 'write', 2],
      [0, 'fail', 'write', 1],
    );
    const events = {
      history,
      lines: [4, 7, 9],
      file: 'history',
      format: 'jsonl',
      warnings: [],
    } as const;
    const checked = checkEvents(subject('register', undefined), events, 60_000);
    assert.deepEqual(
      checked.history.map(({ id, client, kind }) => [id, client, kind]),
      [[7, 'anna', 'unknown']],
    );
  });

  it('turns non-client events into annotations: intervals for leaders, and instants otherwise', () => {
    const annotations = annotationsOf(
      read(['leaders', 'info', 'n1', 3], ['nemesis', 'info', 'cut'], ['leaders', 'info', 'n2', 4]),
    );
    assert.deepEqual(annotations, [
      { row: 'leaders', text: 'n1 3', start: 0, end: 'next' },
      { row: 'nemesis', text: 'cut', start: 1 },
      { row: 'leaders', text: 'n2 4', start: 2, end: 'next' },
    ]);
  });

  it("accepts only each model's own operations", () => {
    const translate = (model: string, init: unknown, ...events: readonly Event[]) =>
      pairs(read(...events)).map((pair) => {
        const { idle, ...translated } = subject(model, init).translate(pair);
        return idle ? undefined : translated;
      });
    assert.deepEqual(translate('kv', undefined, [0, 'invoke', 'append', 'x', 'k']), [
      { input: { kind: 'append', key: 'k', value: 'x' }, output: undefined },
    ]);
    assert.deepEqual(
      translate('kv', '-', [0, 'invoke', 'get', null, 'k'], [0, 'ok', 'get', null, 'k']),
      [{ input: { kind: 'get', key: 'k' }, output: { kind: 'value', value: '-' } }],
    );
    assert.deepEqual(translate('mutex', undefined, [0, 'invoke', 'acquire']), [
      { input: { kind: 'acquire' }, output: undefined },
    ]);
    const txn: Event = [
      0,
      'ok',
      'txn',
      [
        ['r', 'x', 3],
        ['w', 'y', 4],
      ],
    ];
    assert.deepEqual(
      translate(
        'multi-register',
        { x: 3 },
        [
          0,
          'invoke',
          'txn',
          [
            ['r', 'x', null],
            ['w', 'y', 4],
          ],
        ],
        txn,
      ),
      [
        {
          input: [
            { kind: 'read', name: 'x', value: undefined },
            { kind: 'write', name: 'y', value: 4 },
          ],
          output: [
            { kind: 'read', name: 'x', value: 3 },
            { kind: 'write', name: 'y', value: 4 },
          ],
        },
      ],
    );
    // A null read of an untouched register returns its initial value.
    const nothing: readonly Event[] = [readInvocation, [1, 'ok', 'read', null]];
    assert.deepEqual(translate('register', 0, ...nothing)[0]?.output, { kind: 'value', value: 0 });
    assert.equal(translate('register', undefined, ...nothing)[0] === undefined, false);
    for (const model of ['register', 'kv', 'multi-register', 'mutex']) {
      assert.throws(() => translate(model, undefined, [0, 'invoke', 'cas', [1, 2]]), BadInput);
    }
  });
});
