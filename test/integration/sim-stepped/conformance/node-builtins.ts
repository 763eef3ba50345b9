/**
 * What each built-in module and global of Node is within an async node:
 *
 * - virtual: it follows the node's clock or seed, or completes in an immediate;
 * - refused: it ends the test without a verdict;
 * - harmless: it reaches no socket, file, thread or timer, except through a function of the other
 *   two classes. It may describe the machine or the process, or use OpenSSL's generator. If a
 *   node's effects depend on that, a hunt reports that the program does not repeat.
 *
 * Classify what a new release of Node adds here, and in sdk/typescript/runtime unless it is
 * harmless.
 */

const words = (text: string): string[] => text.split(/\s+/).filter(Boolean);

export const harmlessModules = words(`assert assert/strict async_hooks buffer console constants
  diagnostics_channel domain events module path path/posix path/win32
  punycode querystring readline readline/promises repl sea stream
  stream/consumers stream/promises stream/web string_decoder sys test
  test/reporters trace_events tty url util util/types v8 vm`);

/** The harmless functions of all other modules. The rest of theirs must be virtual or refused. */
const harmless = {
  globalThis: `AbortController AggregateError Array ArrayBuffer AsyncDisposableStack
    atob BigInt BigInt64Array BigUint64Array Blob Boolean btoa Buffer
    ByteLengthQueuingStrategy CloseEvent console CountQueuingStrategy Crypto
    CryptoKey CustomEvent DataView decodeURI decodeURIComponent
    DisposableStack DOMException encodeURI encodeURIComponent Error
    ErrorEvent escape eval EvalError Event EventTarget File
    FinalizationRegistry Float16Array Float32Array Float64Array FormData
    Function global globalThis Headers Infinity Int16Array Int32Array
    Int8Array isFinite isNaN Iterator JSON localStorage Map Math
    MessageEvent MessagePort NaN Navigator navigator Number Object
    parseFloat parseInt Performance PerformanceEntry PerformanceMark
    PerformanceMeasure PerformanceObserver PerformanceObserverEntryList
    PerformanceResourceTiming process Promise Proxy queueMicrotask
    QuotaExceededError RangeError ReadableByteStreamController
    ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
    ReadableStreamDefaultController ReadableStreamDefaultReader
    ReferenceError Reflect RegExp Request Response sessionStorage Set
    SharedArrayBuffer Storage String structuredClone SubtleCrypto
    SuppressedError Symbol SyntaxError TextDecoder TextDecoderStream
    TextEncoder TextEncoderStream TransformStream
    TransformStreamDefaultController TypeError Uint16Array Uint32Array
    Uint8Array Uint8ClampedArray undefined unescape URIError URL URLPattern
    URLSearchParams WeakMap WeakRef WeakSet WritableStream
    WritableStreamDefaultController WritableStreamDefaultWriter`,
  // They take no virtual time, and released nodes may call them.
  child_process: `execFileSync execSync spawnSync`,
  cluster: `disconnect setupMaster setupPrimary Worker`,
  crypto: `argon2Sync Certificate checkPrimeSync Cipheriv createCipheriv
    createDecipheriv createHash createHmac createMac createPrivateKey
    createPublicKey createSecretKey createSign createVerify Decipheriv
    getCipherInfo getCiphers getCurves getFips getHashes getMacs hash Hash
    hkdfSync Hmac KeyObject parsePKCS12 pbkdf2Sync privateDecrypt
    privateEncrypt publicDecrypt scryptSync secureHeapUsed setEngine setFips
    Sign timingSafeEqual Verify X509Certificate
    createDiffieHellman createDiffieHellmanGroup createECDH DiffieHellman
    DiffieHellmanGroup ECDH generateKeyPairSync generateKeySync
    generatePrimeSync getDiffieHellman publicEncrypt`,
  'crypto.subtle': `getPublicKey importKey`,
  dgram: ``,
  dns: `getDefaultResultOrder getServers setDefaultResultOrder setServers`,
  'dns/promises': `getDefaultResultOrder getServers setDefaultResultOrder setServers`,
  ffi: `dlclose dlsym exportArrayBuffer exportArrayBufferView exportBuffer
    exportString getCurrentEventLoop getFloat32 getFloat64 getInt16 getInt32
    getInt64 getInt8 getRawPointer getUint16 getUint32 getUint64 getUint8
    setFloat32 setFloat64 setInt16 setInt32 setInt64 setInt8 setUint16
    setUint32 setUint64 setUint8 toArrayBuffer toBuffer toString`,
  fs: `accessSync closeSync Dir Dirent existsSync fdatasyncSync fstatSync
    fsyncSync globSync lstatSync openAsBlobSync opendirSync readdirSync
    readFileSync readlinkSync readSync readvSync realpathSync statfsSync
    Stats statSync unwatchFile Utf8Stream writeSync writevSync`,
  'fs/promises': ``,
  http: `Agent CloseEvent IncomingMessage isValidHeaderName isValidHeaderValue
    MessageEvent OutgoingMessage ServerResponse setGlobalProxyFromEnv
    setMaxIdleHTTPParsers validateHeaderName validateHeaderValue
    websocketMask websocketUnmask`,
  http2: `getDefaultSettings getPackedSettings getUnpackedSettings
    Http2ServerRequest Http2ServerResponse`,
  https: `Agent`,
  inspector: `close Session url`,
  'inspector/promises': `close Session url`,
  net: `BlockList getDefaultAutoSelectFamily
    getDefaultAutoSelectFamilyAttemptTimeout isIP isIPv4 isIPv6
    setDefaultAutoSelectFamily setDefaultAutoSelectFamilyAttemptTimeout
    SocketAddress`,
  os: `arch availableParallelism cpus endianness freemem getPriority homedir
    hostname loadavg machine networkInterfaces platform release setPriority
    tmpdir totalmem type userInfo version`,
  perf_hooks: `createHistogram createSlidingWindowHistogram eventLoopUtilization
    importHistogram monitorEventLoopDelay Performance PerformanceEntry
    PerformanceMark PerformanceMeasure PerformanceObserver
    PerformanceObserverEntryList PerformanceResourceTiming timerify`,
  process: `abort addUncaughtExceptionCaptureCallback availableMemory binding chdir
    constrainedMemory cpuUsage cwd dlopen emitWarning execve exit
    getActiveResourcesInfo getBuiltinModule getegid geteuid getgid getgroups
    getuid hasUncaughtExceptionCaptureCallback initgroups kill loadEnvFile
    memoryUsage nextTick openStdin reallyExit ref resourceUsage setegid
    seteuid setgid setgroups setSourceMapsEnabled setuid
    setUncaughtExceptionCaptureCallback threadCpuUsage umask unref`,
  sqlite: `Session Statement StatementSync`,
  timers: ``,
  'timers/promises': ``,
  tls: `checkServerIdentity convertALPNProtocols createSecureContext
    getCACertificates getCertificateCompressionAlgorithms getCiphers
    SecureContext setDefaultCACertificates`,
  wasi: ``,
  worker_threads: `getEnvironmentData isMarkedAsUntransferable markAsUncloneable
    markAsUntransferable MessagePort moveMessagePortToContext
    receiveMessageOnPort setEnvironmentData`,
  zlib: `brotliCompressSync brotliDecompressSync crc32 crc32c deflateRawSync deflateSync
    getMaxZipContentSize gunzipSync gzipSync inflateRawSync inflateSync
    setMaxZipContentSize unzipSync zstdCompressSync zstdDecompressSync`,
};

const virtual = {
  globalThis: `AbortSignal Atomics clearImmediate clearInterval clearTimeout crypto
    Date Intl performance setImmediate setInterval setTimeout Temporal
    WebAssembly`,
  crypto: `argon2 checkPrime decapsulate diffieHellman encapsulate hkdf pbkdf2 prng
    pseudoRandomBytes randomBytes randomFill randomFillSync randomInt
    randomUUID randomUUIDv7 rng scrypt sign verify`,
  'crypto.subtle': `digest`,
  fs: `close fdatasync fstat fsync write writev`,
  os: `uptime`,
  process: `hrtime uptime`,
  timers: `clearImmediate clearInterval clearTimeout setImmediate setInterval
    setTimeout`,
  'timers/promises': `setImmediate setInterval setTimeout`,
  zlib: `brotliCompress brotliDecompress deflate deflateRaw gunzip gzip inflate
    inflateRaw unzip zstdCompress zstdDecompress`,
};

export const mixedModules = Object.keys(harmless);

const entriesOf = (table: Record<string, string>, kind: string) =>
  Object.entries(table).flatMap(([owner, names]) =>
    words(names).map((name) => [owner === 'globalThis' ? name : `${owner}.${name}`, kind] as const),
  );

/** What the glue must do with each name. It must refuse any other. */
export const treatments = new Map([
  ...entriesOf(harmless, 'kept'),
  ...entriesOf(virtual, 'virtual'),
  // It calls the virtual function of `webcrypto`.
  ['crypto.getRandomValues', 'kept'],
]);
