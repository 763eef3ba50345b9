import { once } from 'node:events';
import fs from 'node:fs';
import * as promises from 'node:fs/promises';
import { resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';

process.chdir(process.argv[2]);
const attempt = (work) => {
  try {
    console.log(work());
  } catch (error) {
    console.log(error.code, error.errno);
  }
};

console.log(resolve('a') === `${process.cwd()}/a`);
fs.mkdirSync('a/b', { recursive: true });
fs.writeFileSync('a/b/one', 'hello');
fs.appendFileSync('a/b/one', Buffer.from(' world'));
const fd = fs.openSync('a/b/one', 'r+');
const buffer = Buffer.alloc(8, '.');
console.log(fs.readSync(fd, buffer, 1, 4, null), fs.writeSync(fd, '!'), String(buffer));
fs.writeSync(fd, Buffer.from('xyz'), 1, 2, 14);
fs.fsyncSync(fd);
fs.renameSync('a/b/one', 'a/two');
console.log(fs.readFileSync('a/two'), fs.fstatSync(fd).size, fs.statSync('a').isDirectory());
fs.ftruncateSync(fd, 2);
fs.ftruncateSync(fd, 4);
fs.unlinkSync('a/two');
console.log(fs.readSync(fd, buffer, { position: 0 }), buffer, fs.existsSync('a/two'));
fs.closeSync(fd);
fs.writeFileSync('a/file', '');
attempt(() => fs.readFileSync('missing'));
attempt(() => fs.readFileSync('a'));
attempt(() => fs.mkdirSync('a'));
attempt(() => fs.mkdirSync('x/y'));
attempt(() => fs.rmdirSync('a'));
attempt(() => fs.openSync('a/file', 'wx'));
attempt(() => fs.openSync('a/file/below', 'w'));
attempt(() => fs.renameSync('a/file', 'a/b'));
attempt(() => fs.writeSync(fs.openSync('a/file', 'r'), 'x'));
attempt(() => fs.statSync('missing', { throwIfNoEntry: false }));
attempt(() => fs.readdirSync('a', { withFileTypes: true }).map((one) => [one.name, one.isFile()]));
attempt(() => fs.readFileSync(new URL('lib/data.json', import.meta.url), 'utf8'));

await new Promise((done) => fs.writeFile('three', 'abc', (...args) => done(console.log(args))));
await new Promise((done) => fs.stat('none', (error) => done(console.log(error.message))));
const opened = await promisify(fs.open)('three', 'a+');
console.log(await promisify(fs.write)(opened, 'def'));
console.log(await promisify(fs.read)(opened, Buffer.alloc(3), 0, 3, 2));

const handle = await promises.open('four', 'w+');
console.log({ ...(await handle.write('first\n')) }.bytesWritten);
await handle.writev([Buffer.from('sec'), Buffer.from('ond\n')]);
await handle.appendFile('third\n');
await handle.datasync();
console.log((await handle.stat()).size, (await handle.read(Buffer.alloc(5), 0, 5, 6)).buffer);
await handle.close();
for await (const line of (await promises.open('four')).readLines()) console.log(line);
const directory = await promises.open('.');
await directory.sync();
await directory.close();

await pipeline(fs.createReadStream('four', { start: 6 }), fs.createWriteStream('five'));
const stream = fs.createWriteStream('five', { flags: 'a' });
stream.write('a');
stream.write('b');
await once(stream.end('c'), 'close');
await promises.copyFile('five', 'six');
await promises.rm('a', { recursive: true });
console.log(await promises.readFile('six', 'utf8'), await promises.readdir('.'));
