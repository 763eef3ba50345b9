/** When a simulated connection notices that its peer is gone. The times follow tcp(7). */

import assert from 'node:assert/strict';
import { environmentSchema } from '#src/sim/options';
import { Simulation } from '#src/sim/runtime/kernel/simulation';

/** n1, or the harness, connects to n2. `steps` are by second. Returns n1's error and its time. */
async function outcome(options: object, steps: Record<number, string>, isHarness = false) {
  const simulation = new Simulation({ seed: 1, environment: environmentSchema.parse({}) });
  const { network, harness, timeline } = simulation;
  const [a, b] = ['n1', 'n2'].map((name) => simulation.spawn(simulation.addMachine(name)));
  for (const process of [a, b]) process.handles += 1;
  let accepted = undefined as never;
  network.listen({ process: b, accept: (endpoint) => (accepted = endpoint) }, 7000);
  const endpoint = network.connect(isHarness ? harness : a, b.machine.address, 7000, 7001);
  endpoint.timeouts.configure(options);
  let result: string | undefined;
  endpoint.onChange = () => {
    result ??= endpoint.error && `${endpoint.error} at ${Math.round(timeline.nowNs() / 1e9)}`;
  };
  const actions = {
    off: () => [network.powerOff(b.machine), b.kill()],
    on: () => network.powerOn(b.machine),
    pause: () => b.pause(),
    write: () => endpoint.write(Buffer.of(1)),
    'cut back': () => network.shape('n2', 'n1', 'hold', {}),
    heal: () => network.shape('n2', 'n1', undefined, {}),
    'peer gives up': () => accepted.timeOut(),
  };
  for (const [second, step] of Object.entries(steps))
    harness.at(Number(second) * 1e9, actions[step]);
  await simulation.run(() => new Promise<void>((done) => harness.at(10_000e9, done)), Infinity);
  return result ?? 'open';
}

const keepAlive = { SO_KEEPALIVE: 1, TCP_KEEPIDLE: 10, TCP_KEEPINTVL: 2, TCP_KEEPCNT: 3 };
const userTimeout = { TCP_USER_TIMEOUT: 5000 };

describe('the timers of simulated TCP', () => {
  const cases = [
    ['never end an idle connection', {}, { 1: 'off', 2: 'on' }, 'open'],
    [
      'get a reset for data after a restart',
      {},
      { 1: 'off', 2: 'write', 9: 'on' },
      'ECONNRESET at 9',
    ],
    ['give up retransmitting', {}, { 1: 'off', 2: 'write' }, 'ETIMEDOUT at 927'],
    ['give up connecting', {}, { 0: 'off' }, 'ETIMEDOUT at 127'],
    ['give up connecting without a response', {}, { 0: 'cut back' }, 'ETIMEDOUT at 127'],
    ['probe after two hours by default', { SO_KEEPALIVE: 1 }, { 1: 'off' }, 'ETIMEDOUT at 7875'],
    ['count from the last successful probe', keepAlive, { 35: 'off' }, 'ETIMEDOUT at 46'],
    [
      'count from the last acknowledgement',
      keepAlive,
      { 33: 'write', 35: 'off' },
      'ETIMEDOUT at 49',
    ],
    ['get a reset for a probe', keepAlive, { 1: 'off', 11: 'on' }, 'ECONNRESET at 12'],
    ['do not probe with data in flight', keepAlive, { 1: 'off', 2: 'write' }, 'ETIMEDOUT at 927'],
    ['outlast a short partition', keepAlive, { 1: 'cut back', 13: 'heal' }, 'open'],
    ['notice a peer that timed out', keepAlive, { 1: 'peer gives up' }, 'ECONNRESET at 10'],
    ['ignore a pause', { ...keepAlive, ...userTimeout }, { 1: 'pause', 2: 'write' }, 'open'],
    [
      'apply the user timeout to the oldest data',
      userTimeout,
      { 1: 'off', 2: 'write', 4: 'write' },
      'ETIMEDOUT at 7',
    ],
    ['miss acknowledgements', userTimeout, { 1: 'cut back', 2: 'write' }, 'ETIMEDOUT at 7'],
    ['get them on heal', userTimeout, { 1: 'cut back', 2: 'write', 3: 'heal', 4: 'off' }, 'open'],
  ] as const;

  for (const [title, options, steps, expected] of cases) {
    it(title, async () => assert.equal(await outcome(options, steps), expected));
  }

  /** n2 is in a blocking call while the SYN arrives, and loses power before it has responded. */
  async function interruptedHandshake(restart: 'listens' | 'is closed' | 'never') {
    const simulation = new Simulation({ seed: 1, environment: environmentSchema.parse({}) });
    const { network, harness } = simulation;
    const [a, b] = ['n1', 'n2'].map((name) => simulation.spawn(simulation.addMachine(name)));
    const listen = (process) => network.listen({ process, accept: () => undefined }, 7000);
    for (const process of [a, b]) process.handles += 1;
    listen(b);
    b.block(2e9);
    const endpoint = network.connect(a, b.machine.address, 7000, 7001);
    harness.at(1e9, () => [network.powerOff(b.machine), b.kill()]);
    harness.at(3e9, () => {
      if (restart === 'listens') listen(Object.assign(simulation.spawn(b.machine), { handles: 1 }));
      if (restart !== 'never') network.powerOn(b.machine);
    });
    await simulation.run(() => new Promise<void>((done) => harness.at(1000e9, done)), Infinity);
    return endpoint.error ?? endpoint.isConnected;
  }

  it('retransmit a SYN whose response a power loss has prevented', async () => {
    assert.equal(await interruptedHandshake('listens'), true);
    assert.equal(await interruptedHandshake('is closed'), 'ECONNREFUSED');
    assert.equal(await interruptedHandshake('never'), 'ETIMEDOUT');
  });

  it('reset an idle client when its node restarts', async () => {
    assert.equal(await outcome({}, { 1: 'off', 5: 'on' }, true), 'ECONNRESET at 5');
  });
});
