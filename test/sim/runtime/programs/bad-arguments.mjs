import { getRandomValues, randomFillSync, randomInt } from 'node:crypto';
import { scheduler, setInterval, setTimeout } from 'node:timers/promises';

const calls = [
  () => randomInt(150.5),
  () => randomInt(5, 5, () => {}),
  () => randomFillSync(Buffer.alloc(2), 1, 2),
  () => getRandomValues(new Float64Array(1)),
  () => crypto.getRandomValues(new Uint8Array(65_537)),
  () => AbortSignal.timeout(150.5),
  () => setTimeout('1'),
  () => setInterval('1').next(),
  () => scheduler.wait(1, { signal: new AbortController() }),
];
for (const call of calls) console.log(await Promise.try(call).then(Boolean, ({ code }) => code));
