/* protobuf.c - messages of Protocol Buffers to and from JSON, see grpc.h */
#include "sdk/kit/etcd/grpc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

enum wire_type { WIRE_VARINT = 0, WIRE_64_BITS = 1, WIRE_LENGTH = 2, WIRE_32_BITS = 5 };

/* ---- Writing ---- */

static bool put_varint(struct protobuf_buffer *buffer, uint64_t value)
{
    do {
        if (buffer->count == sizeof buffer->bytes)
            return false;
        buffer->bytes[buffer->count++] = (unsigned char)((value & 0x7f) | (value > 0x7f ? 0x80 : 0));
        value >>= 7;
    } while (value);
    return true;
}

static bool put_number(struct protobuf_buffer *buffer, uint32_t number, uint64_t value)
{
    return put_varint(buffer, number << 3 | WIRE_VARINT) && put_varint(buffer, value);
}

static bool put_bytes(struct protobuf_buffer *buffer, uint32_t number, const void *bytes, size_t count)
{
    if (!put_varint(buffer, number << 3 | WIRE_LENGTH) || !put_varint(buffer, count) ||
        count > sizeof buffer->bytes - buffer->count)
        return false;
    memcpy(buffer->bytes + buffer->count, bytes, count);
    buffer->count += count;
    return true;
}

static bool put_base64(struct protobuf_buffer *buffer, uint32_t number, const char *text)
{
    unsigned char bytes[sizeof buffer->bytes];
    size_t length = strlen(text), count;
    return length < sizeof bytes && base64_decode(bytes, &count, text, length, BASE64_SPARE_BITS) &&
           put_bytes(buffer, number, bytes, count);
}

static bool put_value(struct protobuf_buffer *buffer, const struct protobuf_field *field, json_object *value)
{
    if (field->type == PROTOBUF_BOOL)
        return put_number(buffer, field->number, json_object_get_boolean(value) != 0);
    if (field->type == PROTOBUF_MESSAGE) {
        struct protobuf_buffer inner = { 0 };
        return protobuf_encode(&inner, field->fields, value) &&
               put_bytes(buffer, field->number, inner.bytes, inner.count);
    }
    const char *text = json_object_get_string(value);
    if (!text)
        return false;
    if (field->type == PROTOBUF_NUMBER)
        return put_number(buffer, field->number, strtoull(text, NULL, 10));
    return field->type == PROTOBUF_BYTES ? put_base64(buffer, field->number, text)
                                         : put_bytes(buffer, field->number, text, strlen(text));
}

bool protobuf_encode(struct protobuf_buffer *buffer, const struct protobuf_field *fields, json_object *object)
{
    for (const struct protobuf_field *field = fields; field->name; field++) {
        json_object *value = json_get(object, field->name);
        size_t count = field->is_repeated ? json_count(value) : value != NULL;
        for (size_t i = 0; i < count; i++)
            if (!put_value(buffer, field, field->is_repeated ? json_at(value, i) : value))
                return false;
    }
    return true;
}

/* ---- Reading ---- */

/* One field as it is in a message. */
struct record {
    uint64_t number;
    uint64_t value;              /* of WIRE_VARINT */
    struct protobuf_bytes bytes; /* of the other types */
};

static bool take_varint(struct protobuf_bytes *rest, uint64_t *value)
{
    *value = 0;
    for (unsigned shift = 0; shift < 64 && rest->count; shift += 7) {
        unsigned char byte = *rest->at++;
        rest->count--;
        *value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80)
            return true;
    }
    return false;
}

static bool take_record(struct protobuf_bytes *rest, struct record *record)
{
    uint64_t tag;
    if (!take_varint(rest, &tag))
        return false;
    *record = (struct record){ .number = tag >> 3, .bytes = { rest->at, 0 } };
    uint64_t type = tag & 7, count = type == WIRE_64_BITS ? 8 : 4;
    if (type == WIRE_VARINT)
        return take_varint(rest, &record->value);
    bool has_count = type == WIRE_LENGTH ? take_varint(rest, &count) : type == WIRE_64_BITS || type == WIRE_32_BITS;
    if (!has_count || count > rest->count)
        return false;
    record->bytes = (struct protobuf_bytes){ rest->at, (size_t)count };
    rest->at += count;
    rest->count -= (size_t)count;
    return true;
}

static json_object *value_of(const struct protobuf_field *field, const struct record *record)
{
    char digits[sizeof "18446744073709551615"];
    switch (field->type) {
    case PROTOBUF_NUMBER:
        snprintf(digits, sizeof digits, "%" PRIu64, record->value);
        return json_object_new_string(digits);
    case PROTOBUF_BOOL:
        return json_object_new_boolean(record->value != 0);
    case PROTOBUF_MESSAGE:
        return protobuf_decode(field->fields, record->bytes);
    default:
        return json_object_new_string_len((const char *)record->bytes.at, (int)record->bytes.count);
    }
}

static int set_field(json_object *object, const struct protobuf_field *field, const struct record *record)
{
    json_object *value = value_of(field, record), *array = json_get_array(object, field->name);
    if (!value || !field->is_repeated)
        return json_set_new(object, field->name, value);
    return json_add(array ? array : json_set_new_array(object, field->name), value);
}

json_object *protobuf_decode(const struct protobuf_field *fields, struct protobuf_bytes message)
{
    AUTO_JSON json_object *object = json_object_new_object();
    for (struct record record; message.count;) {
        if (!take_record(&message, &record))
            return NULL;
        for (const struct protobuf_field *field = fields; field->name; field++)
            if (field->number == record.number && set_field(object, field, &record))
                return NULL;
    }
    return STEAL(object);
}

bool protobuf_find(struct protobuf_bytes message, uint32_t number, struct protobuf_bytes *found)
{
    *found = (struct protobuf_bytes){ message.at, 0 };
    for (struct record record; message.count;) {
        if (!take_record(&message, &record))
            return false;
        if (record.number == number)
            *found = record.bytes;
    }
    return true;
}
