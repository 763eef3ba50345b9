import assert from 'node:assert/strict';
import { execa } from 'execa';

/** Spins for 10 CPU seconds unless it is killed. */
const program = `
const { Worker } = require('node:worker_threads');
const cell = () => new Int32Array(new SharedArrayBuffer(4));
globalThis[Symbol.for('where')] = () => 'in a loop';
const workerData = { heartbeat: cell(), paused: cell(), seconds: 0.1, hook: 'where', marker: '' };
new Worker('./src/sim/runtime/watchdog.ts', { workerData, execArgv: [] }).on('online', () => {
  while (process.cpuUsage().user < 10e6);
  process.exit(0);
});`;

describe('the watchdog of a worker', () => {
  it('ends a busy loop even if no parent reads its report', async () => {
    const worker = execa(process.execPath, ['-e', program], { reject: false });
    worker.stderr.destroy();
    assert.equal((await worker).signal, 'SIGKILL');
  });
});
