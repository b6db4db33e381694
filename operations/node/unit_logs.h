/*
 * unit_logs.h - the logs of a cloud's nodes, read from the nodes themselves
 *
 * Without the cloud's log service the logs are only files on the nodes (units.h). They are read in the way of
 * `memories exec`, which takes a login for each node. The files do not say when a line was written, but a node's
 * receiver notes that (node/updater/log_times.py).
 */
#ifndef OPERATIONS_NODE_UNIT_LOGS_H
#define OPERATIONS_NODE_UNIT_LOGS_H

#include "operations/session/log_request.h"
#include "operations/session/session.h"

/* Whether the logs of this deployment's nodes can be read in this way. */
bool unit_logs_are_readable(struct session *session);

/* If the provider has no other way to the logs, replaces its `problem` with the reason why nobody can log in. */
void unit_logs_explain(struct session *session, memories_error **problem);

/* Whether their lines may have times too. */
bool unit_logs_may_have_times(struct session *session);

/* Sends the logs to session->environment.on_stream, as a provider does. With wanted->timestamps it fails with
 * MEMORIES_UNSUPPORTED if a node has no times. */
int unit_logs_read(struct session *session, const struct log_request *wanted, memories_error **error);

/* Reads the output of unit_logs.sh for one node, in pieces that may end anywhere. Set the first three members. */
struct unit_logs_parser {
    const struct call_environment *environment; /* its on_stream gets the text */
    const char *node;
    json_object *sizes; /* gets {log: bytes} */
    enum { LINE_BEGINS, LINE_OF_LOG, LINE_OF_SIZE, LINE_OF_LOGIN } line;
    char heading[300]; /* a line "=BYTES NAME" so far, without the "=" */
    size_t heading_length;
    char log[256];   /* the name of the log that the lines belong to; "": none yet */
    char shown[256]; /* the name in the last header that was sent */
    bool is_stopped; /* by on_stream, or without memory */
};
/* For child.on_output. Lines that have another form are skipped: a login may print anything. */
int unit_logs_parse(const char *bytes, size_t count, void *parser);

#endif
