/**
 * The fields of etcd's KV service that the adapter uses, from and to the objects of its JSON
 * gateway: bytes are base64 text, and integers are decimal text.
 */

import protobuf from 'protobufjs';

// In proto2, a field that is set to 0 is sent, as the comparison with a missing key needs.
const schema = `syntax = "proto2";
  message Put { optional bytes key = 1; optional bytes value = 2; optional int64 lease = 3; }
  message Range { optional bytes key = 1; optional bytes range_end = 2; optional bool serializable = 7; }
  message Delete { optional bytes key = 1; }
  message Operation {
    optional Range request_range = 1;
    optional Put request_put = 2;
    optional Delete request_delete_range = 3;
  }
  message Comparison {
    enum Target { VERSION = 0; CREATE = 1; MOD = 2; VALUE = 3; }
    optional Target target = 2;
    optional bytes key = 3;
    optional int64 version = 4;
    optional int64 create_revision = 5;
    optional int64 mod_revision = 6;
    optional bytes value = 7;
  }
  message Txn { repeated Comparison compare = 1; repeated Operation success = 2; repeated Operation failure = 3; }

  message Header { optional int64 revision = 3; }
  message Pair { optional int64 mod_revision = 3; optional bytes value = 5; }
  message Found { repeated Pair kvs = 2; }
  message Deleted { optional int64 deleted = 2; }
  message Result { optional Found response_range = 1; optional Deleted response_delete_range = 3; }
  message Response { optional Header header = 1; optional bool succeeded = 2; repeated Result responses = 3; }`;

const { root } = protobuf.parse(schema, { keepCase: true });
const types = { Put: root.lookupType('Put'), Txn: root.lookupType('Txn') };
const response = root.lookupType('Response');

export const encode = (method: keyof typeof types, request: object): Uint8Array =>
  types[method].encode(types[method].fromObject(request)).finish();

/** Decodes the response to a transaction. That to a put begins with the same header. */
export const decode = (bytes: Uint8Array): object =>
  response.toObject(response.decode(bytes), { longs: String, bytes: String });
