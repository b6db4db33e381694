/* isolate_wire.h - writes and reads the structs of plugin.h in messages, for both sides of an isolated plugin */
#ifndef CORE_LOADER_ISOLATE_WIRE_H
#define CORE_LOADER_ISOLATE_WIRE_H

#include <stdbool.h>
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

/* The largest number of requests or headers in a message. */
#define WIRE_COUNT_MAX 65536

/* NULL and a struct that is too short arrive as they are, so that the core can report them. */
void wire_put_detail(struct message *message, const struct memories_error_detail *detail);
/* The texts belong to the message. NULL for NULL. */
const struct memories_error_detail *wire_detail(struct message *message, struct memories_error_detail *detail);

void wire_put_operation(struct message *message, const struct memories_operation *operation);
void wire_operation(struct message *message, struct memories_operation *operation);

/* Allocates memory for lists of headers. data: from the caller. NULL without memory. */
typedef void *wire_allocate(void *data, size_t bytes);

void wire_put_request(struct message *message, const struct memories_http_request *request);
/* NULL for NULL. Also NULL if memory ran out; then message->failed is set. */
const struct memories_http_request *wire_request(struct message *message, struct memories_http_request *request,
                                                 wire_allocate *allocate, void *data);
void wire_put_response(struct message *message, const struct memories_http_response *response);
void wire_response(struct message *message, struct memories_http_response *response, wire_allocate *allocate,
                   void *data);

/* The other halves of these two are in memories-plugin-host. NULL for a command that was NULL or too short. */
const struct memories_command *wire_command(struct message *message, wire_allocate *allocate, void *data);
void wire_put_result(struct message *message, const struct memories_command_result *result);
/* A list that ends with NULL, or NULL. */
void wire_put_texts(struct message *message, const char *const *texts);

#endif
