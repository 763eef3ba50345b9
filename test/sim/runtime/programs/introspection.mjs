import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { isMarkedAsUntransferable, markAsUncloneable } from 'node:worker_threads';

console.log(Object.keys(process.resourceUsage()), Object.keys(getHeapStatistics()));
console.log(
  process.geteuid() === process.getuid(),
  process.availableMemory() > 0,
  typeof process.send,
);
console.log(markAsUncloneable({}), isMarkedAsUntransferable({}));

new PerformanceObserver((list) => console.log(list.getEntries().map(({ name }) => name))).observe({
  entryTypes: ['measure', 'resource'],
});
const histogram = monitorEventLoopDelay({ resolution: 5 });
console.log(histogram.enable(), histogram.enable());
performance.mark('start');
await delay(100);
const before = performance.now();
const stamps = [performance.mark('end').startTime, new Event('now').timeStamp];
console.log(stamps.map((ms) => ms >= before && ms <= performance.now()));
console.log(performance.measure('wait', 'start', 'end').duration >= 90);
console.log(performance.measure('fixed', { end: 5e6, duration: 2 }).toJSON());
performance.clearMarks('start');
console.log(performance.getEntriesByType('mark').map(({ name }) => name));
console.log(histogram.disable(), histogram.max >= 4e6);
await delay(20);

console.log(await new Response(new Blob(['a', 'b']).stream()).text());
console.log(await crypto.subtle.digest('SHA-256', new TextEncoder().encode('a')));
