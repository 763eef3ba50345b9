/**
 * Runs each case of a JSON argument on a new simulated node, and prints the results as JSON. See
 * `simulate` in `support.ts`.
 */

import { DiskCalls } from '#src/run/programs/disk-calls';
import { allSites, environmentSchema } from '#src/sim/options';
import { rescheduleTimers } from '#src/sim/runtime/globals/timers';
import { installRuntime } from '#src/sim/runtime/install';
import { LineCoverage } from '#src/sim/runtime/native/coverage/line-coverage';
import { guestObservers } from '#src/sim/runtime/native/debug/stops';
import { lineSitesOf } from '#src/sim/runtime/native/line-stalls/line-sites';
import { startNative } from '#src/sim/runtime/native/start';

const host = process;
const run = installRuntime((error) => {
  console.error(error);
  host.exit(1);
});

/** One second into the run. */
function inject({ jumpMs = 0, rate = 1, pauseMs }, program) {
  setTimeout(() => {
    program.machine.setClock(program.nowNs(), (clock, ns) => {
      clock.jump(ns, jumpMs);
      clock.setRate(ns, rate);
    });
    rescheduleTimers(program);
    if (pauseMs === undefined) return;
    program.pause();
    setTimeout(() => program.resume(), pauseMs);
  }, 1000);
}

/** At a time, or before a disk call. */
function killAt({ atMs, ...trigger }, program) {
  const kill = () => {
    program.kill();
    program.onExit({ code: 137 });
  };
  if (atMs !== undefined) return setTimeout(kill, atMs);
  const calls = new DiskCalls();
  calls.attach(program.machine, () => Infinity);
  calls.watch(trigger, kill);
}

function execute(simulation, machine, args, cwd, result, fault, variables) {
  const program = simulation.spawn(machine);
  program.cwd = cwd;
  if (fault?.kill) killAt(fault.kill, program);
  else if (fault) inject(fault, program);
  program.onOutput = (stream, text) => {
    result[stream] += text;
  };
  const env = { PATH: '/usr/bin:/bin', ...variables };
  startNative(program, { file: args[0], args, env, delayMs: 1, hasInput: false });
  return new Promise((resolve) => {
    program.onExit = ({ code }) => simulation.harness.at(0, () => resolve(code));
  });
}

function startEchoServer(simulation) {
  const server = simulation.spawn(simulation.addMachine('n2'));
  server.handles += 1;
  const accept = (endpoint) => {
    endpoint.onChange = () => endpoint.hasData && endpoint.write(endpoint.read());
  };
  simulation.network.listen({ process: server, accept }, 7000);
}

/** Keeps a breakpoint at each line, and makes a few steps after some of them. */
function debug(simulation, result) {
  result.stops = 0;
  guestObservers.set(simulation, {
    onExec({ program: { elf, base }, stops }) {
      stops.insert(
        lineSitesOf(elf)
          .addressesIn(allSites)
          .map((at) => base + at),
      );
    },
    onStop: ({ stops }, { tid }) => stops.step(++result.stops % 13 < 8 ? tid : 0),
  });
}

const results = [];
for (const one of JSON.parse(host.argv[2])) {
  const {
    words,
    seed = 1,
    cwd = '/scratch',
    troubles = [],
    fault,
    env,
    coversLines,
    isDebugged,
    beside,
    hasEchoServer,
    afterPowerLoss,
    afterKill,
    ...environment
  } = one;
  const result = { stdout: '', stderr: '', diskEvents: [] };
  const options = {
    seed,
    environment: environmentSchema.parse(environment),
    limitMs: 600_000,
  };
  await run(options, async (simulation) => {
    const machine = simulation.addMachine('n1');
    machine.volume.mount('/scratch', machine.volume.data);
    machine.volume.setTroubles(troubles);
    simulation.onNodeEvent = ({ text }) => result.diskEvents.push(text);
    simulation.onNotice = (text) => {
      result.notices = [...(result.notices ?? []), text];
    };
    const coverage = coversLines && new LineCoverage(simulation);
    if (isDebugged) debug(simulation, result);
    if (hasEchoServer) startEchoServer(simulation);
    if (beside) void execute(simulation, machine, beside, cwd, result);
    result.code = await execute(simulation, machine, words, cwd, result, fault, env);
    result.endMs = simulation.timeline.nowNs() / 1e6;
    if (afterKill) await execute(simulation, machine, afterKill, cwd, result);
    if (afterPowerLoss) {
      machine.volume.crash('lost');
      await execute(simulation, machine, afterPowerLoss, cwd, result);
    }
    result.writtenBytes = machine.volume.writtenBytes;
    result.source = coverage?.result();
    result.hash = simulation.hash.digest();
    result.hostFiles = [...simulation.hostFiles];
  }).catch((error) => {
    result.refusal = `${error.constructor.name}: ${error.message}`;
  });
  results.push(result);
}
host.stdout.write(JSON.stringify(results), () => host.exit(0));
