/** The consistency checks before publishing. */

import assert from 'node:assert/strict';
import { mismatches } from '../../../tools/release.ts';

describe('a release', () => {
  const manifests = ['porcupine-ts', 'dissent'].map((name) => ({ name, version: '0.2.0' }));
  const changelog = '# Changelog\n\n## 0.2.0\n\n- New.\n\n## 0.1.0\n';

  it('has one version in the tag, both manifests and the changelog', () => {
    assert.deepEqual(mismatches('v0.2.0', manifests, changelog, false), []);
    const older = [{ name: 'porcupine-ts', version: '0.1.0' }, ...manifests.slice(1)];
    assert.match(mismatches('v0.2.0', older, changelog, true).join(), /^porcupine-ts is 0.1.0/);
    assert.match(mismatches('v0.3.0', manifests, changelog, true).join(), /the tag is v0.3.0/);
    const stale = '## 0.1.0\n';
    assert.match(mismatches('v0.2.0', manifests, stale, true).join(), /CHANGELOG.md begins/);
  });

  it('needs a tag and a version heading, except in a dry run', () => {
    const unreleased = changelog.replace('0.2.0', 'Unreleased');
    assert.equal(mismatches(undefined, manifests, unreleased, false).length, 2);
    assert.deepEqual(mismatches(undefined, manifests, unreleased, true), []);
  });
});
