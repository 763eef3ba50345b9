/**
 * Common network stacks, each with a small store of our own. The manual's table comes from this
 * list.
 *
 * A store takes its client port, its peer address, that of n1, a certificate and its key. It serves
 * `POST /KEY` and `POST /KEY=VALUE` by forwarding them over its stack to n1, which has the files.
 */

export interface Stack {
  readonly name: string;
  readonly title: string;
  /** What the store uses of it. */
  readonly uses: string;
  /** The folder of its sources. */
  readonly source: string;
  /** The program that it needs on PATH. */
  readonly tool: string;
  /** A shell command, run in a copy of the sources. */
  readonly build: string;
  readonly command: string;
  /** Whether it is too costly for the gate. */
  readonly isNightly?: boolean;
}

const rust = { source: 'rust', tool: 'cargo', build: 'cargo build -q', isNightly: true };

export const stacks: readonly Stack[] = [
  {
    name: 'tonic',
    title: 'Rust: tonic 0.14',
    uses: 'unary calls, over rustls 0.23 with AWS-LC',
    command: '{home}/target/debug/tonic',
    ...rust,
  },
  {
    name: 'quinn',
    title: 'Rust: quinn 0.11',
    uses: 'QUIC streams, on IPv4 and dual-stack sockets',
    command: '{home}/target/debug/quinn',
    ...rust,
  },
  {
    name: 'go-tls',
    title: 'Go: `net/http`',
    uses: 'HTTP/2 over `crypto/tls`, in a native build',
    source: 'go-tls',
    tool: 'go',
    build: 'go build -o store store.go',
    command: '{home}/store',
  },
  {
    name: 'grpcio',
    title: 'Python: grpcio 1.85',
    uses: 'unary calls to a threaded server, without TLS',
    source: 'grpcio',
    tool: '/usr/bin/python3',
    build:
      '/usr/bin/python3 -m pip install -q --upgrade --only-binary :all: --target . grpcio==1.85.1',
    command: '/usr/bin/python3 {home}/store.py',
    isNightly: true,
  },
  {
    name: 'netty',
    title: 'Java: Netty 4.2',
    uses: 'HTTP/1.1 over its native epoll transport',
    source: 'netty',
    tool: 'mvn',
    build: "mvn -B -q dependency:copy-dependencies && javac -cp 'target/dependency/*' Store.java",
    command: "java -cp '{home}:{home}/target/dependency/*' Store",
    isNightly: true,
  },
  {
    name: 'erlang',
    title: 'Erlang/OTP 25',
    uses: '`gen_tcp`',
    source: 'erlang',
    tool: 'erlc',
    build: 'erlc store.erl',
    command: 'erl -noinput -pa {home} -run store main',
    isNightly: true,
  },
];
