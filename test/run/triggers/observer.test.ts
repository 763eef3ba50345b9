import assert from 'node:assert/strict';
import { logFileMark, stoppingMark } from '#packages/core/log-marks';
import { stallMarker, threadStallMarker } from '#packages/core/stall-marks';
import { buildSpec } from '#src/run/spec/build-spec';
import { PointObserver } from '#src/run/triggers/observer';

describe('the crash points in a log', () => {
  it("do not include Dissent's own notes", () => {
    const observer = new PointObserver(buildSpec({ system: 'raft' }, 1));
    for (const line of [stallMarker, threadStallMarker, logFileMark, stoppingMark, 'compacted'])
      observer.line('n1', `${line} 7`, 100);
    assert.deepEqual(
      observer.sightings([]).map(({ name }) => name),
      ['log compacted #'],
    );
  });
});
