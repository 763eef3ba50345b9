/** Connects the simulated network to the reader of `events.messages`. */

import { perCommand } from '#packages/core/command-scope';
import { getOrCreate } from '#packages/core/maps';
import { outside } from '../../sim/runtime/kernel/running.ts';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import type { DecoderProgram } from '../../system-kind/message-format.ts';
import type { SimulatedContext } from '../../system-kind/simulated-system.ts';
import type { ProgramSimulator } from '../../system-kind/simulator.ts';
import type { LiveFormat } from '../messages/live.ts';

const formats = new WeakMap<ProgramSimulator, LiveFormat>();

/** Each test may register its system anew, and must not start another decoder. */
const sessions = perCommand(() => new Map<string, LiveFormat['decoder']>());

async function sessionOf(program: DecoderProgram): Promise<LiveFormat['decoder']> {
  const { decoderSession } = await import('../messages/decoder-session.ts');
  return getOrCreate(sessions(), JSON.stringify(program), () => decoderSession(program));
}

/**
 * Loads the schemas and starts the decoder that a system declares for its messages, once per
 * simulator.
 */
export async function liveFormatOf(simulator: ProgramSimulator): Promise<LiveFormat> {
  if (!formats.has(simulator)) {
    const { framing, library, loadProto, loadEnvelope, decoder } =
      (await simulator.messageFormat?.()) ?? {};
    formats.set(simulator, {
      framing,
      library,
      decodeGrpc: loadProto?.(),
      decodeEnvelope: loadEnvelope?.(),
      decoder: decoder && (await sessionOf(decoder)),
    });
  }
  return formats.get(simulator) as LiveFormat;
}

/**
 * Loads the decoders, and returns a function that decodes a simulation's messages as they are sent.
 * Call it outside a run.
 */
export async function loadMessageWatch(
  simulator: ProgramSimulator,
): Promise<(simulation: Simulation) => SimulatedContext['watchMessages']> {
  const format = await liveFormatOf(simulator);
  const { LiveDecoder } = await import('../messages/live.ts');
  return ({ network }) =>
    (sink) => {
      const decoder = new LiveDecoder(format, sink);
      network.onWrite = (...write) => outside(() => decoder.onWrite(...write));
      const { onEnd } = decoder;
      network.onShutdown = onEnd && ((...end) => outside(() => onEnd(...end)));
      return () => decoder.undecoded();
    };
}
