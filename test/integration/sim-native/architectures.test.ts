/** What can be checked of each architecture without running it. */

import assert from 'node:assert/strict';
import { execa } from 'execa';
import * as fuse from '#packages/faulty-folder/layouts';
import * as elf from '#packages/struct-layout/elf';
import { architectures, build, compilerFor, compilerHere } from '#packages/syscall-shim/build';
import { shims } from '#packages/syscall-shim/built';
import { abis } from '#src/sim/runtime/native/arch/abi';
import { kernelProblem } from '#src/sim/runtime/native/arch/arm64/host';
import type { Abi } from '#src/sim/runtime/native/arch/types';
import * as linux from '#src/sim/runtime/native/layouts';
import { skip } from '#test/support/skip';
import { needCompiler } from './support.ts';

const headers =
  `stddef dirent elf fcntl poll signal time net/if netinet/in sys/resource sys/signalfd
  sys/epoll sys/syscall sys/stat sys/statfs sys/un linux/aio_abi linux/fuse
  linux/futex linux/netlink`.split(/\s+/);

/** These have grown, or are declared only in part. */
const prefixes = ['fuse_init_in', 'siginfo_t'];

function conditionsOf([name, layout]) {
  const type = /^Elf|_t$/.test(name) ? name : `struct ${name}`;
  const offsets = Object.entries(layout)
    .filter(([field, { offset }]) => offset !== undefined && !/^(?:ei)?_/.test(field))
    .map(([field, { offset }]) => `offsetof(${type}, ${field}) == ${offset}`);
  return [...offsets, `sizeof(${type}) ${prefixes.includes(name) ? '>=' : '=='} ${layout.sizeof}`];
}

function constantsOf(abi: Abi): string[] {
  // libc defines O_LARGEFILE as 0, because the kernel always adds it.
  const flags = Object.entries(abi.openFlags).filter(([name]) => name !== 'LARGEFILE');
  return [
    ...flags.map(([name, value]) => `O_${name} == ${value}`),
    // Later calls have one number everywhere, and old headers lack them.
    ...abi.callNames
      .slice(0, 424)
      .flatMap((name, number) => (name ? `__NR_${name} == ${number}` : [])),
    `sizeof(struct epoll_event) == ${abi.epollEventBytes}`,
  ];
}

for (const arch of architectures) {
  const abi = abis[arch];
  describe(`for ${abi.title}`, () => {
    before(function () {
      needCompiler(this, arch);
    });

    it("the layouts and constants are those of the system's headers", async () => {
      const layouts = Object.entries({ ...fuse, ...elf, ...linux, stat: abi.stat }).filter(
        ([, one]) => one.sizeof,
      );
      const input = [
        ...headers.map((name) => `#include <${name}.h>`),
        '#define sigev_notify_thread_id _sigev_un._tid',
        ...[...layouts.flatMap(conditionsOf), ...constantsOf(abi)].map(
          (one) => `_Static_assert(${one}, "${one}");`,
        ),
      ].join('\n');
      await execa(compilerFor(arch), ['-D_GNU_SOURCE', '-fsyntax-only', '-xc', '-'], { input });
    });

    it('the shim matches a fresh build of its source', function () {
      const [built, shim] = [build(arch), shims[arch]];
      if (compilerHere(arch) !== shim.compiler)
        skip(this, `made by ${shim.compiler}, and here is ${compilerHere(arch)}`);
      assert.ok(
        Object.entries(built).every(([name, bytes]) => bytes.toString('base64') === shim[name]),
        'run node packages/syscall-shim/build.ts',
      );
    });
  });
}

describe('an ARM64 kernel', () => {
  const debian = {
    release: '6.12.48+deb13-arm64',
    pageBytes: 4096,
    stackAt: 0xffff_e000_0000,
    capabilities: 0,
  };

  it('is accepted from Linux 6.12 on', () => {
    for (const release of [debian.release, '7.0.1'])
      assert.equal(kernelProblem({ ...debian, release }), undefined);
  });

  it('is refused with the cause', () => {
    assert.match(
      kernelProblem({ ...debian, release: '6.8.0-51-generic' }),
      /6\.12 or newer, and this is 6\.8/,
    );
    assert.match(kernelProblem({ ...debian, pageBytes: 16_384 }), /has 16 KiB/);
    assert.match(kernelProblem({ ...debian, stackAt: 0x7f_e000_0000 }), /has 39 bits/);
  });
});
