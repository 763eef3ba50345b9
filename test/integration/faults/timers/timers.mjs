// The timers of Node; see timers.test.ts for the protocol.

import { setTimeout as delay } from 'node:timers/promises';

console.log('ready');
for (;;) {
  const from = performance.now();
  await delay(Number(process.argv[2]));
  console.log(`timer ${Math.round(performance.now() - from)}`);
}
