/*
 * schema_compile.c - compiles a JSON Schema document
 *
 * The result is a graph of nodes, one for each schema in the document. References are resolved last, so schemas can be
 * recursive. A schema that would be applied to the same value without end is refused.
 */
#include <errno.h>
#include <json-c/linkhash.h>
#include <stdlib.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/variadic.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "core/validator/schema_compiler.h"

int compiler_fail(struct compiler *compiler, const char *format, ...)
{
    AUTO_FREE char *said = VARIADIC_TEXT(format);
    if (!said)
        return error_no_memory(compiler->error);
    error_set(compiler->error, MEMORIES_INTERNAL, "%s is invalid: %s", compiler->name, said);
    error_where(compiler->error, "#%s", compiler->path.data ? compiler->path.data : "");
    return MEMORIES_INTERNAL;
}

int compiler_compile_at(struct compiler *compiler, const char *key, json_object *document, struct node **node)
{
    size_t length = compiler->path.length;
    buffer_printf(&compiler->path, "/%s", key);
    int failed = compiler_compile(compiler, document, node);
    buffer_truncate(&compiler->path, length);
    return failed;
}

/* ---- Nodes ------------------------------------------------------------------------------------------------------- */

static struct node *node_new(struct compiler *compiler, json_object *document)
{
    struct schema *schema = compiler->schema;
    bool has_room = ARRAY_RESERVE(schema->nodes.items, compiler->capacity, schema->nodes.count + 1);
    struct node *node = has_room ? calloc(1, sizeof *node) : NULL;
    if (!node || lh_table_insert(compiler->by_text, document, node)) {
        free(node);
        error_no_memory(compiler->error);
        return NULL;
    }
    schema->nodes.items[schema->nodes.count++] = node;
    node->source = document;
    node->min_length = node->max_length = node->min_properties = node->max_properties = -1;
    node->min_items = node->max_items = node->min_contains = node->max_contains = -1;
    return node;
}

/* Each subdocument is compiled once: several references may lead to it, one of them from inside itself. */
int compiler_compile(struct compiler *compiler, json_object *document, struct node **result)
{
    struct lh_entry *known = document ? lh_table_lookup_entry(compiler->by_text, document) : NULL;
    if (known) {
        *result = (struct node *)lh_entry_v(known);
        return 0;
    }
    bool boolean = json_object_is_type(document, json_type_boolean);
    if (!boolean && !json_object_is_type(document, json_type_object))
        return compiler_fail(compiler, "expected a schema, not %s", json_object_to_json_string(document));
    struct node *node = node_new(compiler, document);
    if (!node)
        return MEMORIES_NO_MEMORY;
    *result = node;
    node->never = boolean && !json_object_get_boolean(document);
    if (boolean)
        return 0;
    json_each_member(document, key, value) {
        int failed = compiler_add_keyword(compiler, node, key, value);
        if (failed)
            return failed;
    }
    return 0;
}

/* ---- References -------------------------------------------------------------------------------------------------- */

/* Resolves one reference ("#/$defs/a~1b"). This may compile a new part of the document, with more references. */
static int resolve(struct compiler *compiler, struct node *node)
{
    const char *reference = json_get_string(node->source, "$ref");
    json_object *target = NULL;
    buffer_truncate(&compiler->path, 0);
    errno = 0;
    if (json_pointer_get(compiler->schema->document, reference + 1, &target) || !target)
        return errno == ENOMEM
                   ? error_no_memory(compiler->error)
                   : compiler_fail(compiler, "\"%s\" refers to a definition that does not exist", reference);
    buffer_add(&compiler->path, reference + 1);
    return compiler_compile(compiler, target, &node->reference);
}

static int resolve_references(struct compiler *compiler)
{
    int failed = 0;
    while (!failed && compiler->waiting_count)
        failed = resolve(compiler, compiler->waiting[--compiler->waiting_count]);
    return failed;
}

struct climb {
    struct compiler *compiler;
    unsigned depth;
    unsigned height;
};

/* Refuses schemas that refer to each other in a circle for one value. Such a circle shows as a chain that is too long.
 */
static int measure(struct node *node, void *user_data)
{
    struct climb *climb = user_data;
    if (!node->walked) {
        if (climb->depth == SCHEMA_CHAIN_MAX)
            return compiler_fail(climb->compiler,
                                 "the schema's references ($ref) are circular, or are nested more than %d levels deep",
                                 SCHEMA_CHAIN_MAX);
        struct climb below = { climb->compiler, climb->depth + 1, 0 };
        int failed = node_each_in_place(node, measure, &below);
        if (failed)
            return failed;
        node->walked = true;
        node->height = below.height + 1;
    }
    if (climb->depth + node->height > SCHEMA_CHAIN_MAX)
        return compiler_fail(climb->compiler, "the schema's references ($ref) are nested more than %d levels deep",
                             SCHEMA_CHAIN_MAX);
    if (node->height > climb->height)
        climb->height = node->height;
    return 0;
}

static int check_chains(struct compiler *compiler)
{
    buffer_truncate(&compiler->path, 0);
    for (size_t i = 0; i < compiler->schema->nodes.count; i++) {
        struct climb climb = { compiler, 0, 0 };
        int failed = measure(compiler->schema->nodes.items[i], &climb);
        if (failed)
            return failed;
    }
    return 0;
}

/* ---- Entry ------------------------------------------------------------------------------------------------------- */

struct schema *schema_compile(json_object *document, const char *name, memories_error **error)
{
    AUTO_SCHEMA struct schema *schema = calloc(1, sizeof *schema);
    struct compiler compiler = { .schema = schema, .name = name, .error = error };
    compiler.by_text = schema ? lh_kptr_table_new(256, NULL) : NULL;
    if (!compiler.by_text)
        return error_null(error);
    schema->document = json_ref(document);
    int failed = FIRST_FAILURE(compiler_compile(&compiler, document, &schema->root), resolve_references(&compiler),
                               check_chains(&compiler));
    lh_table_free(compiler.by_text);
    free(compiler.waiting);
    buffer_clear(&compiler.path);
    return failed ? NULL : STEAL(schema);
}
