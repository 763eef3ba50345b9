import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { algorithmNamed } from '#src/builtin/consensus/algorithms';
import { messagesIn } from '#src/builtin/harness/traced-messages';
import type { SimEvent, Traced } from '#src/builtin/sim/index';
import { runTest } from '#src/run/run-test';
import { specSchema, type TestSpec } from '#src/run/spec/spec';
import { systems } from '#src/systems/index';
import { drawn, pagesInBrowser } from '../../reports/support/browser.ts';

function testOf(system: string, systemOptions: object): TestSpec {
  return specSchema.parse({
    name: 'recorded',
    system,
    systemOptions: systems.get(system)?.options.parse(systemOptions),
    workload: 'register',
    workloadOptions: { activeKeys: 1, operationsPerKey: 200, readShare: 0.6 },
    nemesis: [],
    nodes: 3,
    clients: 6,
    rate: 200,
    time: 2,
    opTimeoutMs: 800,
    recoveryTimeoutMs: 4000,
    checkTimeoutMs: 4000,
    seed: 1,
    world: 'sim',
    trace: true,
    schedule: [{ at: 600, for: 1000, fault: { kind: 'partition' }, target: 'leader' }],
  });
}

describe('run: messages inferred from traces', () => {
  for (const system of ['raft', 'paxos']) {
    it(`match the simulator's send and delivery times (${system})`, async () => {
      const events: SimEvent[] = [];
      const traced: Traced[] = [];
      await runSimulated(testOf(system, {}), {
        witness: (event) => events.push(event),
        observe: (event) => traced.push(event),
      });
      const endOf = algorithmNamed(system).log?.messageEnd;
      assert.ok(endOf);
      const sentNs = new Map(
        events.flatMap((one) => (one.kind === 'sent' ? [[one.id, one.timeNs] as const] : [])),
      );
      const real = new Map<string, number[]>();
      for (const one of events) {
        if (one.kind !== 'delivered') continue;
        const key = `${one.from} ${one.to} ${one.timeNs}`;
        real.set(key, [...(real.get(key) ?? []), sentNs.get(one.id) ?? 0]);
      }
      const found = messagesIn(traced, endOf);
      const begun = new Map<number, number>();
      let arrived = 0;
      for (const one of found) {
        if (one.kind === 'sent') begun.set(one.id, one.timeNs);
        if (one.kind !== 'delivered') continue;
        arrived += 1;
        const times = real.get(`${one.from} ${one.to} ${one.timeNs}`);
        assert.ok(times, `nothing arrived at ${one.to} from ${one.from} at ${one.timeNs}`);
        // The inferred send time may be early, because a queued message leaves later.
        assert.ok(times.some((ns) => ns >= (begun.get(one.id) ?? Infinity)));
      }
      assert.ok(arrived > 100, `${arrived} messages`);
    });
  }
});

describe('run: the report of a failed run', () => {
  const pages = pagesInBrowser();
  const out = mkdtempSync(join(tmpdir(), 'dissent-recording-'));
  after(() => rmSync(out, { recursive: true }));

  it("leads with the cause, and shows the nodes' events and messages", async () => {
    const spec = testOf('raft', { reads: 'local-leader', checkQuorum: false });
    const { folder, results } = await runTest(spec, { store: out });
    assert.equal(results.valid, false);
    // These fields identify the same failure across runs.
    assert.equal(results.subject, 'raft:reads=local-leader,checkQuorum=false');
    assert.match(results.failure?.by ?? '', /^(invariant|checker)$/);
    const page = await pages.open(readFileSync(join(folder, 'report.html'), 'utf8'));
    const cause = await page.locator('.cause').innerText();
    assert.match(cause, /returned “read k\d → .*”, which is illegal/);
    assert.match(
      cause,
      /Meanwhile\s+n\d was isolated \(partition, since [\d.]+ (ms|s)\)\. n\d was the leader/,
    );
    assert.match(cause, /npx dissent replay/);
    assert.match(cause, /serves read .* without confirming its leadership/);
    assert.match(await page.innerText('#status'), /role.*leader.*leader/);
    assert.match(await page.innerText('p.conflict'), /first differ at index \d+/);
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await drawn(page);
    const lanes = page.locator('#events .lanes');
    assert.ok((await lanes.locator('.band.leader').count()) >= 1);
    assert.ok((await lanes.locator('.band.deposed').count()) >= 1, 'a leader of an old term');
    await page.locator('.step-protocol button').last().press('Enter');
    assert.match(await page.innerText('.event.witness[aria-current]'), /without confirming/);
    assert.ok((await page.locator('.event-message').count()) > 3);
    assert.deepEqual(pages.complaints, []);
  });
});
