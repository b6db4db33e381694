/*
 * config.h - a configuration from file to checked document
 *
 * YAML or JSON becomes one tree of json-c objects; the tree is checked against the combined schema of core, topology
 * and provider, with the path (and where known the line) of each wrong key.
 */
#ifndef OPERATIONS_CONFIG_CONFIG_H
#define OPERATIONS_CONFIG_CONFIG_H

#include <json-c/json.h>
#include <stddef.h>

#include <memories/environments.h>
#include <memories/memories.h>

#include "common/base/cleanup.h"
#include "operations/config/rules.h"

struct plugin;
struct schema;

struct memories_config {
    char *file;      /* the file's name, for errors; "": the configuration comes from no file */
    char *directory; /* that of the file, absolute: relative paths in the file begin there; NULL: there is none */
    char *text;      /* as it was read, by which packing knows its file; or NULL */
    char *topology;  /* NULL while unknown */
    char *provider;
    char *name;
    bool is_bare;             /* `config` is the whole file */
    json_object *config;      /* the guide's config */
    json_object *assignments; /* changes to the recorded configuration (memories_config_recorded), as an array of
                                 "path=value"; otherwise NULL */
    json_object *typed;       /* assigned values that may be meant as text (config_settle_typed); or NULL */
    json_object
        *secrets; /* {name: value} of the secrets that the caller has given; null: a new value is to be made; or NULL */
    /* {name: {"value", "where"}} of dotenv files, until those in use are among `secrets`; or NULL. An entry may have a
     * "warning", or a "problem" with a "hint". */
    json_object *secret_entries;
    json_object *secret_files;         /* [{"text", "path"}] of these files, by which packing knows them; or NULL */
    json_object *listed_secrets;       /* the names of workload.secrets, once they are variables; or NULL */
    json_object *set_paths;            /* the paths that memories_config_set was given; or NULL */
    char *backup;                      /* a backup whose data a new deployment gets; or NULL */
    memories_backup_file *backup_file; /* that backup, if it is open already; or NULL */
    json_object *environments;         /* those of the file, until one is chosen; or NULL */
    enum defaults defaults;            /* set by defaults_choose (operations/record/defaults.h) or an export */
};

/* A copy for one call. Several threads may use one configuration at the same time, and json-c's counters of references
 * are not safe with threads. So no call may keep or pass on parts of the caller's tree. */
memories_config *config_copy(const memories_config *config, memories_error **error);
/* A complete copy. For a configuration of memories_config_recorded, this is `recorded` with the changes applied. */
memories_config *config_on_top(const memories_config *config, json_object *recorded, memories_error **error);
/* assignment.c: where the schema wants text, puts the values of memories_config_set into the tree as they were typed.
 */
int config_settle_typed(const memories_config *config, const struct schema *schema, memories_error **error);
/* assignment.c: writes a number at `path` in a configuration's tree. */
int config_set_count(json_object *tree, const char *path, int64_t count, memories_error **error);
DEFINE_CLEANUP(cleanup_config, memories_config, memories_config_free)
#define AUTO_CONFIG __attribute__((cleanup(cleanup_config), unused))

/* secrets.c: sets a secret to exactly this text. NULL: a new random one is wanted. 0 or MEMORIES_NO_MEMORY. */
int config_set_secret_text(memories_config *config, const char *name, const char *text);
/* secrets.c: adds {name: true} for each secret that a text refers to. 0 or MEMORIES_NO_MEMORY. */
int config_note_secret_names(const char *text, json_object *names);

/* The provider that replaces the one in every configuration: MEMORIES_PROVIDER in memories(1); NULL: none. */
const char *config_provider_for_all(void);
/* config_copy for a new deployment, with that provider. */
memories_config *config_copy_to_deploy(const memories_config *config, memories_error **error);

/* For a deployment that is not on record: requires a topology, and sets the provider `local` unless there is one. */
int config_settle_pair(memories_config *config, memories_error **error);

/* Larger files are refused, and so are trees with more values than this (aliases count as what they stand for). */
#define CONFIG_BYTES_MAX (1u << 20)
#define CONFIG_VALUES_MAX 100000
/* The limit for the length of all keys and texts, with aliases expanded. */
#define CONFIG_TEXT_BYTES_MAX (4 * CONFIG_BYTES_MAX)

/* parse.c: reads a text into a tree, whose root must be a mapping. Objects remember their lines, see config_line. A key
 * that is there twice is an error. */
json_object *config_parse_text(const char *text, size_t bytes, const char *name, memories_error **error);
/* parse.c: the same for the file of another program: merge keys (<<) work, tags are passed over, and each scalar but
 * null is the text that was written. */
json_object *config_parse_foreign(const char *text, size_t bytes, const char *name, memories_error **error);
/* foreign.c: if the tree of a file that has been refused is that of a Compose file, an error that says so replaces
 * *error. */
void config_explain_foreign(json_object *root, const char *file, memories_error **error);
/* parse.c: a copy that keeps the line numbers; NULL without memory. */
json_object *config_copy_tree(json_object *tree);
/* Reads any single YAML value, as in `--set path=value`. A null is NULL. The value has no line number. */
int config_parse_value(const char *text, const char *name, json_object **value, memories_error **error);
/* write.c: writes the tree as YAML. config_parse_text reads the same tree from it. New string; NULL without memory. */
char *config_write_text(json_object *tree);
/* The line of a value, or of its key if it has one. 0 if it is unknown, which is always so for null. */
unsigned config_line(json_object *value);
void config_set_line(json_object *value, size_t line);

/* combine.c: the JSON Schema of a configuration's `config` part for this pair: operations/schemas/config.json with the
 * properties of both plugins' descriptions, of which one may be NULL. New reference. */
json_object *config_schema_combine(json_object *topology_description, json_object *provider_description,
                                   memories_error **error);
/* The same compiled, once for a context (core/loader/schemas.h). topology may be NULL. Borrowed. */
const struct schema *config_schema(const struct plugin *topology, const struct plugin *provider,
                                   memories_error **error);
/* The schema of a whole file with topology, provider, name and config, for editors. */
json_object *config_schema_file(const char *topology, const char *provider, json_object *combined,
                                memories_error **error);

/* locate.c: sets the file as the error's place, if the configuration comes from one. */
void config_name_file(const memories_config *config, memories_error **error);
/* locate.c: "file.yaml:12" for a path such as "config.network.cidr". New string; NULL if the line is unknown. */
char *config_location(const memories_config *config, const char *where);
/* locate.c: puts that before each place that is a path, as in "file.yaml:12: config.network.cidr". */
void config_locate(const memories_config *config, memories_error *error);

/* check.c: finds everything that is wrong with the tree. *error: the first problem, with the others chained to it.
 * Returns 0 if there is none. */
int config_check(const memories_config *config, const struct schema *schema, memories_error **error);

/* ---- resolve.c: gives a configuration the form that plugins expect, where users may write one value in several
 * ways ---- */

/* A copy of the configuration for topologies. In config.network, the protocols of firewall rules become tcp, udp, icmp,
 * all, or a number as text. CIDRs are written as in RFC 5952 ("2001:db8::/32", not "2001:DB8:0:0::/32"). Clouds answer
 * in this form, and two texts for one value would look like a change. NULL without memory. */
json_object *config_resolve(json_object *config);

/* ---- environments.c: the environment of a configuration. It is one of its keys, so records and backups have it
 * too. ---- */

#define ENVIRONMENT_KEY "environment_name"

/* Refuses a configuration of another environment than the tree `other`, which belongs to `owner`. way_out: the advice
 * for those who mean to cross environments. */
int environment_require_same(const memories_config *config, json_object *other, const char *owner, const char *way_out,
                             memories_error **error);
/* Refuses a file with environments of which none was chosen. */
int environment_require_chosen(const memories_config *config, memories_error **error);

/* ---- key_path.c: the path of a value in a configuration, such as node_specs[0].zone ----
 *
 * A key with dots or other odd characters stands in brackets, as errors write it: environment["log.level"]. Shells
 * remove quotes, so they may be missing. environment.log\.level means the same. */

/* *steps: a new array with a string for each key and a number for each index. A leading "config" is left out. */
int key_path_parse(const char *text, json_object **steps, memories_error **error);
/* The length of the path in "path=value". */
size_t key_path_length(const char *assignment);
/* Whether one of them is the other, or leads to it. */
bool key_path_overlaps(json_object *one, json_object *other);
/* Whether the first path is the second, or leads to it. */
bool key_path_leads_to(const char *outer, const char *inner);
/* The value at a path; NULL if there is none. Borrowed. */
json_object *key_path_find(json_object *tree, const char *path);
/* The value that one step leads to; NULL if there is none. Borrowed. */
json_object *key_path_child(json_object *container, json_object *step);

#endif
