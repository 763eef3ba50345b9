/** A three-member etcd cluster on loopback, with default settings. */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Address } from '#packages/core/address';
import { freePorts } from '#src/cluster/ports';
import { eventually } from '#test/builtin/node/support/cluster';

/** Queries the JSON gateway. */
async function leads({ host, port }: Address): Promise<boolean> {
  const url = `http://${host}:${port}/v3/maintenance/status`;
  const signal = AbortSignal.timeout(500);
  const response = await fetch(url, { method: 'POST', body: '{}', signal }).catch(() => undefined);
  if (response?.ok !== true) return false;
  const { header, leader } = (await response.json()) as {
    readonly header: { readonly member_id: string };
    readonly leader?: string;
  };
  return leader === header.member_id;
}

export class EtcdNodes implements AsyncDisposable {
  readonly #directory = mkdtempSync(join(tmpdir(), 'dissent-etcd-'));
  readonly clients: readonly Address[];
  readonly children: readonly ChildProcess[];

  static async start(file: string): Promise<EtcdNodes> {
    return new EtcdNodes(file, await freePorts(6));
  }

  private constructor(file: string, ports: readonly number[]) {
    const url = (at: number): string => `http://127.0.0.1:${ports[at]}`;
    const names = ['n1', 'n2', 'n3'];
    const cluster = names.map((name, index) => `${name}=${url(index)}`).join(',');
    this.clients = names.map((_, index) => ({ host: '127.0.0.1', port: ports[index + 3] ?? 0 }));
    this.children = names.map((name, index) => {
      const flags = {
        name,
        'data-dir': join(this.#directory, name),
        'listen-peer-urls': url(index),
        'initial-advertise-peer-urls': url(index),
        'listen-client-urls': url(index + 3),
        'advertise-client-urls': url(index + 3),
        'initial-cluster': cluster,
        logger: 'zap',
        'log-level': 'error',
      };
      const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
      return spawn(file, args, { stdio: 'ignore' });
    });
  }

  leader(): Promise<Address> {
    return eventually('a leader of etcd', async () => {
      for (const address of this.clients) {
        if (await leads(address)) return address;
      }
      return undefined;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(
      this.children.map(async (child) => {
        const ended = new Promise((resolve) => child.once('close', resolve));
        if (child.kill('SIGKILL')) await ended;
      }),
    );
    rmSync(this.#directory, { recursive: true });
  }
}
