/*
 * compose.h - turns a Compose file into a configuration of the topology swarmed or standalone
 *
 * The specification is at github.com/compose-spec/compose-spec; docs/operating/compose.md says what becomes of each
 * key.
 *
 * Each part takes the keys that it understands out of the file's tree, and leaves a note on what it can't carry over.
 * Keys that are left at the end get a note too, so that none is dropped without a word. Scalars of the tree are text.
 *
 * What differs between the topologies is a `struct import_target`: swarm.c and standalone.c have one each.
 */
#ifndef OPERATIONS_TOOLS_COMPOSE_COMPOSE_H
#define OPERATIONS_TOOLS_COMPOSE_COMPOSE_H

#include <stdint.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"

#define SECRETS_DIRECTORY "/run/secrets/"

/* memories_import. base: stands for the working directory, for `path` and in the result; or NULL. */
char *compose_import(const char *base, const char *path, memories_error **error);
/* The same for memories_import_as. */
char *compose_import_as(const char *base, const char *path, const char *topology, memories_error **error);

/* One import. After the first error its functions do no harm and set no other, so that it is looked at once. */
struct import {
    const struct import_target *target;
    const char *base; /* see compose_import */
    const char *file;
    const char *directory;     /* of the file, with its slash; "" for the working directory */
    json_object *root;         /* what is left of the file */
    json_object *dotenv;       /* {name: value} of .env */
    json_object *passwords;    /* {value: name of the variable or secret that has it} */
    json_object *references;   /* {what a secret stands for: "secret:NAME"} */
    json_object *names;        /* {name: true} that services have got */
    json_object *published;    /* {"80/tcp": service} */
    json_object *volumes;      /* {name in the configuration: name or path in the file} */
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
    const char *name;        /* in the file */
    const char *key;         /* "services.NAME" */
    json_object *from;       /* what is left of it in the file */
    json_object *to;         /* what has been carried over, under the keys of a swarm's service where there are such */
    size_t entrypoint_words; /* how many words of `command` in `to` are the entry point */
    bool runs_once;          /* another service waits for its end */
};

struct import_port {
    const char *key;
    int64_t published, target;
    bool is_udp;
    bool is_local; /* it is published on loopback only */
};

/* In the words of the long form; NULL for what is not given. */
struct compose_port {
    const char *host_ip, *published, *target, *protocol;
};

struct compose_volume {
    const char *type, *source, *target;
    bool is_read_only;
};

struct import_file {
    const char *key;
    const char *path;           /* in the container */
    const char *directory;      /* in the container, if the file is mounted as a part of one; otherwise NULL */
    const char *member, *value; /* "source" or "content" */
};

/* Why keys are left out, and what to do about it. A table ends with a row without keys. */
struct advice {
    const char *keys, *text, *hint;
};

/* A topology that a file is translated for. */
struct import_target {
    const char *topology;
    const char *ports_key;      /* of a service, for hints */
    const char *reserved_ports; /* "22/tcp 53/udp" */
    const char *reserved_by;
    bool has_local_ports;
    const struct advice *advices;

    void (*carry_service)(struct import_service *service);
    /* When all are carried over: writes them into the configuration. */
    void (*finish)(struct import *import, struct import_service *services, size_t count, json_object *config);

    /* These leave a note if they refuse something, and then return false or NULL. */
    bool (*add_port)(struct import_service *service, const struct import_port *port);
    bool (*takes_size)(struct import *import, const char *key, const char *what, long long bytes); /* NULL: any */
    json_object *(*add_file)(struct import_service *service, const struct import_file *file);
    void (*add_volume)(struct import_service *service, const char *key, const char *name, const char *path,
                       bool is_read_only);
    /* Takes `uid`, `gid` and `mode` of a config or secret, for the result of add_file. */
    void (*carry_permissions)(struct import *import, const char *key, json_object *entry, json_object *file);
};

extern const struct import_target import_swarm, import_standalone;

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
/* Whether it begins with a letter or digit, and has only those and `others`. */
bool compose_is_word(const char *text, const char *others);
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
/* Whether a variable with this name and value is or holds a password. */
bool passwords_are_in(struct import *import, const char *name, const char *value);
/* When all services are known: puts `secret:NAME` in place of what is or holds a password. */
void passwords_hide(struct import_service *service);

/* ---- The keys of a service ---- */

void extends_resolve(struct import *import, json_object *services); /* extends.c */

/* environment.c: turns a list of NAME=VALUE, which is a member of `mapping`, into a mapping. */
void environment_normalize(struct import *import, json_object *mapping, const char *member);
/* Moves the variables of such a member to {name: value}. key: that of `mapping`. */
void environment_take(struct import *import, json_object *mapping, const char *key, const char *member,
                      json_object *variables);
void environment_carry(struct import_service *service);

/* services.c: gives the service this name, with a number if another one has it. Returns the result. */
const char *services_name(struct import_service *service, const char *wanted);
/* Has the target carry over each service that is enabled, and write them into `config`. */
void services_carry(struct import *import, json_object *services, json_object *config);

/* container.c: NULL if it has none, or its name is not one. */
const char *container_take_image(struct import_service *service);
/* Gives a service an image that no registry has. */
void container_set_placeholder(struct import_service *service);
/* The same with a note, for a service that has neither an image nor a build. */
void container_note_no_image(struct import_service *service);
void container_carry(struct import_service *service); /* command, user, working directory */

/* ports.c: [[HOST_IP:]PUBLISHED:]TARGET[/PROTOCOL], or a mapping, whose keys it takes. */
struct compose_port ports_read(struct import *import, json_object *entry, const char *key);
/* mounts.c: [SOURCE:]TARGET[:OPTIONS], or a mapping, whose keys it takes. */
struct compose_volume mounts_read_volume(struct import *import, json_object *entry, const char *key);

void ports_carry(struct import_service *service);  /* ports.c */
void mounts_carry(struct import_service *service); /* mounts.c: volumes, configs, secrets */
void stop_carry(struct import_service *service);   /* stop.c */

/* leftovers.c: a note for each key that is left in a mapping, whose own key is `key`; "" for the file. */
void leftovers_note(struct import *import, json_object *mapping, const char *key);

#endif
