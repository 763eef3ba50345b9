/** `dissent schema adapter`. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { z } from 'zod';
import { adapterJsonSchema } from '#src/adapter/yaml/json-schema';
import { dissentInProcess } from '#test/support/command';

describe('the JSON Schema of adapters', () => {
  let schema: Record<string, unknown>;
  let validator: z.ZodType;
  const client = { read: { GET: '/' }, write: { PUT: '/' } };
  const accepts = (more: object) => validator.safeParse({ name: 'kv', client, ...more }).success;

  before(() => {
    schema = JSON.parse(JSON.stringify(adapterJsonSchema()));
    validator = z.fromJSONSchema(schema);
  });

  it('gives every field a type and a description', () => {
    const lacking = Object.entries(schema.definitions).filter(
      ([, { description, ...rest }]) => !description || Object.keys(rest).length === 0,
    );
    assert.deepEqual(
      lacking.map(([name]) => name),
      [],
    );
  });

  it('is printed for stepped nodes too', async () => {
    const { stdout } = await dissentInProcess(['schema', 'stepped']);
    const stepped = z.fromJSONSchema(JSON.parse(stdout));
    const example = parse(readFileSync('examples/libraries/typescript/dissent.yaml', 'utf8'));
    assert(stepped.safeParse(example).success);
    assert(!stepped.safeParse({ name: 'kv', client }).success);
  });

  it('accepts the examples, and every form of a field', () => {
    const files = globSync('examples/systems/*.yaml');
    assert(files.length > 3);
    for (const file of files) assert(accepts(parse(readFileSync(file, 'utf8'))), file);
    for (const more of [
      { listen: 5000, events: 'etcd', go: '.', form: 'init' },
      {
        listen: ['a:1', 'b:1'],
        go: { package: '.' },
        form: [{ POST: '/', ok: [200, { has: 'x' }] }],
      },
      { listen: { client: 80 }, events: { leader: 'x', vote: false }, client: { program: './c' } },
    ])
      assert(accepts(more), JSON.stringify(more));
  });

  it('rejects misspelt fields and values at any depth', () => {
    for (const more of [
      { comand: 'x' },
      { hunt: { faults: ['powerloss'] } },
      { events: { leeder: 'x' } },
      { listen: true },
      { client: { ...client, refused: { statu: 503 } } },
    ])
      assert(!accepts(more), JSON.stringify(more));
  });
});
