/* configuration.h - the text of HAProxy's file for a node's gateway, for its versions 2.6 to 3.0 */
#ifndef NODE_INGRESS_CONFIGURATION_H
#define NODE_INGRESS_CONFIGURATION_H

#include "common/base/buffer.h"
#include "node/ingress/servers.h"

#define ROUTE_CERTIFICATE_FILE "certificate-%u.pem" /* with the route's port */
#define CLOSING_VARIABLE "proc.closing"             /* while it is true, HTTP clients are told to close */

#define INGRESS_OPEN_FILES_MIN 1024

/* What HAProxy's file is written from. */
struct blueprint {
    const struct settings *settings;
    int listeners[GATEWAY_ROUTES_MAX]; /* of each route */
    const char *proxy_from;            /* an IP address, or NULL */
    unsigned long open_files;          /* that a process may have; at least INGRESS_OPEN_FILES_MIN */
};

/* `working` has for each route the servers that get requests from the start. It may be NULL. */
void ingress_write_configuration(struct buffer *text, const struct blueprint *blueprint, const struct servers *working);

/* What follows a server's name, in the file and in the command `add server`. */
void ingress_write_server(struct buffer *text, const struct server *server);

/* A server takes so many requests at a time, which is no limit. Without any, it would take none from the queue. */
#define SERVER_REQUESTS_MAX 1000000

#endif
