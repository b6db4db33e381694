/*
 * fake_volumes.h - volumes, containers and images of the engines of fake_swarm.h, as a backup and a restore need
 * them
 *
 * An engine has one container, which never runs, and one image. It holds a volume as {"Name", "Driver", "Options",
 * "Labels", "Holds"}: the last is the first name in the archive that it got, "" for none.
 */
#ifndef TESTS_UNIT_FAKE_VOLUMES_H
#define TESTS_UNIT_FAKE_VOLUMES_H

#include "plugins/common/tar.h"
#include "tests/unit/plugins/topologies/swarmed/fake_swarm.h"

/* The HTTP status of the answer, and its body in *answer (a new reference); 0: the path is about something else. `body`
 * is the request's, as JSON. */
int fake_volumes_serve(struct fake_engine *engine, const struct memories_http_request *request, const char *path,
                       json_object *body, json_object **answer);

/* "create volume data", "remove volume data"; "" for what changes no volume. */
void fake_volumes_name(const char *method, const char *path, json_object *body, char *what, size_t room);

#endif
