/*
 * carrier.h - carries the services of a Compose file over into the workload
 *
 * Each service, key, variable and mount is either carried over, known to be harmless, or named in a decision.
 */
#ifndef OPERATIONS_TOOLS_INIT_CARRIER_H
#define OPERATIONS_TOOLS_INIT_CARRIER_H

#include "common/base/array.h"
#include "operations/tools/init/declared.h"

enum role {
    ROLE_WEB,
    ROLE_PROCESS,   /* another service of the application's image */
    ROLE_COMPANION, /* a service of another image, which may use the stores too */
    ROLE_STORE,
    ROLE_OMITTED,
};

struct carried {
    enum role role;
    const char *name;  /* in the Compose file */
    const char *label; /* on the node */
    const char *image; /* "" if it names none */
    json_object *from, *to;

    /* Those that are not settled yet: {name: {"value", "file", "written", "missing", "is_required", "is_example"}}.
     * All services get the variables of web, so a process or companion has only those that differ. */
    json_object *variables;
    json_object *inherited; /* {name: true} of those that don't differ */
    json_object *mounts;    /* see composition_mounts */
};

struct carrier {
    struct project *project;
    const struct composition *compose;
    struct carried services[COMPOSITION_SERVICES_MAX];
    size_t count;
    struct carried *web;
    json_object *sources; /* {source of a mount: {"holder", "is_shared", "is_written", "volume"}} */
    json_object *kept;    /* {path in `keep`: the source of its mount} */
    json_object *volumes; /* {name: true} of those that have been made */
};

/* A service that the application's variables may lead to. */
static inline bool carried_is_client(const struct carried *service)
{
    return service->role <= ROLE_COMPANION;
}

/* ---- compose_workload.c ---- */

const char *carrier_text(const struct carrier *carrier, json_object *value);
/* As a service's, volume's or secret's name. */
const char *carrier_label(struct project *project, const char *name);
void carry_command(const struct carrier *carrier, const struct carried *service);
/* Makes decisions of the keys of a service that are not taken. */
void carrier_ask_for_rest(const struct carrier *carrier, const struct carried *service);

/* ---- compose_roles.c ---- */

/* Fills `services`, and renames the hosts in their variables. */
void carrier_assign_roles(struct carrier *carrier);
bool carried_depends_on(const struct carried *service, const char *name);
/* Whether it has ended before the others start. */
bool carried_runs_once(const struct carrier *carrier, const struct carried *service);
/* Whether the settings of a proxy forward requests to it. */
bool carried_is_behind_proxy(const struct carrier *carrier, const struct carried *service);

/* ---- compose_variables.c ---- */

json_object *carrier_read_variables(const struct carrier *carrier, json_object *service);
/* Drops the variables that a service gets from web anyway. */
void carrier_drop_inherited(const struct carrier *carrier, const struct carried *service);
/* value: final, with its specifiers. */
void carrier_settle(const struct carrier *carrier, const struct carried *service, const char *name, const char *value);
/* The first occurrence of `host` that is part of neither a longer name nor a URL's login; NULL if there is none. */
const char *carrier_find_host(const char *value, const char *host);
/* The names of the client's variables that lead to the host. */
json_object *carrier_find_references(const struct carrier *carrier, const struct carried *client, const char *host);
/* A service has only one name on the node, which replaces `host` in the variables of all services. */
void carrier_rename_host(const struct carrier *carrier, const struct carried *service, const char *host,
                         const char *new_name);
/* Whether the name of a client's variable ties it to the server. references: those of that client. */
bool carrier_is_for_server(struct project *project, const char *name, const struct carried *server,
                           json_object *references);
/* Settles the remaining variables of a process or companion. */
void carry_variables(const struct carrier *carrier, const struct carried *service);

/* ---- compose_keys.c ---- */

void carrier_share_keys(const struct carrier *carrier);

/* ---- compose_mounts.c ---- */

/* Fills `sources`, when the roles are known. */
void carrier_index_mounts(const struct carrier *carrier);
void carry_mounts(const struct carrier *carrier, const struct carried *service);

/* ---- compose_stores.c ---- */

void carrier_provide_store(const struct carrier *carrier, struct carried *store);
/* For the stores that web's variables lead to, but that the Compose file lacks. */
void carrier_provide_outside_stores(const struct carrier *carrier);

#endif
