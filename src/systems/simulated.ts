/** The adapters that ship with a field `go`. A simulation loads their files again for every run, as it does a user's. */

import { fileURLToPath } from 'node:url';

const files: Readonly<Record<string, () => string>> = {
  etcd: () => import.meta.resolve('#src/systems/etcd/adapter'),
  nats: () => import.meta.resolve('#src/systems/nats/nats'),
};

export function simulatedAdapterFile(system: string): string | undefined {
  const url = Object.hasOwn(files, system) ? files[system]?.() : undefined;
  return url && fileURLToPath(url);
}
