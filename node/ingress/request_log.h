/*
 * request_log.h - a line on standard output for each request (docs/gateway.md)
 *
 * HAProxy writes its records to a pipe, and drops them rather than wait. A thread takes many at a time, and words them.
 */
#ifndef NODE_INGRESS_REQUEST_LOG_H
#define NODE_INGRESS_REQUEST_LOG_H

#include "common/base/buffer.h"
#include "common/service/gateway/messages.h"
#include "node/ingress/settings.h"

/* Each HAProxy inherits `log->to`. The caller ends it with messages_close. */
int request_log_open(struct messages *log, struct problem *problem);

/* The lines of a frontend that make it write its records to this descriptor. */
void request_log_write_rules(struct buffer *text, enum log_detail detail, int fd);

/* Adds the line for a record, which is cut up. Adds nothing for other messages of HAProxy. */
void request_log_word(char *record, struct buffer *lines);

#endif
