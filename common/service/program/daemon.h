/* daemon.h - a program that serves HTTP on one port, perhaps behind a gateway, until SIGTERM or SIGINT */
#ifndef COMMON_SERVICE_PROGRAM_DAEMON_H
#define COMMON_SERVICE_PROGRAM_DAEMON_H

#include <signal.h>

#include "common/service/gateway/gateway.h"
#include "common/service/http/service.h"
#include "common/service/support/problem.h"

/* ---- scratch.c: a program's temporary directory ---- */

/* Leaves room for the name of a socket in it. */
#define SCRATCH_PATH_BYTES 80

/* A temporary directory that only this user can enter. */
struct scratch {
    char path[SCRATCH_PATH_BYTES]; /* empty while there is none */
    int lock;
};

/* Creates it unless that has been done, and removes those that killed programs have left. */
int scratch_ensure(struct scratch *scratch, struct problem *problem);
void scratch_remove(struct scratch *scratch);

/* ---- daemon.c ---- */

/* Less than HAProxy's buffer, so that no body without a token keeps the service waiting. */
#define OPEN_BODY_BYTES_MAX 4096

struct daemon {
    struct tokens tokens;
    struct scratch scratch;
    struct arena arena;     /* lasts as long as the gateway */
    char haproxy[PATH_MAX]; /* empty without a gateway */
    long port;

    /* NULL, or what daemon_run calls now and then. It returns the time until its next turn, or -1 to end the run. */
    int64_t (*tend)(void *context);
    void *context;

    sigset_t signals;
    int listener;       /* -1 once the service has it */
    int proxy_listener; /* or -1 */
    int inner_listener; /* behind the gateway; likewise */
    struct gateway *gateway;
    struct service *service;
};

/* Before the program starts a thread. The other functions follow in their order, and in the same thread. */
void daemon_init(struct daemon *daemon);

/* Port 0 is any free one. */
int daemon_listen(struct daemon *daemon, const char *address, long port, struct problem *problem);

/* For the gateway: a second port, whose connections begin with the PROXY protocol. */
int daemon_listen_for_proxies(struct daemon *daemon, const char *address, long port, struct problem *problem);

/* Fills in the program, the directory, the listeners and the tokens. Unless the settings name other servers, the
 * gateway stands before this program's service, and gets its rules from the `tables` of that. */
int daemon_start_gateway(struct daemon *daemon, struct gateway_settings *settings, const struct route *const *tables,
                         struct problem *problem);

/* Fills in the tokens, and whether there is a gateway. */
int daemon_start_service(struct daemon *daemon, struct service_settings *settings, struct problem *problem);

/* Waits for the signal to end, and meanwhile looks after slow clients and the gateway. *received is 0 if `tend`
 * has ended it. */
int daemon_run(struct daemon *daemon, int *received, struct problem *problem);

/* With a gateway: takes no more clients, and ends each connection with its next answer. */
void daemon_close_ports(struct daemon *daemon);
/* Then waits until the clients have left, for some seconds at most, or until the next signal to end. */
void daemon_await_clients(struct daemon *daemon);

/* Both take apart as much as there is. After the first no route runs. */
void daemon_stop(struct daemon *daemon);
void daemon_clear(struct daemon *daemon);

#endif
