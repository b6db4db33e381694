/*
 * server.h - how the Memories Server gets to a node
 *
 * A topology plans the service memories-server with the options that any such program takes, and names the others, with
 * their files, in "memories_server" of the bootstrap. What becomes of these depends on the provider.
 */
#ifndef OPERATIONS_BOOTSTRAP_SERVER_H
#define OPERATIONS_BOOTSTRAP_SERVER_H

#include <json-c/json.h>

#include "common/product/names.h"

/* The name of the package, the program and the service. */
#define SERVER_NAME "memories-server"
/* Where a node has the program that was shipped. */
#define SERVER_SHIPPED_PATH "%c/server/" SERVER_NAME

/* If the choices say that the nodes run the programs of this installation, options and files join the bootstrap.
 * Otherwise, and behind a gateway, they become a shipment, which operations/realize/own_programs.c completes with the
 * program; until that has arrived, the service as it was planned stands in. The worker is part of a shipment in both
 * cases. 0 or MEMORIES_NO_MEMORY. */
int server_place(json_object *spec, json_object *choices);

/* The texts of node/scripts/install_*.sh, each behind that of retry.sh. */
extern const char script_install_haproxy[], script_install_lego[];
/* Adds one of them to a shipment's commands, unless the node has this machine's programs. 0 or non-zero. */
int server_add_installer(json_object *shipment, json_object *choices, const char *script);

#endif
