/**
 * Runs a Go module once for each `{ name, seed, cwd, goroutines }` in a JSON argument, and prints
 * what became of each run as JSON.
 */

import { environmentSchema } from '#src/sim/options';
import { installRuntime } from '#src/sim/runtime/install';
import { launch } from '#src/sim/runtime/launch';

const host = process;
const run = installRuntime((error) => {
  console.error(error);
  host.exit(1);
});

const [goModule, cases] = host.argv.slice(2);
const results = [];
for (const { name, seed = 1, cwd = '/', ...environment } of JSON.parse(cases)) {
  const result = { stdout: '', stderr: '' };
  const options = { seed, environment: environmentSchema.parse(environment), limitMs: 3_600_000 };
  await run(options, (simulation) => {
    const machine = simulation.addMachine('n1');
    machine.volume.mount('/scratch', machine.volume.data);
    if (name === 'syncs') {
      result.disk = [];
      machine.volume.record = (text) => result.disk.push(text);
    }
    const program = simulation.spawn(machine);
    program.onOutput = (stream, text) => {
      result[stream] += text;
    };
    const words = ['conformance', name, '/scratch'];
    launch(program, { words, cwd, env: {}, hasInput: false, goModule }, 1);
    return new Promise((resolve) => {
      program.onExit = ({ code, error }) =>
        simulation.harness.at(0, () => resolve({ code, crash: error?.message }));
    });
  }).then(
    (exit) => Object.assign(result, exit),
    (error) => Object.assign(result, { refusal: `${error.constructor.name}: ${error.message}` }),
  );
  results.push(result);
}
host.stdout.write(JSON.stringify(results), () => host.exit(0));
