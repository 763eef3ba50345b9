/**
 * The files that describe a simulated machine. They replace those of the host, which differ between
 * machines and change by themselves.
 */

import { hash } from 'node:crypto';
import { Directory } from '../../fs/inodes.ts';
import type { Machine } from '../../kernel/machine.ts';
import { epochMs } from '../../kernel/start-date.ts';
import { abi } from '../arch/abi.ts';
import type { Call } from '../call.ts';
import { S } from '../descriptors/flags.ts';
import { platform } from '../platform.ts';
import { devTree, randomBytes } from './devices.ts';
import { linkerCache } from './linker-cache.ts';
import { lines, processEntries } from './process-files.ts';
import { CallerDirectory, populate, symbolicLink, type Tree } from './special-inodes.ts';

const cpus = Array.from({ length: platform.cpus }, (_, i) => i);
const cpuRange = lines(`0-${platform.cpus - 1}`);
const memoryKb = platform.memoryBytes / 1024;

const hostname = ({ process }: Call): string => lines(process.machine.hostname);
const identifier = (text: string): string => hash('sha256', text).slice(0, 32);
const uuid = (digits: string): string =>
  lines(digits.replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-'));

function hosts({ process }: Call): string {
  return lines(
    '127.0.0.1 localhost',
    '::1 ip6-localhost',
    ...process.simulation.network.hostsFor(process.machine),
  );
}

const etc: Tree = {
  hosts,
  hostname,
  'host.conf': lines('multi on'),
  'resolv.conf': lines('nameserver 127.0.0.1'),
  'nsswitch.conf': lines(
    ...['hosts', 'passwd', 'group', 'services', 'protocols'].map((name) => `${name}: files`),
  ),
  passwd: lines(
    'root:x:0:0::/root:/bin/sh',
    `node:x:${platform.id}:${platform.id}::/home/node:/bin/sh`,
  ),
  group: lines('root:x:0:', `node:x:${platform.id}:`),
  'machine-id': ({ process }) => lines(identifier(`${process.machine.key}`)),
  timezone: lines('UTC'),
  'ld.so.cache': linkerCache,
  'ld.so.preload': undefined,
  'gai.conf': undefined,
  localtime: undefined,
};

const cpuinfo = cpus.map((cpu) =>
  lines(
    `processor\t: ${cpu}`,
    'model name\t: Simulated CPU',
    'cpu MHz\t\t: 1000.000',
    'physical id\t: 0',
    `core id\t\t: ${cpu}`,
    `cpu cores\t: ${cpus.length}`,
    abi.cpuinfoFeatures,
    '',
  ),
);

const proc: Tree = {
  cpuinfo: cpuinfo.join(''),
  meminfo: lines(
    `MemTotal: ${memoryKb} kB`,
    ...['MemFree', 'MemAvailable'].map((name) => `${name}: ${memoryKb / 2} kB`),
    ...['Buffers', 'Cached', 'Active', 'Inactive', 'SwapTotal', 'SwapFree', 'Shmem'].map(
      (name) => `${name}: 0 kB`,
    ),
  ),
  stat: () =>
    lines(
      ...[' ', ...cpus].map((cpu) => `cpu${cpu} 1 0 1 1 0 0 0 0 0 0`),
      'ctxt 0',
      `btime ${epochMs / 1000}`,
    ),
  loadavg: lines('0.00 0.00 0.00 1/1 1'),
  uptime: ({ nowNs }) => lines(`${(nowNs / 1e9).toFixed(2)} 0.00`),
  version: lines(`Linux version ${platform.release}`),
  filesystems: lines('\text4', 'nodev\ttmpfs'),
  net: { if_inet6: lines(`${'1'.padStart(32, '0')} 01 80 10 80       lo`) },
  sys: {
    kernel: {
      hostname,
      osrelease: lines(platform.release),
      random: {
        boot_id: ({ process: { machine } }) =>
          uuid(identifier(`${machine.key}/${machine.volume.powerLosses}`)),
        uuid: (call) => uuid(randomBytes(16, call).toString('hex')),
      },
    },
    net: {
      core: { somaxconn: lines('4096') },
      ipv4: { ip_local_port_range: lines('32768\t60999') },
    },
    vm: { overcommit_memory: lines('1'), max_map_count: lines('65530') },
  },
};

const cpu: Tree = {
  online: cpuRange,
  possible: cpuRange,
  present: cpuRange,
  ...Object.fromEntries(cpus.map((number) => [`cpu${number}`, {}])),
};

function directoryIn(parent: Directory, name: string): Directory {
  const found = parent.get(name);
  if (found instanceof Directory) return found;
  const created = new Directory();
  parent.set(name, created);
  return created;
}

/** The number of power losses before each machine's latest boot. */
const boots = new WeakMap<Machine, number>();

/** Does its work once per boot, so /dev/shm survives a kill and not a power loss. */
export function mountSystemFiles(machine: Machine): void {
  const { root, powerLosses } = machine.volume;
  if (boots.get(machine) === powerLosses) return;
  boots.set(machine, powerLosses);
  const shm = Object.assign(new Directory(), { mode: S.IFDIR | 0o1777, isVolatile: true });
  populate(root, {
    dev: { ...devTree(), shm },
    proc: populate(new CallerDirectory(processEntries), {
      ...proc,
      mounts: symbolicLink('self/mounts'),
    }),
    sys: { devices: { system: { cpu } } },
  });
  populate(directoryIn(root, 'etc'), etc);
  directoryIn(directoryIn(root, 'home'), 'node');
  directoryIn(root, 'tmp').mode = shm.mode;
}
