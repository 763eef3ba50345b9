/** Prints the trace hash of a seed's generated test: `node test/sim/trace-hash-main.ts raft 3`. */

import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';

const [system = 'raft', seed = '1'] = process.argv.slice(2);
const subject = { system, systemOptions: undefined, workload: undefined, nemesis: undefined };
const { traceHash } = await runSimulated(drawTest(subject, Number(seed)), { hash: true });
process.stdout.write(`${traceHash}\n`);
