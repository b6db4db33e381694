/*
 * schema.h - JSON Schema, with messages for people
 *
 * docs/sdk/schema.md lists the keywords of draft 2020-12 that it knows. A schema is compiled first. So an unknown
 * keyword, a wrong pattern or a wrong reference is an error of the schema, and never a check that silently does
 * nothing.
 */
#ifndef CORE_VALIDATOR_SCHEMA_H
#define CORE_VALIDATOR_SCHEMA_H

#include <json-c/json.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"

struct schema;

/* name: whose schema it is, for errors. The document must not change as long as the schema is used. */
struct schema *schema_compile(json_object *document, const char *name, memories_error **error);
void schema_free(struct schema *schema);
DEFINE_CLEANUP(cleanup_schema, struct schema, schema_free)
#define AUTO_SCHEMA __attribute__((cleanup(cleanup_schema)))
/* What it was compiled from. Borrowed. */
json_object *schema_document(const struct schema *schema);

/* Something that is wrong with a value. The strings belong to the check, and are valid until the callback returns. */
struct schema_problem {
    char *path; /* "config.node_specs[1].id" */
    json_object *value;
    char *message;       /* "expected a string, found 5" */
    char *hint;          /* what to do about it, or NULL */
    char *expected;      /* "a string", when the value has a wrong type or is none of the allowed ones; else NULL */
    bool of_choice;      /* enum or const says what is expected */
    bool is_unknown_key; /* the schema has no key of this name */
};
typedef void schema_problem_fn(const struct schema_problem *problem, void *user_data);

/* Returned by schema_check if memory ran out: nothing was reported, and nothing is known about the value. */
#define SCHEMA_UNCHECKED 0xFFFFFFFFu

/* Calls on_problem for every problem. Returns their number (after 100 it stops), or SCHEMA_UNCHECKED. root: the path of
 * `value` ("config"). */
unsigned schema_check(const struct schema *schema, json_object *value, const char *root, schema_problem_fn *on_problem,
                      void *user_data);

/* The same for documents that plugins return: *error gets the first problem. Returns 0, MEMORIES_INVALID or
 * MEMORIES_NO_MEMORY. */
int schema_require(const struct schema *schema, json_object *value, const char *root, memories_error **error);

/* Whether a value of this type may stand at a path (config.h). Conditions (`if`, `not`) are not looked at. */
bool schema_takes(const struct schema *schema, json_object *steps, json_type type);

/* The texts with the format "bundle" or "file-bundle", as [{"path", "value", "is_file"}]. Each "value" is a part of
 * `value`, and can be changed in its place. New reference; NULL without memory. */
json_object *schema_bundles(const struct schema *schema, json_object *value, const char *root);

/* What people see in place of a secret. */
#define SCHEMA_SECRET "(secret)"

/* The texts that the schema marks as secret (`writeOnly`): an array. New reference; NULL without memory. */
json_object *schema_secrets(const struct schema *schema, json_object *value);
/* A copy of a valid value without these texts. References to secrets stay. NULL without memory. */
json_object *schema_redact(const struct schema *schema, json_object *value);

#endif
