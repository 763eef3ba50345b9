/** Credentials are masked in options and text, and come back only for the running system. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { maskOptions, maskText, redact } from '#packages/core/credentials';
import { ResultsFile } from '#src/batch/results-file';
import { buildSpec } from '#src/run/spec/build-spec';
import { revealed } from '#src/run/spec/credentials';

describe('credentials', () => {
  it('are masked in URLs, connection strings and JSON', () => {
    for (const [text, masked] of [
      ['postgres://me:p%40ss@db:5432/test', 'postgres://me:***@db:5432/test'],
      ['mysql://root:a@b/c#d@db/test', 'mysql://root:***@db/test'],
      ['redis://:one@a:1,redis://:two@b:2', 'redis://:***@a:1,redis://:***@b:2'],
      ['postgres://u:two words@db/test', 'postgres://u:***@db/test'],
      ['--url=postgres://u:12 a@b c@db/test', '--url=postgres://u:***@db/test'],
      ['postgres://u:two wo/rds@db/test', 'postgres://u:***@db/test'],
      ['postgres://u:a",b@db/test', 'postgres://u:***@db/test'],
      ['postgres://me@corp:secret@db/test', 'postgres://me@corp:***@db/test'],
      ['{"url":"mysql://u:a \\", b@db","to":"a@b"}', '{"url":"mysql://u:***@db","to":"a@b"}'],
      ['postgres://db/test?password=a b;c&ssl=true', 'postgres://db/test?password=***&ssl=true'],
      ['me:secret@db:6379', 'me:***@db:6379'],
      ['nats://t0ken@host', 'nats://***@host'],
      ['postgres://db/test?password=x1&ssl=true', 'postgres://db/test?password=***&ssl=true'],
      ["host=db password='a b' user=me", 'host=db password=*** user=me'],
      ['{"adminPassword": "a\\"b","user":"me"}', '{"adminPassword": "***","user":"me"}'],
    ]) {
      assert.equal(maskText(text), masked);
      assert.equal(maskText(masked), masked);
    }
    for (const text of [
      'postgres://me@db/test',
      'http://127.0.0.1:8474/x',
      'raft:preVote=false',
      '{"url":"http://db:80","to":"a@b"}',
      'http://db:80/x failed at node_modules/@scope',
    ]) {
      assert.equal(maskText(text), text);
    }
  });

  it('are masked in options by name', () => {
    assert.deepEqual(
      maskOptions({ password: 'a', apiKey: 'b', authToken: '', bypass: 'c', tokens: 3 }),
      { password: '***', apiKey: '***', authToken: '', bypass: 'c', tokens: 3 },
    );
  });

  it('are absent from the spec, but reach the system', () => {
    const url = 'redis://:hunter%402@127.0.0.1:1';
    const spec = buildSpec({ system: 'redis', systemOptions: { url } }, 1);
    assert.doesNotMatch(JSON.stringify(spec), /hunter/);
    assert.equal(revealed(spec).url, url);
    assert.equal(redact('bad password hunter@2'), 'bad password ***');
  });

  it('stay out of the results of a batch', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'dissent-batch-'));
    try {
      const asked = {
        systems: ['db:url=x://me:hunter2@db', 'db:pass=hunter2'],
        options: { password: 'hunter2' },
      };
      await ResultsFile.open({ folder, asked });
      assert.doesNotMatch(readFileSync(join(folder, 'results.jsonl'), 'utf8'), /hunter2/);
      await assert.doesNotReject(ResultsFile.open({ folder, asked }));
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('are not sent in clear text if the URL asks for TLS', () => {
    for (const [system, url] of [
      ['redis', 'rediss://:two words@127.0.0.1:1'],
      ['redis', 'redis://127.0.0.1:1,rediss://:two words@127.0.0.1:2'],
      ['redis', 'redis://:two words@127.0.0.1:1?ssl=true'],
      ['mariadb', 'mysql://u:two words@127.0.0.1:1/d?ssl-mode=REQUIRED'],
    ]) {
      assert.throws(
        () => buildSpec({ system, systemOptions: { url } }, 1),
        ({ message }) => /TLS/.test(message) && !/two|words/.test(message),
        url,
      );
    }
    process.env.DISSENT_OPTION_URL = 'rediss://:sesame@127.0.0.1:2';
    try {
      const stored = { system: 'redis', systemOptions: { url: 'redis://:***@127.0.0.1:2' } };
      assert.throws(() => revealed(stored), /DISSENT_OPTION_URL.*TLS/);
    } finally {
      Reflect.deleteProperty(process.env, 'DISSENT_OPTION_URL');
    }
  });

  it('of a stored test come from the environment', () => {
    const stored = { system: 'other', systemOptions: { adminUrl: 'x://me:***@db' } };
    assert.throws(() => revealed(stored), /set DISSENT_OPTION_ADMIN_URL/);
    process.env.DISSENT_OPTION_ADMIN_URL = 'x://me:sesame@db';
    try {
      assert.deepEqual(revealed(stored), { adminUrl: 'x://me:sesame@db' });
    } finally {
      Reflect.deleteProperty(process.env, 'DISSENT_OPTION_ADMIN_URL');
    }
  });
});
