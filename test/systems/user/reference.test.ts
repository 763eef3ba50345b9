/** The texts of the adapter reference cover exactly the fields that the schemas accept. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { schemaBehind } from '#packages/core/shape';
import { groupSchema, huntData, systemData, systemSchema } from '#src/adapter/problems';
import { fieldTexts } from '#src/adapter/yaml/field-texts';
import { maelstromSchema } from '#src/adapter/yaml/maelstrom';
import {
  clientSchema as client,
  conditionFields,
  stepSchema,
  yamlSchema,
} from '#src/adapter/yaml/schema';
import { steppedSchema } from '#src/adapter/yaml/stepped';

const documented = (...titles) =>
  new Set(
    titles.flatMap((title) => Object.keys(fieldTexts[title]).flatMap((key) => key.split(', '))),
  );

/** The object inside optional values, lists and tables. */
const inner = (schema) =>
  schema.shape ? schema : inner(schema.def.innerType ?? schema.def.element ?? schema.def.valueType);
const fields = (...schemas) =>
  new Set(schemas.flatMap((schema) => Object.keys(inner(schema).shape)));

describe('the adapter reference', () => {
  it('has the fields of adapters in code and in YAML', () => {
    const adapters = [systemSchema, yamlSchema, steppedSchema, maelstromSchema];
    assert.deepEqual(documented('System', 'Nodes'), fields(...adapters));
    assert.deepEqual(documented('Groups', 'Nodes'), fields(groupSchema, yamlSchema.shape.groups));
    for (const { shape } of [systemSchema, yamlSchema]) {
      for (const title of ['Server', 'Flags', 'Defaults'])
        assert.deepEqual(documented(title), fields(shape[title.toLowerCase()]));
    }
    assert.deepEqual(documented('Hunts'), fields(huntData));
    assert.deepEqual(documented('Go servers'), fields(schemaBehind.get(systemData.go)({})));
  });

  it('has the fields of stepped and Maelstrom nodes', () => {
    assert.deepEqual(documented('Stepped'), fields(steppedSchema.shape.stepped));
    assert.deepEqual(documented('Maelstrom'), fields(maelstromSchema.shape.maelstrom));
    const page = readFileSync('docs/adapter-reference.md', 'utf8');
    const [section] = /^## Stepped and Maelstrom nodes.*?^#/ms.exec(page);
    const unlisted = [...fields(steppedSchema, maelstromSchema)].filter(
      (name) => !section.includes(`\`${name}\``),
    );
    assert.deepEqual(unlisted, ['stepped', 'maelstrom']);
  });

  it('has the fields of requests, probes and lists', () => {
    const { lists, leads } = yamlSchema.shape;
    const { read, write, cas, add, acquire } = client.shape;
    assert.deepEqual(documented('Client', 'Responses'), fields(client));
    assert.deepEqual(documented('Lists'), fields(lists));
    assert.deepEqual(documented('Requests', 'Responses'), fields(read, write, cas, add, acquire));
    assert.deepEqual(
      documented('Status requests', 'Conditions'),
      fields(leads).difference(fields(write)),
    );
    assert.deepEqual(documented('Conditions'), fields({ shape: conditionFields }));
    assert.deepEqual(documented('Steps'), fields(stepSchema).difference(fields(leads)));
  });
});
