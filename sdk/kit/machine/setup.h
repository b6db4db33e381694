/*
 * setup.h - all that a machine needs to become a node, as a list of files
 *
 * The files are those of the bootstrap, a unit for each service, and a unit that runs the script of script.h at each
 * boot. cloud_config.h has cloud-init write them; guest.c writes them by a script.
 */
#ifndef SDK_KIT_MACHINE_SETUP_H
#define SDK_KIT_MACHINE_SETUP_H

#include <memories/kit/machine.h>

#include "sdk/kit/machine/cloud_config.h"
#include "sdk/kit/machine/layout.h"

struct setup {
    struct memories_call *call;
    const struct layout *layout;
    const struct cloud_config *config; /* of a guest only `bootstrap`, `first` and `files` */
    bool is_guest;                     /* the machine is somebody else's, and has no cloud-init */
};

struct setup_files {
    struct linux_file *files; /* first the bootstrap's own, then the services' units, then the rest */
    size_t count;
};

/* The files, with their secrets, in the call's memory. Errors are reported. */
int32_t setup_list_files(const struct setup *setup, struct setup_files *list);

/* The bootstrap with the address, if that is not NULL, in place of %r. New reference; NULL: no memory. */
json_object *setup_resolve(struct memories_call *call, json_object *bootstrap, const char *access_address);

/* The name of a package or a service. */
const char *setup_name_of(json_object *element);

/* Whether this package comes as a file: no distribution has it. */
bool setup_brings(const char *package);

/* Whether the bootstrap installs a Docker Engine. */
bool setup_has_docker(json_object *bootstrap);

/* ---- service.c: a service of a bootstrap as a unit of systemd ---- */

/* has_data_disk: the data directory is a disk of its own. NULL: no memory. */
const char *setup_service_unit(struct memories_call *call, const struct layout *layout, json_object *bootstrap,
                               json_object *service, bool has_data_disk);

/* The content for layout_variables_path. NULL: no memory. */
const char *setup_service_variables(struct memories_call *call, const struct layout *layout, json_object *service);

/* A file for needrestart's conf.d that keeps it from restarting these services, and those of the system that they need.
 * Ubuntu runs it after each automatic update, on all nodes of a cluster at about the same time. NULL: no memory. */
const char *setup_service_exemptions(struct memories_call *call, const struct layout *layout, json_object *services);

/* ---- What root runs on a node for a request of the slot `enter` ---- */

/* Adds the words to an array. Non-zero: no memory. */
int setup_enter(struct memories_call *call, const struct layout *layout, json_object *request, json_object *words);

#endif
