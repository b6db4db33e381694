/* accounts.h - what the workload provides, as evidence that an item of the inventory is settled */
#ifndef OPERATIONS_TOOLS_INIT_ACCOUNTS_H
#define OPERATIONS_TOOLS_INIT_ACCOUNTS_H

#include "operations/tools/init/inventory.h"

struct accounts {
    struct project *project;
    const struct dockerfile *dockerfile;
    bool is_image;
    json_object *environment;
    json_object *kept;       /* [path]; absolute for an image */
    json_object *in_force;   /* {name of a variable: the value that it has unless `environment` sets it} */
    json_object *prefixes;   /* {"SHOP": {name: true}} of all variables */
    json_object *unset_mail; /* {name: true} */
    const char *runs;        /* the text of all commands and scripts that the workload starts */
    const char *composes;    /* the text of all Compose files */
    bool follows_recipe;     /* the workload is that of a Compose file or of a manual's `docker run` */
    bool has_database;
};

/* ---- accounts.c ---- */

/* Printable, short, and without what may be a password. */
const char *accounts_show(struct project *project, const char *text);
/* A path as `kept` would have it. */
const char *accounts_resolve(const struct accounts *accounts, const char *path);
bool accounts_is_kept(const struct accounts *accounts, const char *path);
/* Whether a kept path lies within this one. */
bool accounts_holds_kept(const struct accounts *accounts, const char *path);

/* ---- accounts_settings.c ---- */

void account_for_setting(const struct accounts *accounts, const struct item *item);

#endif
