import fs from 'node:fs';
import * as promises from 'node:fs/promises';
import { text } from 'node:stream/consumers';

process.chdir(process.argv[2]);
const attempt = (work) => Promise.try(work).then(console.log, (error) => console.log(error.code));

const handle = await promises.open('file', 'w+');
handle.on('close', () => console.log('closed'));
await handle.write('abcdef');
for (const call of [fs.readSync, fs.writeSync]) {
  for (const range of [
    [0, 5],
    [3, 2],
    [5, 1],
    [-1, 1],
    [0, -1],
  ]) {
    await attempt(() => call(handle.fd, Buffer.alloc(4), ...range, 0));
  }
}
const { bytesRead, buffers } = await handle.readv([Buffer.alloc(2), Buffer.alloc(4)], 1);
console.log(bytesRead, buffers);
await handle.utimes(1, 2.5);
const stats = await handle.stat({ bigint: true });
console.log(stats.mtimeNs, stats.mtimeMs, stats.mtime, stats.isFile(), typeof stats.mode);
const stream = fs.createReadStream(null, { fd: handle, start: 2 });
const closed = new Promise((done) => stream.on('close', done));
const [read] = await Promise.all([text(stream), closed]);
console.log(read, handle.fd);

// Large appends are several writes, so concurrent ones interleave.
let interleaves = false;
for (let round = 0; round < 50 && !interleaves; round += 1) {
  await Promise.all(['a', 'b'].map((letter) => promises.appendFile('log', letter.repeat(3 << 19))));
  const log = fs.readFileSync('log', 'latin1');
  interleaves = log.includes('ab') && log.includes('ba');
  fs.rmSync('log');
}
console.log({ interleaves });

fs.mkdirSync('tree/inner', { recursive: true });
for (const name of ['one', 'skipped', 'inner/two']) fs.writeFileSync(`tree/${name}`, name);
await promises.cp('tree', 'copy/deep', { recursive: true, filter: (from) => !/skip/.test(from) });
await attempt(() => promises.cp('tree', 'flat'));
await attempt(() => promises.cp('tree', 'tree/inner', { recursive: true }));
await attempt(() => promises.cp('file', 'tree/one', { force: false, errorOnExist: true }));
await attempt(() => promises.opendir('missing'));
const directory = await promises.opendir('copy', { recursive: true });
const entries = await Array.fromAsync(directory, (one) => `${one.parentPath}/${one.name}`);
console.log(entries.sort(), fs.readFileSync('copy/deep/inner/two', 'utf8'));
await attempt(() => directory.readSync());
