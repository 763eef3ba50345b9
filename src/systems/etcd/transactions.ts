/**
 * Sends transactions. On real nodes they use gRPC, because the JSON gateway would double the
 * server's CPU time for each.
 */

import { type Address, type At, connectGrpc, type GrpcConnection } from '../../adapter/system.ts';
import { ask, type Committed, errorOf, needsLeader } from './gateway.ts';

/**
 * The clients of a member share one connection, as those of etcd's own library do. It closes with
 * the last of them.
 */
const connections = new Map<string, { readonly grpc: GrpcConnection; clients: number }>();

function sharedConnection(address: Address, signal: AbortSignal): GrpcConnection {
  const key = `${address.host}:${address.port}`;
  const shared = connections.get(key) ?? { grpc: connectGrpc(address), clients: 0 };
  connections.set(key, shared);
  shared.clients += 1;
  signal.addEventListener('abort', () => {
    shared.clients -= 1;
    if (shared.clients > 0) return;
    connections.delete(key);
    shared.grpc.close();
  });
  return shared.grpc;
}

interface Txn {
  readonly compare?: readonly object[];
  readonly success?: readonly { readonly request_put?: object }[];
}

/** An unconditional put, which as a transaction would also make every member open a read view. */
const lonePut = ({ compare = [], success = [] }: Txn): object | undefined =>
  compare.length === 0 && success.length === 1 ? success[0]?.request_put : undefined;

/** `isLocal`: a member serves it even if it knows no leader. */
export type Send = (txn: object, isLocal?: boolean) => Promise<Committed>;

/** For one client, until the signal is aborted. */
export function senderTo(address: Address, { isSimulated }: At, signal: AbortSignal): Send {
  if (isSimulated) {
    return (txn, isLocal) =>
      ask(address, 'kv/txn', txn, { signal, headers: isLocal ? {} : needsLeader });
  }
  // Every command loads this adapter, but few need protobufjs.
  const codec = import('./protobuf.ts');
  let grpc: GrpcConnection | undefined;
  return async (txn, isLocal = false) => {
    const { decode, encode } = await codec;
    signal.throwIfAborted();
    grpc ??= sharedConnection(address, signal);
    const metadata = isLocal ? {} : { hasleader: 'true' };
    const put = lonePut(txn);
    const response = await (put
      ? grpc.call('/etcdserverpb.KV/Put', encode('Put', put), metadata)
      : grpc.call('/etcdserverpb.KV/Txn', encode('Txn', txn), metadata));
    if (response.status !== 0) throw errorOf(response.details);
    const committed = decode(response.message) as Committed;
    return put ? { ...committed, succeeded: true, responses: [{}] } : committed;
  };
}
