import assert from 'node:assert/strict';
import { countersIn } from '#src/adapter/stepped/go/lab-counters';

describe("the global counters of a solution of MIT's lab", () => {
  it('are the variables of its package that it increments', () => {
    const source = `
var plain int
var viaAtomic int32 = 0
var (
\tinBlock atomic.Int64
\ttimeout = 300
)
var field int
func f() {
\tvar local int
\tplain++; atomic.AddInt32(&viaAtomic, 1); inBlock.Add(1); local++; kv.field++
\tprint("timeout++") // timeout++
}`;
    assert.deepEqual(countersIn(source), ['plain', 'viaAtomic', 'inBlock']);
  });
});
