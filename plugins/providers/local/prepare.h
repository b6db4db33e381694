/* prepare.h - what the parts of the preflight share */
#ifndef LOCAL_PREPARE_H
#define LOCAL_PREPARE_H

#include <json-c/json.h>

#include "plugins/providers/local/local.h"

struct preparation {
    struct local *local;
    json_object *spec;
    json_object *earlier;     /* choices, or NULL */
    json_object *choices;     /* that are being made */
    json_object *predecessor; /* the choices of the deployment whose addresses a new one takes over, or NULL */
    json_object *notes;
    bool has_namespaces;
    bool has_relays; /* with namespaces but without root: loopback addresses lead to the nodes */
    struct problem problem;
};

/* Fills choices.nodes, choices.blocks and, with namespaces, choices.network. */
int32_t addresses_choose(struct preparation *preparation);

/* ---- notes.c: notes on keys of a configuration that have no effect on this machine ----
 *
 * A configuration for a cloud can be deployed here unchanged. A note names each key without effect, and what this
 * machine has instead. */

/* Adds {"where", "text"} to `notes`. 0 or MEMORIES_NO_MEMORY. */
int notes_add(json_object *notes, const char *where, const char *format, ...) __attribute__((format(printf, 3, 4)));

/* What notes tell about this machine. */
struct machine {
    long processors;
    double memory_gb; /* 10^9 bytes, as in the configuration */
    double disk_free_gb;
    char architecture[65]; /* as in struct utsname */
    bool has_namespaces;
    bool limits_processors;
    bool has_growing_nodes; /* the topology changes the number of nodes with their load */
    bool follows_load;      /* and the configuration asks for it */
    bool is_booted;         /* nodes are machines of their own */
};
/* `state_dir`: whose disk the nodes use. */
void machine_describe(struct machine *machine, const char *state_dir, bool has_namespaces);

/* Reads the whole configuration, so that each note has the key's place. One note is enough for several elements of an
 * array: it has [*] for their number. */
int notes_of_config(json_object *notes, json_object *config, const struct machine *machine);

#endif
