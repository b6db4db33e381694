/*
 * protobuf.h - messages of Protocol Buffers to and from JSON, as far as etcd's requests and answers need it
 *
 * The encoding: protobuf.dev/programming-guides/encoding. The JSON is that of etcd's gateway: numbers are strings of
 * digits, bytes are base64, and zeros are left out.
 */
#ifndef SDK_KIT_ETCD_PROTOBUF_H
#define SDK_KIT_ETCD_PROTOBUF_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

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

#endif
