/** The limits of the embedded server. */

export const limits = {
  /** Bytes that a toxic buffers before it applies backpressure, as a slow network would. */
  heldBytes: 64 * 1024,
  /** `latency` must buffer the bandwidth-delay product, or the delay would reduce throughput. */
  latencyHeldBytes: 32 * 1024 * 1024,
  /** Bounds the queue of `latency` when the chunks are tiny. */
  heldChunks: 64 * 1024,
  /** How long a peer has to drain and close a closing connection before its socket is destroyed. */
  closeGraceMs: 1000,
  /** Caps the burst with which a rate limit catches up after its sink was blocked. */
  bandwidthCatchUpMs: 100,
  /** Enough for thousands of proxies in one `populate` request. */
  bodyBytes: 16 * 1024 * 1024,
  /** The maximum delay of a Node timer; longer waits re-arm it. */
  timerMs: 2 ** 31 - 1,
  /** The idle timeout of API connections, as in upstream Toxiproxy. */
  keepAliveMs: 60_000,
  /** The listen backlog of a proxy. */
  backlog: 1024,
} as const;
