/** The options for starting a Toxiproxy server, and the handle of a running one. */

export interface ToxiproxyOptions {
  /** `auto`: the server at `url` if there is one, otherwise the embedded server. */
  readonly prefer: 'auto' | 'embedded' | 'real';
  /** A server that runs already. Default: TOXIPROXY_URL. */
  readonly url?: string | undefined;
  /** The API's port; default any free one. */
  readonly port?: number | undefined;
  /** The server's log is appended here. Default: a temporary file. */
  readonly logFile?: string | undefined;
  /** Seeds the embedded server's random choices; upstream ignores seeds. */
  readonly seed?: number | undefined;
  /** Default: 30 000. */
  readonly readyTimeoutMs?: number | undefined;
  /** Called as soon as each process is spawned. */
  readonly onSpawn?: ((pid: number) => void) | undefined;
  readonly env?: NodeJS.ProcessEnv | undefined;
}

export interface Toxiproxy extends AsyncDisposable {
  readonly url: string;
  readonly kind: 'embedded' | 'real' | 'external';
  readonly version: string;
  /** The server's process, when we started it. */
  readonly pid?: number;
  /** Resolves with the reason if a server that we started exits unexpectedly. */
  readonly died: Promise<string>;
  /** Stops the server unless it is external. Idempotent. */
  stop(): Promise<void>;
}

/** Names a server in reports. A build of Shopify's from source states its version as `git`. */
export function toxiproxyText({ kind, version }: Pick<Toxiproxy, 'kind' | 'version'>): string {
  const release = /\d+(\.\d+)+[^+]*/.exec(version)?.[0] ?? 'unknown';
  return `${kind} (${kind === 'real' ? "Shopify's, " : ''}version ${release})`;
}
