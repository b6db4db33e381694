/*
 * compose.h - turns a Compose file into a configuration of the topology swarmed
 *
 * The specification is at github.com/compose-spec/compose-spec; docs/compose.md says what becomes of each key.
 *
 * Each part takes the keys that it understands out of the file's tree, and leaves a note on what it can't carry over.
 * Keys that are left at the end get a note too, so that none is dropped without a word. Scalars of the tree are text.
 */
#ifndef OPERATIONS_TOOLS_COMPOSE_COMPOSE_H
#define OPERATIONS_TOOLS_COMPOSE_COMPOSE_H

#include <stdbool.h>
#include <stdint.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"

/* memories_import. base: stands for the working directory, for `path` and in the result; or NULL. */
char *compose_import(const char *base, const char *path, memories_error **error);

/* One import. After the first error its functions do no harm and set no other, so that it is looked at once. */
struct import {
    const char *base; /* see compose_import */
    const char *file;
    const char *directory;     /* of the file, with its slash; "" for the working directory */
    json_object *root;         /* what is left of the file */
    json_object *dotenv;       /* {name: value} of .env */
    json_object *passwords;    /* {value: name of the variable or secret that has it} */
    json_object *references;   /* {what a secret stands for: "secret:NAME"} */
    json_object *published;    /* {"80/tcp": service} */
    json_object *volumes;      /* {name in the swarm: name or path in the file} */
    json_object *notes;        /* [{"key", "text", "hint"}] */
    json_object *secrets;      /* [{"name", "key", "required", "file"}] */
    json_object *kept;         /* what lives as long as the import */
    size_t bytes_left;         /* see import_spend */
    int64_t managers, workers; /* that the services need */
    memories_error *error;
};

/* One service on its way. */
struct import_service {
    struct import *import;
    const char *name;  /* in the file */
    const char *key;   /* "services.NAME" */
    json_object *from; /* what is left of it in the file */
    json_object *to;   /* in the configuration */
};

/* ---- import_state.c. Texts and values live as long as the import; without memory a text is "". ---- */

/* Sets the error, unless `failed` is 0. */
void import_check(struct import *import, int failed);
void import_fail(struct import *import, const char *key, const char *hint, const char *format, ...) PRINTF_LIKE(4, 5);
void import_note(struct import *import, const char *key, const char *hint, const char *format, ...) PRINTF_LIKE(4, 5);
/* A note on a value that the specification does not allow. */
void import_note_wrong(struct import *import, const char *key, const char *expected);
/* Counts text that the file does not have itself. false: there is too much, or there has been another error. */
bool import_spend(struct import *import, const char *key, size_t bytes);
/* Takes over a new reference. */
json_object *import_keep(struct import *import, json_object *value);
const char *import_format(struct import *import, const char *format, ...) PRINTF_LIKE(2, 3);
/* Empties `text`. */
const char *import_finish(struct import *import, struct buffer *text);
/* Removes a member from a mapping, which may be NULL, and returns it. */
json_object *import_take(struct import *import, json_object *mapping, const char *key);
/* The same for a scalar; anything else stays. */
const char *import_take_text(struct import *import, json_object *mapping, const char *key);
/* The same for a list; any other value is a list of one. */
json_object *import_take_list(struct import *import, json_object *mapping, const char *key);
/* Adds a new mapping to the list that is a member of `mapping`, which is created if need be. */
json_object *import_append(struct import *import, json_object *mapping, const char *key);
/* A path of the file as the working directory has it. */
const char *import_path(struct import *import, const char *path);
/* Where this process finds what such a path names. */
const char *import_locate(struct import *import, const char *path);
/* The text in lower case, with one hyphen for whatever is no letter or digit, and at most 56 characters; `otherwise`
 * if nothing is left. */
const char *import_label(struct import *import, const char *text, const char *otherwise);

/* ---- values.c: the small languages of values. NULL and what is malformed give false, or NULL. ---- */

/* NULL for what is not a scalar. */
const char *compose_text(json_object *value);
bool compose_is_among(const char *text, const char *words); /* "one two three" */
bool compose_is_true(const char *text);
bool compose_is_absolute(const char *path);
bool compose_read_integer(const char *text, int64_t most, int64_t *number);
bool compose_read_number(const char *text, double *number);
bool compose_read_seconds(const char *text, double *seconds); /* "1m30s" */
bool compose_read_bytes(const char *text, double *bytes);     /* "512m" */
/* A list of scalars as it is, or the words of a text as a shell splits them. */
json_object *compose_words(struct import *import, json_object *value);

/* ---- variables.c ---- */

/* Of the process, or else of .env; NULL: it is not set. */
const char *variables_get(struct import *import, const char *name);
/* Replaces the variables in all scalars of a tree. */
void variables_interpolate(struct import *import, json_object *value, const char *key);
/* Adds the variables of a file to {name: value}. false: there is no such file. */
bool variables_read_file(struct import *import, const char *path, bool is_raw, json_object *variables);

/* ---- passwords.c ---- */

bool passwords_is_name(const char *name);
/* Notes the value of a variable, if both look like a password's. */
void passwords_remember(struct import *import, const char *name, const char *value);
/* "secret:NAME" for the content of a file of this machine, or if `file` is NULL for a value that the user knows. */
const char *passwords_refer(struct import *import, const char *key, const char *name, const char *file);
/* When all services are known: puts `secret:NAME` in place of what is or holds a password. */
void passwords_hide(struct import_service *service);

/* ---- The keys of a service ---- */

void extends_resolve(struct import *import, json_object *services);   /* extends.c */
void environment_normalize(struct import *import, json_object *from); /* environment.c: a list to a mapping */
void environment_carry(struct import_service *service);
void container_carry(struct import_service *service);  /* container.c: image, command, user, health check */
void ports_carry(struct import_service *service);      /* ports.c */
void mounts_carry(struct import_service *service);     /* mounts.c: volumes, configs, secrets */
void scheduling_carry(struct import_service *service); /* scheduling.c: deploy; after ports and mounts */

/* leftovers.c: a note for each key that is left in a mapping, whose own key is `key`; "" for the file. */
void leftovers_note(struct import *import, json_object *mapping, const char *key);

#endif
