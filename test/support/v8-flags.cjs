// For mocha's workers and their warm simulation processes.
const flags = [
  // Most code is hot for one file only, so eager optimization costs more CPU time than it saves.
  'invocation-count-for-maglev=1000',
  'invocation-count-for-turbofan=25000',
  'max-inlined-bytecode-size-cumulative=150',
  'max-maglev-inlined-bytecode-size-cumulative=200',
  'no-turbo-loop-peeling',
  'no-turboshaft-loop-unrolling',
  'no-concurrent-sparkplug',
  // Fewer collections. Marking stays incremental, because some tests run in real time.
  'min-semi-space-size=16',
  'initial-old-space-size=512',
  'no-parallel-scavenge',
  'no-memory-reducer',
  'no-flush-bytecode',
];

// Another V8 may reject one of them.
exports.v8Flags = process.version.startsWith('v26.') ? flags : [];
