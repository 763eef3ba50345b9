/** The SQL systems without a server: how failures are classified, and what the options mean. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isAborted } from '#src/adapter/system';
import { buildSpec } from '#src/run/spec/build-spec';
import { mariadbDialect } from '#src/systems/mariadb/dialect';
import { postgresDialect } from '#src/systems/postgres/dialect';
import { transaction } from '#src/systems/sql/clients';

/** `errors` maps a statement to the fields of the error that it throws. */
async function outcomeOf(dialect, errors) {
  const sent = [];
  const send = async ({ text }) => {
    sent.push(text);
    if (text in errors) throw Object.assign(new Error(text), errors[text]);
  };
  const outcome = await transaction(dialect, { send }, 'serializable', () =>
    send({ text: 'WRITE' }),
  ).then(
    () => 'ok',
    (error) => (isAborted(error) ? 'aborted' : 'indeterminate'),
  );
  return `${outcome} after ${sent.at(-1)}`;
}

describe('SQL systems', () => {
  const cases = [
    [postgresDialect, {}, 'ok after COMMIT'],
    [postgresDialect, { WRITE: { code: '40P01' } }, 'aborted after ROLLBACK'],
    [postgresDialect, { WRITE: {}, ROLLBACK: {} }, 'indeterminate after ROLLBACK'],
    [postgresDialect, { COMMIT: { code: '40001' } }, 'aborted after COMMIT'],
    [postgresDialect, { COMMIT: { code: '40003' } }, 'indeterminate after COMMIT'],
    [postgresDialect, { COMMIT: { code: '57P01' } }, 'indeterminate after COMMIT'],
    [mariadbDialect, { WRITE: { errno: 1205 } }, 'aborted after ROLLBACK'],
    [mariadbDialect, { COMMIT: { errno: 1213 } }, 'aborted after COMMIT'],
    [mariadbDialect, { COMMIT: { errno: 1180 } }, 'indeterminate after COMMIT'],
  ] as const;
  for (const [dialect, errors, expected] of cases) {
    it(`${dialect.schemes[0]} ${JSON.stringify(errors)} is ${expected}`, async () => {
      assert.equal(await outcomeOf(dialect, errors), expected);
    });
  }

  it('check the model that their options guarantee', () => {
    const modelOf = (system, systemOptions) =>
      buildSpec({ system, systemOptions }, 1).consistencyModels.join();
    const isolation = 'repeatable-read';
    assert.equal(modelOf('postgres', {}), 'serializable');
    assert.equal(modelOf('postgres', { isolation }), 'snapshot-isolation');
    assert.equal(modelOf('postgres', { reads: 'replicas' }), 'parallel-snapshot-isolation');
    assert.equal(modelOf('mariadb', { isolation, url: 'mysql://127.0.0.1/d' }), 'read-committed');
    assert.equal(modelOf('mariadb', { isolation, snapshotIsolation: true }), 'snapshot-isolation');
  });

  it("derive MariaDB's model from the server's version and settings", () => {
    const folder = mkdtempSync(join(tmpdir(), 'dissent-mariadb-'));
    const modelOf = (version, settings = '') => {
      const binary = join(folder, version);
      writeFileSync(binary, `#!/bin/sh\necho "$0  Ver ${version}-MariaDB"\n`, { mode: 0o755 });
      const systemOptions = { isolation: 'repeatable-read', binary, settings };
      return buildSpec({ system: 'mariadb', systemOptions }, 1).consistencyModels.join();
    };
    try {
      assert.equal(modelOf('10.11.9'), 'read-committed');
      assert.equal(modelOf('11.8.9'), 'snapshot-isolation');
      assert.equal(modelOf('11.8.9', 'innodb_snapshot_isolation=OFF'), 'read-committed');
      assert.equal(modelOf('10.11.9', 'innodb-snapshot-isolation=1'), 'snapshot-isolation');
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('refuse options that would be ignored or misread', () => {
    const build = (systemOptions) => () => buildSpec({ system: 'postgres', systemOptions }, 1);
    assert.throws(build({ url: 'mysql://u:hunter2@127.0.0.1/d' }), ({ message }) => {
      assert.doesNotMatch(message, /hunter2/);
      return /must be a URL such as postgres:/.test(message);
    });
    assert.throws(
      build({ url: 'postgres://127.0.0.1/d', settings: 'fsync=off' }),
      /already running/,
    );
    assert.throws(build({ url: 'postgres://127.0.0.1/d', reads: 'replicas' }), /single server/);
    assert.throws(build({ url: 'postgres://127.0.0.1:12/34@127.0.0.1/d' }), /%2F/);
    assert.throws(build({ settings: 'fsync' }), /must be name=value/);
  });

  it('get no link faults from `all` on a single node', () => {
    const kinds = (nodes, nemesis) => buildSpec({ system: 'postgres', nodes, nemesis }, 1).nemesis;
    assert.ok(kinds(2, ['all']).includes('partition'));
    assert.deepEqual(
      kinds(1, ['all'])
        .filter((kind) => ['partition', 'loss', 'client-cut', 'kill'].includes(kind))
        .sort(),
      ['client-cut', 'kill'],
    );
    assert.deepEqual(kinds(1, ['partition']), ['partition']);
  });
});
