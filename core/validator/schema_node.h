/* schema_node.h - a compiled JSON Schema: schema_compile.c creates it, schema_check.c uses it */
#ifndef CORE_VALIDATOR_SCHEMA_NODE_H
#define CORE_VALIDATOR_SCHEMA_NODE_H

#include <json-c/json.h>
#include <regex.h>
#include <stddef.h>

/* ---- format.c: the values of JSON Schema's `format` keyword that memories knows; docs/sdk/schema.md lists them ----
 */

/* What a text names on this machine, to be packed into a bundle. */
enum named_files { NAMES_NOTHING, NAMES_FILE, NAMES_FILE_OR_DIRECTORY };

struct format {
    const char *name;
    const char *noun;  /* "a CIDR block" */
    const char *usage; /* an example, for hints */
    bool (*fits)(const char *text);
    /* Returns a hint for this text that is better than `usage`, or NULL. The caller frees it. May be NULL. */
    char *(*advise)(const char *text);
    enum named_files names;
};

/* NULL if memories does not know the format. */
const struct format *format_find(const char *name);
/* Names of all formats in one line, for errors. */
const char *format_names(void);

/* ---- schema_node.c ---- */

/* Bits of `types`. A whole number is both an integer and a number. */
#define TYPE_STRING 1u
#define TYPE_INTEGER 2u
#define TYPE_NUMBER 4u
#define TYPE_BOOLEAN 8u
#define TYPE_OBJECT 16u
#define TYPE_ARRAY 32u
#define TYPE_NULL 64u

/* How many schemas may apply to one value through each other ($ref, allOf, …). */
#define SCHEMA_CHAIN_MAX 64

struct node;

struct node_list {
    struct node **items;
    size_t count;
};

/* A schema for a property, or for a pattern (patternProperties). */
struct named_node {
    const char *name;
    struct node *node;
    regex_t pattern;
    bool has_pattern;
};

struct named_list {
    struct named_node *items;
    size_t count;
};

/* One schema. It points into the schema document. NULL and -1 mean that the keyword is missing. */
struct node {
    json_object *source;
    bool never;      /* the schema `false` */
    bool walked;     /* used in the search for circles of references */
    unsigned height; /* the length of the longest chain of schemas below that apply to the same value */

    unsigned types;       /* 0: any */
    json_object *choices; /* enum */
    json_object *constant;
    bool has_constant;

    json_object *minimum, *maximum, *above, *below, *multiple_of;

    long min_length, max_length;
    const char *pattern_text;
    regex_t pattern;
    bool has_pattern;
    const struct format *format;

    struct named_list properties; /* sorted by name */
    struct named_list patterns;
    struct node *additional, *unevaluated, *names;
    json_object *required;
    json_object *dependent_required;
    long min_properties, max_properties;

    struct node_list prefix;
    struct node *items, *contains;
    long min_items, max_items, min_contains, max_contains;
    bool unique_items;

    struct node *reference;
    struct node_list all_of, any_of, one_of;
    struct node *not_schema, *if_schema, *then_schema, *else_schema;

    const char *title, *description;
    json_object *examples;
    bool write_only; /* the value, with everything in it, is secret */
};

struct schema {
    json_object *document;
    struct node *root;
    struct node_list nodes; /* all of them, for schema_free */
};

/* To be called when all properties are there: node_property needs them in order. */
void node_sort_properties(struct node *node);
/* The schema of a property, or NULL. */
struct node *node_property(const struct node *node, const char *name);
/* Calls back for every schema below `node` that applies to the same value, until the answer is not 0. Returns the last
 * answer. */
int node_each_in_place(const struct node *node, int visit(struct node *child, void *user_data), void *user_data);

#endif
