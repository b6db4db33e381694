/* hosts.h - the content of a node's /etc/hosts: the supervisor writes it, the provider adds names */
#ifndef LOCAL_NODE_HOSTS_H
#define LOCAL_NODE_HOSTS_H

#include <json-c/json.h>

/* The file, in the node's directory; it is mounted on the node's /etc/hosts. */
#define NODE_HOSTS_FILE "run/hosts"

/* hosts: {name: address}, or NULL. Ends with the node's own name, if it is not among the others; address: its own, or
 * NULL. The caller's (free). */
char *hosts_text(json_object *hosts, const char *hostname, const char *address);

#endif
