import crypto from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { promisify } from 'node:util';
import zlib from 'node:zlib';

const packed = await promisify(zlib.gzip)('text '.repeat(100));
console.log((await promisify(zlib.gunzip)(packed)).length, zlib.gunzipSync(packed).length);
await promisify(zlib.gunzip)(Buffer.from('junk')).catch((error) => console.log(error.code));
console.log((await promisify(crypto.pbkdf2)('a', 'b', 2, 8, 'sha256')).toString('hex'));
console.log(crypto.createHash('sha1').update('a').digest('hex'), crypto.randomBytes(5).length);
console.log(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab]/.test(crypto.randomUUID()));
console.log(crypto.randomInt(5, 6), (await promisify(crypto.randomBytes)(3)).length);
console.log(await lookup('127.0.0.1'), await new Blob(['blob']).text());
const empty = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
console.log(Object.keys(await WebAssembly.instantiate(empty)).sort());
