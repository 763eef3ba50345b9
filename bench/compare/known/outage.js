// The known outage: it begins two seconds after a node's first request.

const startsAfterMs = 2000;

/** Returns a function that tells whether a request that arrives at this time is dropped. */
export function outageOf(outageMs) {
  let fromMs;
  return (nowMs) => {
    fromMs ??= nowMs + startsAfterMs;
    return nowMs >= fromMs && nowMs < fromMs + outageMs;
  };
}
