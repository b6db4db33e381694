/*
 * snapshot.h - the parts of etcd's database that have keys (mvcc/kvstore.go, mvcc/mvccpb/kv.proto)
 *
 * The bucket "key" has each change under its revision: the number, '_', and the number of the change within it, both
 * big-endian, and a 't' for a deletion. Its value is a KeyValue of Protocol Buffers.
 */
#ifndef SERVER_TRANSFER_SNAPSHOT_H
#define SERVER_TRANSFER_SNAPSHOT_H

#define REVISION_BYTES 17
#define DELETION_MARK 't'
/* In the bucket "meta". etcd continues behind this revision, if no key has a later one. */
#define COMPACTED_KEY "finishedCompactRev"

enum { FIELD_KEY = 1, FIELD_CREATE_REVISION, FIELD_MOD_REVISION, FIELD_VERSION, FIELD_VALUE };
enum { WIRE_VARINT = 0, WIRE_LENGTH = 2, WIRE_TYPE_BITS = 3 };

#endif
