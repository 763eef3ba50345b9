/** The adapter reference lists exactly the fields that the schemas accept. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { groupSchema, systemSchema } from '#src/adapter/problems';
import { maelstromSchema } from '#src/adapter/yaml/maelstrom';
import {
  clientSchema as client,
  conditionFields,
  stepSchema,
  yamlSchema,
} from '#src/adapter/yaml/schema';
import { steppedSchema } from '#src/adapter/yaml/stepped';

const sections = new Map(
  readFileSync('docs/adapter-reference.md', 'utf8')
    .split(/^#+ /m)
    .map((text) => [text.split('\n')[0], text]),
);

const firstColumn = (rows) =>
  rows.flatMap(([, cell]) => [...cell.matchAll(/`(\w+)/g)].map(([, name]) => name));

function documented(language, ...titles) {
  const rows = titles.flatMap((title) => [
    ...sections.get(title).matchAll(/^\| (`.*?) \| (code|YAML|both) \|/gm),
  ]);
  return new Set(firstColumn(rows.filter(([, , where]) => where === language || where === 'both')));
}

/** The object inside optional values, lists and tables. */
const inner = (schema) =>
  schema.shape ? schema : inner(schema.def.innerType ?? schema.def.element ?? schema.def.valueType);
const fields = (...schemas) =>
  new Set(schemas.flatMap((schema) => Object.keys(inner(schema).shape)));

describe('the adapter reference', () => {
  for (const [language, { shape }, group] of [
    ['code', systemSchema, groupSchema],
    [
      'YAML',
      { shape: { ...steppedSchema.shape, ...maelstromSchema.shape, ...yamlSchema.shape } },
      yamlSchema.shape.groups,
    ],
  ]) {
    it(`has the fields of adapters in ${language}`, () => {
      assert.deepEqual(documented(language, 'System', 'Nodes'), fields({ shape }));
      assert.deepEqual(documented(language, 'Groups', 'Nodes'), fields(group));
      for (const title of ['Server', 'Flags', 'Defaults']) {
        assert.deepEqual(documented(language, title), fields(shape[title.toLowerCase()]));
      }
    });
  }

  it('has the fields of stepped and Maelstrom nodes', () => {
    assert.deepEqual(documented('YAML', 'Stepped'), fields(steppedSchema.shape.stepped));
    assert.deepEqual(documented('YAML', 'Maelstrom'), fields(maelstromSchema.shape.maelstrom));
    const unlisted = [...fields(steppedSchema, maelstromSchema)].filter(
      (name) => !sections.get('Stepped and Maelstrom nodes').includes(`\`${name}\``),
    );
    assert.deepEqual(unlisted, ['stepped', 'maelstrom']);
  });

  it('has the fields of requests, probes and lists', () => {
    const { lists, leads } = yamlSchema.shape;
    const { read, write, cas, add, acquire } = client.shape;
    assert.deepEqual(documented('YAML', 'Client', 'Responses'), fields(client));
    assert.deepEqual(documented('YAML', 'Lists'), fields(lists));
    assert.deepEqual(
      documented('YAML', 'Requests', 'Responses'),
      fields(read, write, cas, add, acquire),
    );
    assert.deepEqual(
      documented('YAML', 'Status requests', 'Conditions'),
      fields(leads).difference(fields(write)),
    );
    assert.deepEqual(documented('YAML', 'Conditions'), fields({ shape: conditionFields }));
    assert.deepEqual(documented('YAML', 'Steps'), fields(stepSchema).difference(fields(leads)));
  });

  it('has the properties of `At` and `Status`', () => {
    const source = readFileSync('src/adapter/system.ts', 'utf8');
    for (const [name, title] of [
      ['At', 'The argument `at`'],
      ['Status', 'Status'],
    ]) {
      const [body] = new RegExp(`^export interface ${name} \\{[^]*?^\\}`, 'm').exec(source);
      const declared = [...body.matchAll(/^ {2}(?:readonly )?(\w+)[?:(]/gm)].map(([, one]) => one);
      const rows = [...sections.get(title).matchAll(/^\| (`.*?) \|/gm)];
      assert.deepEqual(new Set(firstColumn(rows)), new Set(declared));
    }
  });
});
