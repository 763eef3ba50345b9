/**
 * Mocha's hooks for `npm run test:arm64`, which run the native programs under QEMU, without a
 * network.
 */

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import { execa } from 'execa';
import { shellWord } from '#packages/core/shell-word';
import { inliningOptions } from '../../../../tools/contents.ts';
import { type Output, sharedDirectory, useMachine } from '../machine.ts';

export const guestFolder = resolve('.cache/arm64');
const root = join(guestFolder, 'root');
const home = '/opt/dissent';
const dist = `${home}/node_modules/dissent/dist`;
const runMain = 'test/integration/sim-native/run-main';

/** The guest gets compiled JavaScript, because it is too slow to load the sources. */
async function install(scratch: string): Promise<void> {
  const step = execa({ stdio: 'inherit' });
  await step`bash ${join(import.meta.dirname, 'make-guest.sh')} ${guestFolder}`;
  const archive =
    await execa`${process.execPath} tools/archive/main.ts linux-arm64 --no-site --level 0 --out ${scratch}`;
  rmSync(root + home, { recursive: true, force: true });
  mkdirSync(root + home, { recursive: true });
  await step`tar -xzf ${archive.stdout} -C ${root + home} --strip-components 1`;
  await build(inliningOptions([`${runMain}.ts`], root + dist));
}

function boot(shared: string) {
  const folders = Object.entries({ root, shared }).flatMap(([id, path]) => [
    ['-fsdev', `local,id=${id},path=${path.replaceAll(',', ',,')},security_model=none`],
    ['-device', `virtio-9p-device,fsdev=${id},mount_tag=${id}`],
  ]);
  const args = [
    '-machine virt -accel tcg -m 4G -nic none -display none -monitor none -serial stdio'.split(' '),
    ['-cpu', process.env['DISSENT_QEMU_CPU'] ?? 'neoverse-n1', '-no-reboot'],
    ...folders,
    ['-kernel', join(guestFolder, 'vmlinuz'), '-initrd', join(guestFolder, 'initrd.cpio')],
    [
      '-append',
      `console=ttyAMA0 quiet panic=-1 mitigations=off nokaslr cryptomgr.notests shared="${shared}"`,
    ],
  ];
  const qemu = execa('qemu-system-aarch64', args.flat(), { reject: false, all: true });
  const lines = qemu.iterable();
  async function exitCode(): Promise<number> {
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      const found = /^exit code (\d+)/.exec(line.value);
      if (found) return Number(found[1]);
    }
    throw new Error(`the guest has stopped:\n${(await qemu).all}`);
  }
  return { qemu, exitCode };
}

let guest: ReturnType<typeof boot> | undefined;
let shared: ReturnType<typeof sharedDirectory>;
let scripts = 0;
/** A test that has timed out leaves its script running. */
let latestExit = Promise.resolve(0);

export async function runInGuest(script: string): Promise<Output> {
  scripts += 1;
  const file = join(shared.path, `script-${scripts}`);
  writeFileSync(file, `exec >"$0.out" 2>"$0.err" </dev/null\n${script}\n`);
  guest.qemu.stdin.write(`${file}\n`);
  latestExit = latestExit.then(guest.exitCode);
  const code = await latestExit;
  return {
    code,
    stdout: readFileSync(`${file}.out`, 'utf8'),
    stderr: readFileSync(`${file}.err`, 'utf8'),
  };
}

const quoted = (words: readonly string[]): string => words.map(shellWord).join(' ');

useMachine({
  arch: 'arm64',
  simulator: [`${home}/runtime/node`, '--no-warnings', `${dist}/${runMain}.js`],
  run: (words, env = {}) =>
    runInGuest(quoted(['env', ...Object.entries(env).map((pair) => pair.join('=')), ...words])),
  // As on the host, its input and output are not files.
  runUnprivileged: (words) =>
    runInGuest(`set -o pipefail; cd "$(mktemp -d)"; chmod 777 .
      : | /sbin/chroot --userspec=65534:65534 --skip-chdir / env -i PATH=/usr/bin:/bin ${quoted(words)} | cat`),
});

export const mochaHooks = {
  async beforeAll(): Promise<void> {
    shared = sharedDirectory();
    console.log(`Preparing the guest in ${guestFolder}`);
    await install(shared.path);
    process.env['TMPDIR'] = shared.path;
    guest = boot(shared.path);
    await guest.exitCode();
    console.log((await runInGuest('uname -srm')).stdout);
  },
  async afterAll(): Promise<void> {
    guest?.qemu.kill();
    await guest?.qemu;
    shared.remove();
  },
};
