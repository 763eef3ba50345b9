/**
 * The changes to Go's standard library under which a program runs in the simulator. They are
 * applied to copies of the toolchain's files and passed to `go build -overlay`.
 */

import { Undecided } from '#packages/core/errors';
import { atStartOf, type Edit, type Edits, editedFiles } from './edits.ts';
import { netSource } from './net.ts';
import { parkSource, resumeSource, runtimeSource, syncSource } from './runtime.ts';
import { awaitSigterm, setAction, sigtermActions, wakeReceiver } from './signals.ts';
import { netOptionsSource, syscallOptionsSource } from './socket-options.ts';
import { syscallSource } from './syscall.ts';

/** The releases that the overlay is tested with. */
export const goReleases: readonly string[] = ['1.26', '1.27'];

const rename = (name: string, to: string): Edit => [
  new RegExp(`^func ${name}\\(`, 'm'),
  `func ${to}(`,
];

/** Other socket options succeed and have no effect. The call keeps the import in use. */
const ignoreOptions: Edit = [/syscall\.ENOPROTOOPT/g, 'func(error) error { return nil }($&)'];

const tuneKeepAlive = (what: string, option: string, value: string, unit: string): Edit =>
  atStartOf(
    `setKeepAlive${what}`,
    `return simTuneKeepAlive(fd, syscall.${option}, ${value}, defaultTCPKeepAlive${what}, ${unit})`,
  );

const added: Readonly<Record<string, string>> = {
  'runtime/dissent_wasip1.go': runtimeSource,
  'runtime/dissent_wasip1_wasm.s': parkSource,
  'sync/dissent_wasip1.go': syncSource,
  'syscall/dissent_wasip1.go': syscallSource,
  'net/dissent_wasip1.go': netSource,
  'syscall/dissent_options_wasip1.go': syscallOptionsSource,
  'net/dissent_options_wasip1.go': netOptionsSource,
};

const edits: Edits = {
  'runtime/rt0_wasip1_wasm.s': [[/^TEXT _rt0_wasm_wasip1\(.*$/m, (line) => line + resumeSource]],
  'runtime/os_wasip1.go': [rename('poll_oneoff', 'simPoll')],
  'runtime/sigqueue.go': [
    [/notetsleepg\(&sig\.note, -1\)/, awaitSigterm],
    ...Object.entries(sigtermActions).map(([name, action]) =>
      atStartOf(`signal_${name}`, setAction(action)),
    ),
  ],
  'runtime/time.go': [atStartOf('(ts *timers) check', wakeReceiver)],
  'runtime/proc.go': [
    atStartOf('runqget', 'simShuffle(pp)'),
    atStartOf('Gosched', 'simBeforeGosched()'),
  ],
  'runtime/stack.go': [atStartOf('newstack', 'simCheckInterrupt()')],
  'runtime/chan.go': ['chansend1', 'chanrecv1', 'chanrecv2'].map((name) =>
    atStartOf(name, 'simSync()'),
  ),
  'runtime/select.go': [atStartOf('selectgo', 'simSync()')],
  'sync/mutex.go': [atStartOf('(m *Mutex) Lock', 'simSync()')],
  'sync/rwmutex.go': [atStartOf('(rw *RWMutex) RLock', 'simSync()')],
  'syscall/fs_wasip1.go': [rename('Fsync', 'wasiFsync')],
  'syscall/net_wasip1.go': [
    atStartOf(
      'SetsockoptInt',
      'return errnoErr(simSetOption(int32(fd), int32(level), int32(opt), int32(value)))',
    ),
  ],
  'syscall/syscall_wasip1.go': [
    atStartOf('Syscall', 'if trap == SYS_MADVISE { return 0, 0, 0 }'),
    [/return "wasip1", nil/, 'return simHostname(), nil'],
  ],
  // Programs look for texts such as "connection refused", which begin in lower case on Linux.
  'syscall/tables_wasip1.go': [[/(?<=\bE\w+: +")[A-Z](?=[a-z])/g, (first) => first.toLowerCase()]],
  'net/net_fake.go': [rename('socket', 'fakeSocket')],
  'net/fd_fake.go': [
    [/netfd = newFD\("tcp", d\)/, '$&; netfd.setAddr(netfd.simAddr(false), netfd.simAddr(true))'],
    [/(?<=SyscallName += ")fd_/g, ''],
  ],
  'net/lookup_unix.go': [
    atStartOf('(r *Resolver) lookupHost', 'return []string{simLookup(host).String()}, nil'),
    atStartOf('(r *Resolver) lookupIP', 'return []IPAddr{{IP: simLookup(host)}}, nil'),
    atStartOf('(r *Resolver) lookupAddr', 'return nil, newDNSError(errNoSuchHost, addr, "")'),
  ],
  'net/sockopt_fake.go': [
    ignoreOptions,
    atStartOf(
      'setKeepAlive',
      'on := 0; if keepalive { on = 1 }; return fd.simSetOption(syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, on)',
    ),
  ],
  'net/tcpsockopt_stub.go': [
    ignoreOptions,
    tuneKeepAlive('Idle', 'TCP_KEEPIDLE', 'd', 'time.Second'),
    tuneKeepAlive('Interval', 'TCP_KEEPINTVL', 'd', 'time.Second'),
    tuneKeepAlive('Count', 'TCP_KEEPCNT', 'n', '1'),
  ],
};

/**
 * The contents of the overlay, by path below `GOROOT/src`. `version` is as `go env GOVERSION`
 * prints it. Throws Undecided for a toolchain that the edits were not written for.
 */
export function standardOverlay(
  version: string,
  read: (path: string) => string,
): ReadonlyMap<string, string> {
  const refusal = (reason: string): Undecided =>
    new Undecided(
      `programs cannot be simulated with ${version}: ${reason}.\n` +
        `next: install Go ${goReleases.join(' or ')}, or set GOTOOLCHAIN=go${goReleases[0]}.0`,
    );
  if (!goReleases.includes(/^go(\d+\.\d+)/.exec(version)?.[1] ?? '')) {
    throw refusal('this release is not supported');
  }
  return new Map([...Object.entries(added), ...editedFiles(edits, read, refusal)]);
}
