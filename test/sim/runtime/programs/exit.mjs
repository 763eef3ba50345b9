import { once } from 'node:events';

process.kill(process.pid, 0);
process.stdin.resume();
await once(process.stdin, 'end');
console.log('stdin is empty');
try {
  process.exit(7);
} finally {
  console.log('never');
}
