import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { faults, shippedKinds } from '#nemesis/index';
import { scheduleJsonSchema } from '#nemesis/schedule/json-schema';

const file = 'docs/schedule.schema.json';

describe('the JSON Schema of schedules', () => {
  it(`is up to date (regenerate with: npx dissent schema schedule > ${file})`, () => {
    const shipped = new Map([...faults].filter(([kind]) => shippedKinds.includes(kind)));
    assert.deepEqual(JSON.parse(readFileSync(file, 'utf8')), scheduleJsonSchema(shipped));
  });

  it('lists every fault kind, with all parameters optional', () => {
    const text = JSON.stringify(scheduleJsonSchema());
    for (const kind of shippedKinds)
      assert.match(text, new RegExp(`"(const":|enum":\\[)"${kind}"`));
    assert.match(text, /"required":\["at","for","fault","target"\]/);
    assert.match(text, /"required":\["kind"\]/);
    assert.doesNotMatch(text, /"required":\["kind",/);
  });
});
