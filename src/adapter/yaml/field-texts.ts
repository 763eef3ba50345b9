/**
 * The meaning of each field of an adapter, in Markdown, by section of docs/adapter-reference.md.
 * `npm run docs` writes that page's tables from it, and editors get it through the JSON Schema.
 * Fields that share a text have their names separated by commas.
 */

export const fieldTexts: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  System: {
    name: 'Lower-case letters, digits and dashes. It must differ from the names of the systems that ship.',
    summary: 'One line for `dissent list`.',
    options:
      'What a run can set with `--system-options`, each with its default. A list of strings is a choice whose first entry is the default.',
    checkOptions: '`(options)` returns what is wrong, as messages by option name.',
    flags: '[Flags](adapter-reference.md#flags) of `dissent test` that set options.',
    defaults: '[Defaults](adapter-reference.md#defaults) for the command line.',
    settings: 'Fixed settings, such as timeouts, that comparisons list beside the options.',
    workloads:
      'The supported workloads; the first is the default. If omitted, all that the clients can execute.',
    consistencyModel:
      'The [guarantee](workloads.md#consistency-models) to check: a model, a list of models, or a function of the options. In YAML, a table replaces the function: `{ reads: { local: sequential, quorum: linearizable } }`.',
    electionTimeoutMs:
      'How long a follower waits for a leader, from 1 to 60 000 (default 1000). Liveness limits are multiples of it. `adapter --world sim` measures it if it is omitted, and for stepped nodes, and proposes a value if that is off by more than a factor of two. An option of this name takes precedence.',
    build:
      "A shell command, or a list of words, that [builds the program](write-a-system.md#build) once before each command's tests.",
    world:
      '`sim` or `real`: the default of `--world` for `adapter`, `test`, `hunt` and `chaos`. A flag for real clusters, such as `--network`, overrides it.',
    known:
      'A file of [known failures](known-failures.md), or a list of them, in addition to `--known`. They mute only this system, and `shrink` ignores them.',
    repros:
      'The folder that `dissent hunt` copies repros to, without replacing any, and that `dissent replay` runs by default (otherwise `repros/`). Those that still fail are the [open bugs](known-failures.md#open-bugs).',
    go: 'A [Go server](adapter-reference.md#go-servers), or only its package, that is built and run in place of the first word of `command`.',
    server: 'How to find the [installed server](adapter-reference.md#server).',
    install:
      'The command that installs the server. It is shown when the server is missing, and by `dissent doctor`.',
    drivers:
      'The npm packages that the adapter imports on demand. A missing one is reported before anything starts.',
    groups:
      '[Node groups](adapter-reference.md#groups) by name. In code it may be a function of the options.',
    endpoints:
      'The client addresses of a [running cluster](running-clusters.md). In code it may be a function of the options.',
    listen:
      "[Addresses that are fixed](write-a-system.md#fixed-ports-and-host-names) in the program: one port for every node, a list with each node's address, or either of these by port name. A list fixes the cluster size.",
    network:
      '`proxies` or [`namespaces`](network.md#namespaces), if the system works on only one of them.',
    addresses:
      'How nodes address each other behind proxies: `per-link` (default), `shared` or `http-proxy`.',
    peerPorts:
      'The ports at which nodes contact each other (default `[peer]`). Not available with `http-proxy`.',
    peers: 'The words that replace `{peers}` in a command, once for each other node.',
    lists: 'Placeholders that [list nodes](adapter-reference.md#lists) in one argument.',
    engine:
      "The [container](adapter-features.md#containers) engine's command line up to `run`, such as `docker`.",
    files:
      "Files and folders to copy to [remote hosts](network.md#remote-hosts), relative to the adapter. If omitted, the adapter's folder must have the same path there.",
    clock:
      'How [clock faults](fault-support.md) are applied: `process` (default), `vdso`, `libc`, `preloaded` or `none`.',
    disk: '`folder` (default) allows [disk faults](fault-support.md); `none` omits them.',
    form: "`(all)` joins the nodes once all are ready, within the system's `startTimeoutMs`. In YAML, a list of [steps](adapter-reference.md#steps), or a command that runs like `init` on the first node.",
    'bootstrap, join':
      'Words for the first start of the first node, and of every other node. They replace the word `{join}` in `command`, or else are appended.',
    whenAdded: 'Words for every start of a node that `add` adds, in place of those of `join`.',
    startOrder:
      '`together`, or `leader-first`: the first node starts alone, and the others one at a time once it `leads`. The default is `leader-first` with `join`, and otherwise `together`.',
    leaderOnly:
      '`all`, or `writes` (everything but reads): the operations that go only to a node that `leads`. A client checks again after an error.',
    proto:
      'The `.proto` file, or a list of them, for [gRPC](adapter-reference.md#grpc) requests and for the [messages between nodes](messages.md).',
    envelope:
      'Outside gRPC: the type in `proto` of every message between nodes, or a list of the types of requests and of responses. By default it is [inferred](messages.md#formats).',
    decoder:
      'A command that [decodes other messages](messages.md#write-a-decoder) for the reports and mappings of simulated runs.',
    framing:
      'The length before each message on a TCP connection between nodes: `u16be`, `u16le`, `u32be`, `u32le`, `u64be`, `u64le` or `varint`. It does not count itself. With `connection`, [each connection is one message](messages.md#one-message-for-each-connection).',
    events:
      'Patterns of the log lines that report [protocol events](node-logs.md#protocol-events), mappings of [messages](messages.md#map-the-messages), or a preset.',
    logs: 'Log `files` besides stdout and stderr, and patterns that add (`fatal`) or exempt (`ignore`) [fatal lines](node-logs.md).',
    roleIn:
      "`(line)` returns `{ role, term }` if a line of a node's output announces a role change. Reports then show exact elections.",
    add: '`(at, members, start)` adds a node; `members` are those that run, leader first. The node starts when `start()` is called, or else afterwards. In YAML, this and the following are [operations](adapter-reference.md#operations). It may be retried.',
    remove:
      '`(at, members, leader)` removes a node, which may be the leader, and may then exit. It may be retried.',
    'demote, promote': '`(at, leader)` makes a voter a learner, and that learner a voter again.',
    rejoin:
      '`(at, leader)` adds a removed node again, with its data. A removed node must then keep running.',
    replace:
      '`true` lets hunts [erase a removed node](adapter-features.md#membership-changes-transfers-and-upgrades), and `add` it again under its name.',
    members:
      '`(at)` returns the [members](adapter-reference.md#members) as this node knows them, without demoted ones. Required with `add` or `remove`.',
    transfer: '`(to, from)` transfers leadership. Requires `leads` or `events.leader`.',
    maintenance:
      'Further administrative calls by name, such as a snapshot. `(at, signal, leader)` resolves with evidence from the server once the operation has completed, within 10 s; in YAML, that is the response or the output. Without evidence it does not count.',
    needsRestart:
      '`(at)` returns whether a node must be restarted after a disk error; an exception means yes. Called when a `disk` fault that failed one of its calls heals. In YAML, a [status request](adapter-reference.md#status-requests).',
    digest:
      "`(at)` returns `{ position, hash }` of the node's own data, to [compare replicas](adapter-features.md#compare-replicas).",
    excludeFaults:
      'Fault kinds that the system is not meant to survive, such as `[kill]` for a store in memory. [No command injects them](hunt.md#faults). In code, it may be a function of the options. `kill` also excludes `power-loss`, `disk`, `damage`, `upgrade` and `membership`, which may restart a node.',
    tolerates:
      'The [outages](liveness.md#fault-tolerance) that it must serve through: `minority` (default), `backups`, `none` or a number of nodes.',
    leaderless:
      '`true` if no node leads. A [comparison](compare-reference.md#what-is-held-equal) then lets any node stand in for the leader.',
    stableLeader:
      'Whether a calm cluster [keeps its leader](liveness.md#a-stable-leader): `false` if leadership rotates by design. By default, only frequent elections fail a test.',
    implemented:
      '`elections` or `replication`: what an [unfinished system](guide-raft.md#if-your-raft-is-unfinished) can do so far. By default everything is tested.',
    maxValueSize:
      'The [largest value](hunt.md#maximum-value-size) that the system stores, in bytes of JSON.',
    values:
      '`strings` if it stores any string up to `maxValueSize`, under any key, or `integers` if it stores no strings. By default this is [inferred](verdicts.md#inferences).',
    hunt: 'What [hunts](adapter-reference.md#hunts) may vary. In code, it may be a function of the options.',
    upgrade:
      'The options that a node has after an upgrade. Its next upgrade reverts them. For a stepped node, it may also have [another `command` or `module`](stepped-nodes.md#replacements-and-upgrades).',
    clientProgram:
      'A [client in any language](clients.md#client-programs). In YAML, `client: { program: … }`.',
    'stepped, maelstrom':
      'A [stepped, async or Maelstrom node](adapter-reference.md#stepped-and-maelstrom-nodes), in place of `command` and `client`.',
    connect: '`(address, at)` opens a [key-value client](clients.md#the-key-value-client).',
    clients: '[Clients](clients.md#a-workload-client) by workload.',
    client:
      'The [requests](adapter-reference.md#client) of the key-value client, or a [`program`](clients.md#client-programs).',
  },
  Nodes: {
    command:
      '`(at)` returns the program and its arguments, before every start. It runs in `cwd`, without a shell.',
    cwd: "`(at)` returns the working directory of `command`, which must exist; in YAML, usually `'{dir}'`. The default is the adapter's folder. A word such as `./server` or `kv.py` that names a file in the adapter's folder still finds it; use `{home}` for other paths.",
    firstStart:
      "Words that are appended to `command` at a node's first start only. Code uses `at.hasStarted`.",
    env: '`(at)` returns additional environment variables; `undefined` removes one. In YAML, a table.',
    ports:
      'Names of listeners besides `client` and `peer`. Every node gets the ports of all groups.',
    user: 'The account that runs the node and its `init` when Dissent is root, on Linux. It owns the data directory, whose mode is 0700. Ignored on remote hosts.',
    init: '`(at, all)` fills the empty data directory once, outside the fault-injecting file system. In YAML, a command.',
    setup: '`(at, all)` writes the configuration once, after `init`.',
    config:
      'Files to write into the data directory after `init`: names, and contents with placeholders.',
    ready:
      '`(at)` returns whether a started node is ready; an exception means no. It must not depend on other nodes. If omitted, the client or a peer port must accept a connection; in simulation, it need only listen. In YAML, a [status request](adapter-reference.md#status-requests).',
    joined:
      '`(at)` returns whether a ready node has joined the cluster, or rejoined it after a restart; an exception means no. See [Bootstrap and rejoining](adapter-features.md#bootstrap-and-rejoining). In YAML, a [status request](adapter-reference.md#status-requests).',
    sigterm:
      'The processes that get SIGTERM: `all` (default), or `main`, whose exit then kills the others, as in a container.',
    startTimeoutMs:
      'How long each start may take (default 30 000). If nodes still campaign without a leader then, as `events.candidate` shows, the test begins anyway.',
    leads:
      '`(at)` returns whether the node is the leader, or a [status](adapter-reference.md#status). It throws while the node cannot tell. Without it or `events.leader`, the leader is unknown, and faults hit random nodes. In YAML, a [status request](adapter-reference.md#status-requests).',
  },
  Stepped: {
    command:
      'A program that reads [inputs](stepped-contract.md) from stdin, and writes effects to stdout.',
    module:
      'In place of `command`: a TypeScript or JavaScript file whose default export maps inputs to effects.',
    tickMs: 'The interval of ticks (default: a tenth of `electionTimeoutMs`).',
    fifo: '`true` if the algorithm needs the messages of each link in order, and without duplicates. Links still lose messages when they break.',
    fixedLearners:
      'How many nodes never vote: the last ones of the cluster. Outages then leave a quorum of the others, and the default cluster sizes grow by this number. Not with the operation `membership`.',
    client:
      '`true` if the program supplies [its own client](own-clients.md), or the guarantees of its `network`.',
    source: '`false` keeps [source lines and state](source-lines.md) out of failures and reports.',
    operations:
      'The [requests](stepped-nodes.md#requests) that nodes serve (default: `read` and `write`), `transfer` and `membership`. With the last, `learners` lets a voter be demoted, `rejoin` lets a removed node return, `replace` lets it [return with an empty disk](stepped-nodes.md#replacements-and-upgrades), and `single-voter` lets a scale-down leave one voter instead of two.',
  },
  Maelstrom: {
    command:
      "A program that speaks [Maelstrom's protocol](maelstrom.md), as a command line or a list of words. It runs in the adapter's folder.",
    workload: 'The [workload](maelstrom.md#workloads) that it serves (default `lin-kv`).',
    durable:
      '`true` gives each node a data directory, and allows kills, power losses, and disk and clock faults.',
  },
  Groups: {
    count:
      'The number of nodes. One group may omit it; that group gets the rest of `--nodes`, possibly none, and all nodes that join.',
    after: 'An earlier group that must be ready before this one is initialized and started.',
    servesClients: 'Whether clients connect to these nodes (default true).',
    votes:
      'Whether these nodes count towards the majority that the cluster needs to make progress (default true).',
  },
  Server: {
    program: "The file's name, or several to try. It must be executable, unless it is a `.jar`.",
    places:
      'Directories to search after the `PATH`. They may contain `*`; the highest version wins.',
    option:
      'The option that names the file explicitly (default `binary`). It is declared automatically.',
    needs: 'Other programs that must be on the `PATH`, such as `java`.',
    versionCommand:
      '`(file)` returns the command that prints the version (default: the file with `--version`). In YAML, a command with `{server}`.',
    versionPattern:
      'A regular expression whose first group is the version (default: the first dotted number).',
    minimumVersion:
      "The oldest supported version, such as `'3.4'`. An older one runs with a warning.",
    requiredVersion: 'The oldest version that the adapter can run at all. An older one is refused.',
  },
  Flags: {
    flag: "`--name <value>`, or `--name`, which sets the option to true. The value is converted to the type of the option's default.",
    option: 'The option that it sets.',
    description: 'Its line in `dissent test --help`.',
  },
  Defaults: {
    nodes: 'The size of the group without a `count`. The other groups are added to it.',
    workload: 'The default of `--workload`.',
    workloadOptions:
      'Defaults of `--workload-options` by workload, such as `{ total-queue: { mayRepeat: true } }`. Hunts do not vary them.',
    clients: 'The default of `--clients`.',
    rate: 'The default of `--rate`.',
    opTimeoutMs: 'The default of `--op-timeout`.',
    recoveryTimeoutMs: 'The default of `--recovery-timeout`.',
  },
  Lists: {
    each: 'The text for one node.',
    join: 'The separator (default `,`).',
    of: '`all` (default), `others`, `self`, a group, or `potential`, which includes the nodes that may be added later.',
  },
  Client: {
    read: 'A [request](adapter-reference.md#requests) whose response is the value, as JSON.',
    write:
      'Stores the value. An empty value has no bytes, or is `""` if the server parses JSON. If it reads like a missing key, the history has a write of null; see `empty`. It is not sent in a URL or within other text.',
    cas: 'An optional compare-and-set request. It needs `no` or `field`.',
    delete: 'Removes the key. The default workload then deletes.',
    add: 'Adds `{delta}`, or else 1, for the workload `counter`. With `field`, the sum, also for `unique-ids`.',
    append:
      "Appends `{value}` to a list, for `set-full`. If the server concatenates text, send `'{value},'`.",
    'acquire, release':
      'A lock, for `lock`; `read` and `write` are then optional. Each acquire has a new `{owner}`. A release sends that, or the `{token}`.',
    headers: 'HTTP headers or gRPC metadata for all requests and steps.',
  },
  Requests: {
    'GET, PUT, POST, DELETE, PATCH': 'The HTTP method, with the path as its value.',
    body: "Text, or a mapping that is sent as JSON or as a gRPC message. In a mapping, `'{value}'` is a string that holds JSON.",
    rpc: 'A [gRPC](adapter-reference.md#grpc) method, instead of an HTTP request: `Get`, `KV/Get` or `api.v1.KV/Get`.',
    headers: "Headers that add to or replace the client's.",
    send: "A command in the Redis protocol, instead of an HTTP request: `[SET, '{key}', '{value}']`.",
    missing:
      'In `read` and `delete`: a [rule](adapter-reference.md#conditions) for the responses that mean that the key has no value (default: 404 or `NOT_FOUND`).',
    field:
      "In `read`: the path to the value in a JSON response, such as `kvs[0].value` or `'{key}'`. In `cas` and `release`: to a boolean that tells success. An absent field means no value, or failure. In `acquire`: to the fencing token, if any. `.` is the whole response.",
    decode:
      'In `read`: `base64`, `hex` or `json`, if the value is a string that holds encoded JSON.',
    empty:
      'In `write`: `stored` if reads must return an empty value, `missing` if it then reads like a missing key, or `refused` if the server rejects it. By default this is [inferred](verdicts.md#inferences).',
    no: 'In `cas`, `acquire` and `release`: a rule for a failed precondition.',
    read: "In `add` and `append`: replaces the client's `read`.",
    leaseMs:
      'In `acquire`: the lease, and the value of `{leaseMs}` and `{leaseSeconds}`. A grant may end after 90 % of it, counted from the request, and must end within it plus the recovery limit.',
    ifMissing:
      'In `cas`: a request that sets a key only if it does not exist, for servers that cannot compare with a missing value.',
  },
  Responses: {
    ok: "A [rule](adapter-reference.md#conditions) for success; other responses are then errors. By default, success is a 2xx, gRPC's `OK`, or a Redis reply that is no error. An error status matches only if the rule names it.",
    refused:
      'A rule for responses which guarantee that the request was not executed. It is retried at another node.',
    indeterminate:
      'A rule for responses after which the request may have been executed. Errors that match no rule are indeterminate too.',
    leader:
      "Where a refusal names the node to try next: a `field`, a `header`, or the group of a regular expression in `pattern`. It may be a node's name, its `{number}` or one of its addresses.",
  },
  Conditions: {
    status:
      'An HTTP status, the name of a gRPC status, a Redis reply or the first words of a Redis error; or a list of them.',
    lacks:
      'Text that the response does not contain. It narrows the other parts: `{ has: Error, lacks: no rows }`.',
    has: 'Text that the body or the error message contains.',
    field:
      'The path to a field of a JSON response. Without `is`, it must be present and not null, false, 0, `""` or `[]`. In `ok` it must only be present and not false, so `{"Ok":null}` matches.',
    is: 'The value that the field must have.',
  },
  Steps: {
    for: 'The nodes for which the step runs, each with its own placeholders: `first` (default), `others`, `all`, or a group.',
    to: 'The node that receives the request: `first` (default), or `self`, the node that the step runs for.',
    ok: 'A [rule](adapter-reference.md#conditions) for success. By default, neither the status nor the body may report an error.',
  },
  Operations: {
    to: 'The node that receives the request: `leader`, or `self`. The default is `self` in `maintenance`, and otherwise `leader`.',
    beforeStart: 'In `add`: the step runs before the new node starts, instead of afterwards.',
  },
  Members: {
    field: 'The path of the list of members, or of a mapping whose keys name them.',
    name: 'The path of the name within a member.',
    each: 'How the server names a node, with the placeholders of a [list](adapter-reference.md#lists), such as `node{index}` or `{peer}`. The default is `{node}` or `{number}`.',
    id: "The path of the server's own ID within a member, which operations get as `{id}`.",
    learner: 'A `field` within a member, and optionally what it `is`, that marks a demoted node.',
  },
  'Status requests': {
    run: 'A command instead of a request. It must exit with 0, and its output is the response.',
    port: 'The port to send the request to (default `client`).',
    'term, committed':
      'In `leads`: the paths of these integers of the [status](adapter-reference.md#status) in a JSON response. Without `term`, reports show none.',
    shard:
      'In `leads`: a regular expression whose group finds the name of the shard in the response.',
  },
  Hunts: {
    faults: '`[damage]` if the system tolerates corrupted files. Other faults are on by default.',
    files: 'Glob patterns of the files whose corruption the server detects.',
    nodes: 'The cluster sizes to choose from (default: 3 to 5). Repeat one to make it more likely.',
    options: 'The values to choose from, by option. Each test takes one.',
    limits:
      'Tiny values for batch, cache and segment sizes, by option. A test lowers none, some or all of them.',
    coverage:
      'Coverage points by name: the text that a node logs, with `*` for any text. A hunt counts the tests that log it.',
    time: 'The duration of a test on a real cluster, in seconds (default 15). It should allow for four recoveries or more.',
    sharedStart:
      'Whether simulated tests [share their starts](hunt-reference.md#checkpoints). By default they do if a start is costly.',
  },
  'Go servers': {
    package:
      "A package `main`: `.` or `./cmd/kv`, relative to the adapter's file, which is rebuilt when its source changes; or a published one, such as `example.com/kv/cmd/kv@v1.2.0`. The option `serverVersion`, or `--server-version`, replaces that version with another, a branch or `latest`.",
    runtime:
      'How it is simulated. A [`native`](simulate-native.md) build supports `--gdb`, `--coverage` and [delays at source lines](simulate-native.md#races), and ignores `shims` and `env`. By default it is `wasm` if it compiles for that; an explicit `wasm` never falls back.',
    tags: 'Build tags.',
    assertionTags: 'Further build tags, if the option `assertions` is true.',
    shims:
      'A directory with [files to add to dependencies](simulate-programs.md#shims) in simulation.',
    env: 'Variables that are added to its environment in simulation.',
  },
};
