/* ports.h - the ports of deployments that share a host
 *
 * A node reserves its ports as "port 80/tcp", so they stay its own while it is stopped. */
#ifndef MEMORIES_SSH_PORTS_H
#define MEMORIES_SSH_PORTS_H

#include "hosts.h"

/* Adds what a node of the spec reserves to an array. */
int ports_reserve(json_object *spec, json_object *lines);

/* Whether nobody else has those ports of the spec that can't be moved. */
bool ports_are_free(json_object *spec, const char *layout, const struct host *host);

/* Sets choices.port_offset, by which the others are moved, if the spec has such. The nodes are placed. */
int32_t ports_choose(struct memories_call *call, json_object *request, const char *layout, const struct hosts *hosts,
                     json_object *choices);

#endif
