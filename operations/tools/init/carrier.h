/* carrier.h - carries the services of a Compose file over into the workload */
#ifndef OPERATIONS_TOOLS_INIT_CARRIER_H
#define OPERATIONS_TOOLS_INIT_CARRIER_H

#include "operations/tools/init/declared.h"

struct carrier {
    struct project *project;
    const struct composition *compose;
    json_object *variables; /* the application's {name: {"value", "file", "missing", "is_required"}} */
};

/* ---- compose_workload.c ---- */

const char *carrier_text(const struct carrier *carrier, json_object *value);
/* As a service's or secret's name. */
const char *carrier_label(struct project *project, const char *name);
json_object *carrier_read_variables(const struct carrier *carrier, json_object *service);
/* The first occurrence of `host` that is part of neither a longer name nor a URL's login; NULL if there is none. */
const char *carrier_find_host(const char *value, const char *host);
/* Returns whether the mount needs no volume. */
bool carry_bound_files(const struct carrier *carrier, json_object *mount, json_object *to);
void carry_command(const struct carrier *carrier, json_object *from, json_object *to);
/* Makes decisions of the keys of a service that are not taken. */
void carrier_ask_for_rest(const struct carrier *carrier, const char *name, json_object *service);

/* ---- compose_stores.c ---- */

/* references: the names of the application's variables that lead to the store. */
void carrier_provide_store(const struct carrier *carrier, const char *name, json_object *service,
                           json_object *references);

#endif
