/*
 * grpc.h - requests to etcd's JSON gateway, said in gRPC
 *
 * A cluster with users takes the name in a client's certificate for that of a user. The gateway can't pass this name
 * on, and refuses every request then. gRPC is on the same port, and is HTTP/2 with short frames
 * (github.com/grpc/grpc, doc/PROTOCOL-HTTP2.md). So a request is translated, and its answer is translated back.
 */
#ifndef SDK_KIT_ETCD_GRPC_H
#define SDK_KIT_ETCD_GRPC_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include "sdk/kit/plugin.h"

/* ---- protobuf.c: messages of Protocol Buffers to and from JSON, as far as etcd's requests and answers need it ----
 *
 * The encoding: protobuf.dev/programming-guides/encoding. The JSON is that of etcd's gateway: numbers are strings of
 * digits, bytes are base64, and zeros are left out. */

enum protobuf_type { PROTOBUF_NUMBER, PROTOBUF_BOOL, PROTOBUF_STRING, PROTOBUF_BYTES, PROTOBUF_MESSAGE };

/* A type of message is an array of these that ends with { 0 }. */
struct protobuf_field {
    const char *name;
    uint32_t number;
    enum protobuf_type type;
    bool is_repeated;
    const struct protobuf_field *fields; /* of a PROTOBUF_MESSAGE */
};

struct protobuf_bytes {
    const unsigned char *at;
    size_t count;
};

/* A request is a few numbers, or an address. */
struct protobuf_buffer {
    unsigned char bytes[512];
    size_t count;
};

/* Appends the members of `object` that `fields` names. false: they do not fit into the buffer. */
bool protobuf_encode(struct protobuf_buffer *buffer, const struct protobuf_field *fields, json_object *object);

/* A new object with what `fields` names; none of them may be PROTOBUF_BYTES. NULL: a damaged message, or no memory. */
json_object *protobuf_decode(const struct protobuf_field *fields, struct protobuf_bytes message);

/* Finds a field of bytes without copying it; one that is left out is empty. false: a damaged message. */
bool protobuf_find(struct protobuf_bytes message, uint32_t number, struct protobuf_bytes *found);

/* ---- grpc.c ---- */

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
