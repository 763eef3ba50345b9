/** The function names in reports about native programs. */

import assert from 'node:assert/strict';
import { demangle } from '#src/sim/runtime/native/diagnostics/symbols';

describe('a symbol of a native program', () => {
  const names = {
    apply_entry: 'apply_entry',
    _Z5applyP5Entry: 'apply',
    _ZNK4raft3Log4termEm: 'raft::Log::term',
    _ZNSt5mutex4lockEv: 'std::mutex::lock',
    _ZN4raft3log6append17h0123456789abcdefE: 'raft::log::append',
    _ZN4raft4main28_$u7b$$u7b$closure$u7d$$u7d$17h0123456789abcdefE: 'raft::main::{{closure}}',
    _RNvNtCs1a2B3c_4raft3log6append: 'raft::log::append',
    _RNvMs_Cs1a_4raftNtB4_3Log6append: 'raft::Log::append',
    _RNvXs_Cs1a_4raftNtB4_3LogNtNtCs2b_4core3fmt5Debug3fmt: '<raft::Log as core::fmt::Debug>::fmt',
    _RNCINvCs1a_4raft5applyRShKj2_E0B4_: 'raft::apply::{{closure}}',
    _RNvMNtCs2b_4core5sliceSh4sort: 'core::slice::<impl [u8]>::sort',
    _RNvB_4loop: '_RNvB_4loop',
    _RINvCs1a_4raft: '_RINvCs1a_4raft',
    _Read: '_Read',
    _Znwm: '_Znwm',
  };
  for (const [symbol, name] of Object.entries(names)) {
    it(`${symbol} is shown as ${name}`, () => assert.equal(demangle(symbol), name));
  }
});
