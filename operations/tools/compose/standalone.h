/*
 * standalone.h - the parts of the translation for the topology standalone, see compose.h
 *
 * Which service serves the web, and which build is the workload's, depends on all services. So each is first read into
 * its `to`, with these members beside those of the configuration:
 *
 *     ports    [{"published", "target", "is_local"}]
 *     build    {"directory", "dockerfile", "environment", "target"}, if a node can build it
 *     awaits   {name in the file: true} of its `depends_on`
 *     files    its part of workload.files
 */
#ifndef OPERATIONS_TOOLS_COMPOSE_STANDALONE_H
#define OPERATIONS_TOOLS_COMPOSE_STANDALONE_H

#include "operations/tools/compose/compose.h"

#define WEB_SERVICE "web"

struct import_workload {
    struct import *import;
    struct import_service *services; /* in the order of the configuration */
    size_t count;
    json_object *to; /* config.workload */
};

/* By its name in the file; NULL if it is not enabled. */
struct import_service *standalone_find(const struct import_workload *workload, const char *name);

/* ---- standalone_dependencies.c ---- */

void standalone_read_dependencies(struct import_service *service);
/* Turns `awaits` into `depends_on`, once the services have their final names. */
void standalone_settle_dependencies(struct import_workload *workload);

/* ---- standalone_images.c ---- */

void standalone_read_image(struct import_service *service); /* `image` and `build` */
bool standalone_have_same_image(const struct import_service *one, const struct import_service *other);
/* Makes the first build the workload's. Services that run its image lose their own `image`, and all others have one. */
void standalone_settle_images(struct import_workload *workload);

/* ---- standalone_ports.c ---- */

bool standalone_add_port(struct import_service *service, const struct import_port *port);
/* Chooses the service `web`, and turns `ports` into `port`, `publish` and workload.ports. */
void standalone_settle_ports(struct import_workload *workload);

/* ---- standalone_mounts.c: for struct import_target ---- */

json_object *standalone_add_file(struct import_service *service, const struct import_file *file);
void standalone_add_volume(struct import_service *service, const char *key, const char *name, const char *path,
                           bool is_read_only);
void standalone_carry_permissions(struct import *import, const char *key, json_object *entry, json_object *file);

/* ---- standalone_references.c: who connects to whom. This is a guess, from the texts before passwords_hide. ---- */

/* Another service that seems to need this one's name, or NULL. */
const struct import_service *standalone_find_client(const struct import_workload *workload,
                                                    const struct import_service *service);
/* Notes the services that use another name of a service than its own. */
void standalone_note_aliases(const struct import_workload *workload);

/* ---- standalone_lifecycle.c ---- */

void standalone_carry_lifecycle(struct import_service *service); /* restart, stop and replicas */
/* Turns a service that runs once into `release`, if it can be. After standalone_settle_texts. false: it stays. */
bool standalone_make_release(struct import_workload *workload, struct import_service *service);

/* ---- standalone_texts.c ---- */

/* The text with its per cent signs doubled. */
const char *standalone_escape(struct import *import, const char *text);
/* Hides the service's passwords, escapes its texts, and gives it `entrypoint` and `command` in their final form. */
void standalone_settle_texts(struct import_service *service);

#endif
