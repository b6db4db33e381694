/* isolate_wire.h - writes and reads the structs of plugin.h in messages, for both sides of an isolated plugin */
#ifndef CORE_LOADER_ISOLATE_WIRE_H
#define CORE_LOADER_ISOLATE_WIRE_H

#include <stddef.h>
#include <stdint.h>

#include <memories/plugin.h>

/* ---- channel.c: messages between the core and the process of an isolated plugin ----
 *
 * A message is a list of numbers and byte strings, whose order both sides know. Each call has its own socket, which is
 * sent through the first socket of the process. So several calls can go on at the same time, and each notices by itself
 * if the process ends. */

struct message {
    char *bytes;
    size_t length;
    size_t capacity;
    size_t at;   /* the next byte to be read */
    bool failed; /* memory ran out during writing, or the reader went past the end */
};
void message_clear(struct message *message);
#define AUTO_MESSAGE __attribute__((cleanup(message_clear)))

void message_put_number(struct message *message, int64_t number);
/* Add to the message. NULL stays NULL. */
void message_put_bytes(struct message *message, const void *bytes, size_t count);
void message_put_text(struct message *message, const char *text);

/* Read what was added, in the same order. Strings are valid as long as the message, and have a NUL after their end.
 * After the end of the message they return 0 and NULL. */
int64_t message_number(struct message *message);
const char *message_bytes(struct message *message, size_t *count);
const char *message_text(struct message *message);

/* 0, or -1 if the other process has ended or memory ran out. Receiving replaces the content of the message. */
int channel_send(int fd, const struct message *message);
int channel_receive(int fd, struct message *message);

/* Send and receive a descriptor. The received one is closed on exec. They return 0 or -1, and the descriptor or -1. */
int channel_send_descriptor(int fd, int descriptor);
int channel_receive_descriptor(int fd);

/* ---- isolate_wire.c ---- */

/* The fields of a struct by their offsets. 0, where each struct has its size, ends an array or stands for none. */
struct wire_type {
    size_t size, size_min;
    size_t numbers[5]; /* of 32 bits; only these may lie behind size_min */
    size_t texts[6];
    size_t list; /* of texts, which ends with NULL */
    struct {
        size_t bytes, count;
    } body;
};
extern const struct wire_type wire_detail, wire_operation, wire_request, wire_response, wire_command, wire_result;
#define WIRE_FIELD(type, value, offset) (*(type *)((char *)(value) + (offset)))

/* A struct that is too short arrives as NULL, which the core reports in the same words. */
void wire_put(struct message *message, const struct wire_type *type, const void *value);
/* The struct is in the call's memory, and its texts belong to the message. Without memory, message->failed is set. */
void *wire_take(struct message *message, const struct wire_type *type, struct memories_call *call);
/* The same for an array of pointers to structs. NULL if the message has failed. */
void wire_put_all(struct message *message, const struct wire_type *type, const void *pointers, size_t count);
void *wire_take_all(struct message *message, const struct wire_type *type, struct memories_call *call, size_t *count);

#endif
