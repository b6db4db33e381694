/*
 * inventory.h - all that the authors declare about running the application, also in files that init does not take
 *
 * inventory.c and manuals.c list it without judging. accounts.c then looks for evidence that each item is settled.
 */
#ifndef OPERATIONS_TOOLS_INIT_INVENTORY_H
#define OPERATIONS_TOOLS_INIT_INVENTORY_H

#include "operations/tools/init/declared.h"

enum item_kind {
    ITEM_SETTING,   /* a variable, or a key in a file of settings */
    ITEM_MOUNT,     /* name: the path in the container */
    ITEM_DIRECTORY, /* that the image creates, or gives to its user */
    ITEM_COMMAND,   /* remark: its schedule */
    ITEM_SERVER,    /* another service; name: its image */
    ITEM_TIMER,     /* a URL or command that something has to call regularly */
    ITEM_SENTENCE,  /* of a manual; SOURCE_EXAMPLE if it stands among the steps of an installation */
};

/* What a declaration says about the application as it will run, from most to least. */
enum item_source {
    SOURCE_IN_FORCE, /* it applies unless it is overridden: ENV, a shipped file of settings, a default in the code */
    SOURCE_RECIPE,   /* a way to deploy it: a Compose file, `docker run`, a unit of systemd, a platform's manifest */
    SOURCE_EXAMPLE,
    SOURCE_MENTION, /* only the name is known */
};

struct item {
    enum item_kind kind;
    enum item_source source;
    const char *file, *name;
    const char *value, *remark; /* may be NULL in what is added; "" in what is read */
    int line;                   /* 0 if it is not known */
};

/* ---- inventory.c ---- */

/* Needs the Dockerfile, and the variable `started`. */
void inventory_take(struct project *project);
void inventory_add(struct project *project, struct item item);
struct item inventory_item(json_object *entry);
/* Only those of the first recipe count: later ones are variants, as for TLS. */
void inventory_add_ports(struct project *project, json_object *ports);
/* The volumes, variables, commands and stores of a Compose file. */
void inventory_add_composition(struct project *project, const struct composition *compose);
/* A file of settings that the application gets as a volume. */
void inventory_add_mounted(struct project *project, const char *file);
/* Adds the words of a text that look like the names of variables. */
void inventory_add_mentions(struct project *project, const char *file, const char *text);

/* ---- manuals.c ---- */

void inventory_add_manual(struct project *project, const char *file);
void inventory_add_line(struct project *project, const char *file, const char *line);

/* ---- instructions.c ---- */

void inventory_add_instructions(struct project *project, const char *file);
/* After all other decisions, since a sentence is covered if these name what it names. */
void account_for_sentences(struct project *project);

#endif
