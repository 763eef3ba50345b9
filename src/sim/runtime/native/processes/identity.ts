/** Who runs a program and where: one unprivileged user, on the machine of `platform.ts`. */

import { abi } from '../arch/abi.ts';
import type { CallTable, Handler } from '../call.ts';
import { errno } from '../errors.ts';
import { platform } from '../platform.ts';
import { words } from '../words.ts';

const nameBytes = 65;
const capabilityVersion = 0x2008_0522;

const getId = (): number => platform.id;

/** An id of -1 stays as it is. */
const setIds =
  (count: number): Handler =>
  (_, ...ids) =>
    ids.slice(0, count).every((id) => (id | 0) === platform.id || (id | 0) === -1)
      ? 0
      : errno.EPERM;

const getThreeIds: Handler = ({ memory }, real, effective, saved) => {
  for (const at of [real, effective, saved]) memory.setInt32(at, platform.id);
  return 0;
};

export const identityCalls: CallTable = {
  getppid: ({ task }) => task.parentPid,
  getuid: getId,
  geteuid: getId,
  getgid: getId,
  getegid: getId,
  setfsuid: getId,
  setfsgid: getId,
  getresuid: getThreeIds,
  getresgid: getThreeIds,
  setuid: setIds(1),
  setgid: setIds(1),
  setreuid: setIds(2),
  setregid: setIds(2),
  setresuid: setIds(3),
  setresgid: setIds(3),
  getgroups: (_, size) => ((size | 0) < 0 ? errno.EINVAL : 0),

  capget({ memory }, headerAt, out) {
    if (memory.int32(headerAt) !== capabilityVersion) {
      memory.setInt32(headerAt, capabilityVersion);
      return out === 0 ? 0 : errno.EINVAL;
    }
    if (out !== 0) memory.write(out, Buffer.alloc(24));
    return 0;
  },

  uname({ memory, process }, out) {
    const names = [
      'Linux',
      process.machine.hostname,
      platform.release,
      '#1 SMP',
      abi.machine,
      '(none)',
    ];
    const bytes = Buffer.alloc(names.length * nameBytes);
    for (const [i, name] of names.entries()) bytes.write(name, i * nameBytes, nameBytes - 1);
    memory.write(out, bytes);
    return 0;
  },

  sysinfo({ memory, nowNs }, out) {
    const [uptime, total, processes, unit] = [Math.ceil(nowNs / 1e9), platform.memoryBytes, 1, 1];
    memory.write(out, words(uptime, 0, 0, 0, total, total / 2, 0, 0, 0, 0, processes, 0, 0, unit));
    return 0;
  },

  getcpu({ memory }, cpuAt, nodeAt) {
    for (const at of [cpuAt, nodeAt]) if (at !== 0) memory.setInt32(at, 0);
    return 0;
  },
};
