/*
 * grpc.h - requests to etcd's JSON gateway, said in gRPC
 *
 * A cluster with users takes the name in a client's certificate for that of a user. The gateway can't pass this name
 * on, and refuses every request then. gRPC is on the same port, and is HTTP/2 with short frames
 * (github.com/grpc/grpc, doc/PROTOCOL-HTTP2.md). So a request is translated, and its answer is translated back.
 */
#ifndef SDK_KIT_ETCD_GRPC_H
#define SDK_KIT_ETCD_GRPC_H

#include "sdk/kit/etcd/protobuf.h"
#include "sdk/kit/plugin.h"

/* Before each message: whether it is compressed, and its length. */
#define GRPC_HEAD_BYTES 5
/* The status of a translated answer that refuses the client's user. */
#define GRPC_DENIED 403

/* Whether the gateway has refused a request because the cluster has users. */
bool grpc_is_needed(const struct memories_http_response *response);

/* Makes a request for `path` of the gateway one of gRPC. base: "https://name:port". */
int32_t grpc_translate_request(struct memories_call *call, const char *base, const char *path,
                               struct memories_http_request *request);

/* Replaces the answer to such a request by what the gateway would have said. */
int32_t grpc_translate_response(struct memories_call *call, const char *path,
                                const struct memories_http_response **response);

/* The length of the message behind a head of GRPC_HEAD_BYTES. */
size_t grpc_message_bytes(const unsigned char *head);

/* The part of a snapshot in one message of Maintenance.Snapshot. false: a damaged message. */
bool grpc_snapshot_piece(struct protobuf_bytes message, struct protobuf_bytes *piece);

#endif
