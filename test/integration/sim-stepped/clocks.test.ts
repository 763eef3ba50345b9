import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from './support.ts';

/** n1 serves alone. Every node crashes if a peer's clock differs, or if its own timer is late. */
const node = (slackMs: number) => `
const nodes = {};
function step({ type, node, now, body, timers }) {
  const panic = (text) => [{ type: 'panic', text }];
  const timer = () => [{ type: 'timer', at: (nodes[node].dueMs = now + 33) }];
  if (type === 'start') {
    nodes[node] = { values: {}, dueMs: timers ? undefined : Infinity };
    return [{ type: 'role', role: node === 'n1' ? 'leader' : 'follower', term: 1 }];
  }
  const { values, dueMs } = nodes[node];
  if (now > dueMs + ${slackMs}) return panic('the timer is late');
  if (type === 'wake') return now < dueMs ? panic('the timer is early') : timer();
  if (type === 'tick') return [{ type: 'send', to: 'n2', body: now }];
  if (type === 'message') return Math.abs(now - body) > 1000 ? panic('the clocks differ') : [];
  if (node !== 'n1') return [{ type: 'refuse', id: body.id, leader: 'n1' }];
  if (body.f === 'write') values[body.key] = body.value;
  return [{ type: 'respond', id: body.id, value: values[body.key] }, ...(dueMs ? [] : timer())];
}
export default (inputs) =>
  inputs.flatMap((input) => step(input).map((effect) => ({ node: input.node, ...effect })));`;

const adapter = `name: clocks
stepped: { module: node.mjs, tickMs: 500 }
electionTimeoutMs: 250
tolerates: none`;

describe('the clocks of stepped nodes', () => {
  useWarmWorker();
  const project = useProjects();

  for (const [where, options, slackMs] of [
    ['the step loop', '{"stepLoop":{}}', 10],
    ['the precise simulator', '{}', 0],
  ] as const) {
    it(`agree and wake a node at its timer in ${where}`, async () => {
      const { cwd, dissent } = project();
      writeFileSync(join(cwd, 'node.mjs'), node(slackMs));
      writeFileSync(join(cwd, 'dissent.yaml'), adapter);
      const size = '--nodes 2 --time 1 --rate 10';
      await dissent(`test --seed 2 --nemesis none ${size} --sim-options ${options}`);
    });
  }
});
