/**
 * Runs each command of a JSON list as a simulated process, and prints the results as JSON. See
 * `support.ts`.
 */

import { environmentSchema } from '#src/sim/options';
import { installRuntime } from '#src/sim/runtime/install';
import { launch } from '#src/sim/runtime/launch';

const host = process;
const run = installRuntime((error) => {
  console.error(error);
  host.exit(1);
});

const results = [];
for (const { words, cwd } of JSON.parse(host.argv[2])) {
  const result = { stdout: '', stderr: '', code: undefined, refusal: undefined, notices: [] };
  const options = { seed: 1, environment: environmentSchema.parse({}), limitMs: 3_600_000 };
  await run(options, (simulation) => {
    const machine = simulation.addMachine('n1');
    machine.volume.mount('/scratch', machine.volume.data);
    const program = simulation.spawn(machine);
    program.onOutput = (stream, text) => {
      result[stream] += text;
    };
    simulation.onNotice = (text) => result.notices.push(text);
    launch(program, { words, cwd, env: {}, hasInput: false }, 1);
    return new Promise((resolve) => {
      program.onExit = ({ code }) => simulation.harness.at(0, () => resolve(code));
    });
  }).then(
    (code) => Object.assign(result, { code }),
    (error) => Object.assign(result, { refusal: `${error.constructor.name}: ${error.message}` }),
  );
  results.push(result);
}
host.stdout.write(JSON.stringify(results), () => host.exit(0));
