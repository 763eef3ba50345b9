/**
 * The shipped adapters that can be simulated. A simulation loads their files again for every run,
 * as it does a user's.
 */

import { fileURLToPath } from 'node:url';

const files: Readonly<Record<string, () => string>> = {
  etcd: () => import.meta.resolve('#src/systems/etcd/adapter'),
  kafka: () => import.meta.resolve('#src/systems/kafka/kafka'),
  mariadb: () => import.meta.resolve('#src/systems/mariadb/mariadb'),
  mongodb: () => import.meta.resolve('#src/systems/mongodb/mongodb'),
  postgres: () => import.meta.resolve('#src/systems/postgres/postgres'),
  redis: () => import.meta.resolve('#src/systems/redis/redis'),
  zookeeper: () => import.meta.resolve('#src/systems/zookeeper/zookeeper'),
  nats: () => import.meta.resolve('#src/systems/nats/nats'),
};

export function simulatedAdapterFile(system: string): string | undefined {
  const url = Object.hasOwn(files, system) ? files[system]?.() : undefined;
  return url && fileURLToPath(url);
}
