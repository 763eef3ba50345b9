const { AsyncLocalStorage } = require('node:async_hooks');
const timers = require('node:timers/promises');
const { promisify } = require('node:util');

process.nextTick(() => console.log('tick'));
Promise.resolve().then(() => console.log('promise'));
process.on('beforeExit', (code) => console.log('beforeExit', code));
process.on('exit', (code) => console.log('exit', code));
setInterval(() => {}, 1000).unref();

async function main() {
  await timers.setTimeout(1);
  setTimeout((a, b) => console.log('second', a, b), 20, 'x', 'y');
  setTimeout(() => console.log('third'), 20);
  setImmediate(() => console.log('first'));
  clearTimeout(Number(setTimeout(() => console.log('never'), 5)));
  await promisify(setTimeout)(40);

  const [started, precise] = [Date.now(), process.hrtime.bigint()];
  let count = 0;
  await new Promise((done) => {
    setInterval(function tick() {
      if (++count === 3) done(clearInterval(this));
    }, 5);
  });
  console.log(count, Date.now() - started >= 14, process.hrtime.bigint() > precise);
  console.log(new Date(0).toISOString(), new Date() instanceof Date, typeof Date());
  const { Now } = Temporal;
  const utc = Now.plainDateTimeISO('UTC').toZonedDateTime('UTC');
  for (const { epochMilliseconds } of [Now.instant(), Now.zonedDateTimeISO(), utc])
    console.log(Math.abs(epochMilliseconds - Date.now()) < 60_000);
  console.log(Math.abs(Now.plainDateISO('UTC').since(utc).days) <= 1);

  const signal = AbortSignal.timeout(5);
  await timers.setTimeout(5000, 'late', { signal }).catch((e) => console.log(e.code, e.cause.name));
  for await (const value of timers.setInterval(2, 'beat')) {
    console.log(value);
    if (++count === 5) break;
  }

  const storage = new AsyncLocalStorage();
  await storage.run('context', async () => {
    await new Promise((done) => setTimeout(() => done(console.log(storage.getStore())), 1));
  });
  const timer = setTimeout(() => console.log('refreshed', timer.hasRef()), 5).refresh();
  for (const until = Date.now() + 10; Date.now() < until;);
  console.log('spun');
  process.exitCode = 3;
}
main();
