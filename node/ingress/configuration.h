/* configuration.h - the text of HAProxy's file for a node's gateway, for its versions 2.4 to 3.0 */
#ifndef NODE_INGRESS_CONFIGURATION_H
#define NODE_INGRESS_CONFIGURATION_H

#include "common/base/buffer.h"
#include "node/ingress/servers.h"

#define CLOSING_VARIABLE "proc.closing" /* while it is true, HTTP clients are told to close */

#define PROXIES_FILE "proxies.list" /* `trusted_proxies` of the settings */
#define INGRESS_OPEN_FILES_MIN 1024

/* What HAProxy's file is written from. */
struct haproxy_setup {
    const struct settings *settings;
    int listeners[INGRESS_PORTS_MAX]; /* of each port */
    const char *proxy_from;           /* an IP address, or NULL */
    int request_log;                  /* the descriptor that takes the records of requests */
    bool is_draining;                 /* sites offer no HTTP/2 */
    bool maps_ipv4;                   /* the listeners may be of IPv6, and have clients of IPv4 as ::ffff:… */
    unsigned long open_files;         /* that a process may have; at least INGRESS_OPEN_FILES_MIN */
};

/* The servers of a route at HAProxy's start. */
struct initial_servers {
    struct servers wanted;
    struct servers working; /* the wanted ones that get requests at once */
};

/* `initial` has an item for each route. NULL leaves the servers out. */
void ingress_write_configuration(struct buffer *text, const struct haproxy_setup *setup,
                                 const struct initial_servers *initial);

/* What follows a server's name, in the file and in the command `add server`. */
void ingress_write_server(struct buffer *text, const struct server *server);

/* A server's maxconn, which is never reached. A server without one would take no request from the queue. */
#define SERVER_REQUESTS_MAX 1000000

#endif
