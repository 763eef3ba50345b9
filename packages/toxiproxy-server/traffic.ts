/** Per-proxy byte counters, under upstream Toxiproxy's metric names. */

import { formatAddress } from './address.ts';
import type { ToxicProxy } from './proxy.ts';
import type { Stream } from './toxic.ts';

/** Bytes read and written in one direction since the proxy was created. */
export interface Traffic {
  received: number;
  sent: number;
}

export type ProxyTraffic = Readonly<Record<Stream, Traffic>>;

export const noTraffic = (): ProxyTraffic => ({
  upstream: { received: 0, sent: 0 },
  downstream: { received: 0, sent: 0 },
});

const escaped = (text: string): string =>
  text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');

function samples(proxy: ToxicProxy, what: keyof Traffic): string[] {
  return (['upstream', 'downstream'] as const).map((direction) => {
    const labels = {
      direction,
      listener: formatAddress(proxy.listen),
      proxy: proxy.name,
      upstream: formatAddress(proxy.upstream),
    };
    const text = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`);
    return `toxiproxy_proxy_${what}_bytes_total{${text.join(',')}} ${proxy.traffic[direction][what]}`;
  });
}

/** In Prometheus' text format. */
export const metricsOf = (proxies: readonly ToxicProxy[]): string =>
  (['received', 'sent'] as const)
    .flatMap((what) => [
      `# TYPE toxiproxy_proxy_${what}_bytes_total counter`,
      ...proxies.flatMap((proxy) => samples(proxy, what)),
    ])
    .map((line) => `${line}\n`)
    .join('');
