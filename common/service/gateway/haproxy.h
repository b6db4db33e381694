/* haproxy.h - one process of HAProxy, as a child of this one */
#ifndef COMMON_SERVICE_GATEWAY_HAPROXY_H
#define COMMON_SERVICE_GATEWAY_HAPROXY_H

#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/types.h>

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

#define CONFIGURATION_FILE "haproxy.cfg"

/* The caller fills in the first three. */
struct haproxy {
    const char *program;   /* of haproxy_find_program */
    const char *directory; /* in which it runs and finds CONFIGURATION_FILE; nobody else can enter it */
    int messages;          /* its standard error */
    pid_t pid;             /* 0 while there is no process */
    int64_t started_ms;
};

/* Looks in PATH, /usr/sbin and /sbin. */
bool haproxy_find_program(char path[PATH_MAX]);

/* How many threads it should have on this machine. */
unsigned haproxy_count_threads(void);

/* Writes a file of its directory, or replaces it. */
int haproxy_write_file(const char *directory, const char *name, const struct buffer *text, struct problem *problem);
int haproxy_write_text(const char *directory, const char *name, const char *text, struct problem *problem);

/* Returns when it takes requests. It gets the `inherited` descriptors but for those that are -1, and is killed when the
 * calling thread ends. */
int haproxy_start(struct haproxy *haproxy, const int *inherited, size_t inherited_count, struct problem *problem);

/* Whether the process has ended by itself, or was halted and is killed now. `problem` then says how. */
bool haproxy_has_ended(struct haproxy *haproxy, struct problem *problem);

/* Gives it a moment to deliver its answers, if there is a process. */
void haproxy_stop(struct haproxy *haproxy);
void haproxy_kill(struct haproxy *haproxy);

/* For a process that has ended by itself: fails if too many in a row have had a short life. */
int haproxy_count_end(const struct haproxy *haproxy, unsigned *short_lives, struct problem *problem);

/* ---- A pipe for what HAProxy writes, and a thread that reads it ---- */

/* At first all zero. */
struct messages {
    int from, to; /* the ends of a pipe; HAProxy writes to the second */
    atomic_bool are_dropped;
    bool is_open;
    pthread_t thread;
};

/* The reader is the thread. It returns at the end of the pipe. */
int messages_open(struct messages *messages, void *(*reader)(void *messages), struct problem *problem);

/* A reader that copies them to standard error, unless they `are_dropped`. At each orderly stop HAProxy warns of every
 * section of its file, and it can only be made quiet altogether. */
void *messages_pass_on(void *messages);

/* Waits for the last one, so HAProxy must have ended. */
void messages_close(struct messages *messages);

/* ---- Lets the gateway's clients leave before a stop, so that none is cut off ---- */

/* HAProxy's own soft stop would not do: it also closes the sockets between its frontends, and the tunnels. */
#define CLOSING_SOCKET "closing.sock"

/* From the first call on, each answer of the gateway in this directory ends its connection. Returns whether it still
 * has clients. A gateway that does not answer has none. */
bool closing_has_clients(const char *directory);

/* Makes the listener refuse connections, in HAProxy too. Those that wait in it get a moment to be accepted. Takes -1.
 */
void closing_refuse_clients(int listener);

/* ---- forwarding.c: keeps a client from sending the headers that applications believe because they expect a proxy
 * to ---- */

/* Rules for a backend of HAProxy: they remove all such headers, and set X-Forwarded-For. The caller's own follow. */
void forwarding_write_rules(struct buffer *text);

/* ---- http_check.c: a health check that judges the final response ---- */

/* Rules for a backend of HAProxy: a server works while it answers GET with a status from 200 to 399. The path and the
 * host must have no quote, backslash or dollar sign. port: 0 for the server's own. */
void http_check_write_rules(struct buffer *text, const char *path, const char *host, unsigned port);

#endif
