/* schema_compiler.h - the state of the compiler of JSON Schemas, shared by schema_compile.c and schema_keywords.c */
#ifndef CORE_VALIDATOR_SCHEMA_COMPILER_H
#define CORE_VALIDATOR_SCHEMA_COMPILER_H

#include <json-c/json.h>
#include <json-c/linkhash.h>
#include <stddef.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/validator/schema_node.h"

struct compiler {
    struct schema *schema;
    const char *name;         /* whose schema it is, for errors */
    struct buffer path;       /* the present place in the document, as a JSON pointer */
    struct lh_table *by_text; /* {json_object of a schema: its node} */
    size_t capacity;          /* of schema->nodes */
    struct node **waiting;    /* nodes whose $ref is not resolved yet */
    size_t waiting_count, waiting_capacity;
    memories_error **error;
};

/* Sets the error for a schema that is wrong at the present place. Returns MEMORIES_INTERNAL. */
int compiler_fail(struct compiler *compiler, const char *format, ...) PRINTF_LIKE(2, 3);

/* Compiles a schema, if that is not done yet. */
int compiler_compile(struct compiler *compiler, json_object *document, struct node **result);
/* The same for a schema below the present place. */
int compiler_compile_at(struct compiler *compiler, const char *key, json_object *document, struct node **node);

/* schema_keywords.c: adds one keyword of the schema to its node. */
int compiler_add_keyword(struct compiler *compiler, struct node *node, const char *name, json_object *value);

#endif
