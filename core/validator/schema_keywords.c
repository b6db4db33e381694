/*
 * schema_keywords.c - the keywords of JSON Schema, and how each is compiled
 *
 * A keyword that is unknown or has a wrong value is an error: a check that silently does nothing is worse than none.
 */
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/suggest.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema_compiler.h"

/* place: the field of the node that belongs to the keyword. */
typedef int compile_fn(struct compiler *compiler, struct node *node, json_object *value, void *place);

static const struct {
    const char *name;
    unsigned bit;
} types[] = {
    { "string", TYPE_STRING }, { "integer", TYPE_INTEGER }, { "number", TYPE_NUMBER | TYPE_INTEGER },
    { "array", TYPE_ARRAY },   { "boolean", TYPE_BOOLEAN }, { "object", TYPE_OBJECT },
    { "null", TYPE_NULL },
};

static int add_type(struct compiler *compiler, struct node *node, json_object *name)
{
    for (size_t i = 0; i < ARRAY_COUNT(types); i++) {
        if (json_object_is_type(name, json_type_string) && !strcmp(json_object_get_string(name), types[i].name)) {
            node->types |= types[i].bit;
            return 0;
        }
    }
    return compiler_fail(compiler, "%s is not a type", json_object_to_json_string(name));
}

static int compile_type(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_object_is_type(value, json_type_array))
        return add_type(compiler, node, value);
    if (!json_count(value))
        return compiler_fail(compiler, "`type` is an empty list");
    json_each(value, element) {
        int failed = add_type(compiler, node, element);
        if (failed)
            return failed;
    }
    return 0;
}

static int compile_choices(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_count(value))
        return compiler_fail(compiler, "`enum` needs a list of values");
    node->choices = value;
    return 0;
}

static int compile_constant(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    node->constant = value;
    node->has_constant = true;
    return 0;
}

static int compile_count(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    bool whole = json_object_is_type(value, json_type_int) ||
                 (json_object_is_type(value, json_type_double) &&
                  (double)json_object_get_int64(value) == json_object_get_double(value));
    if (!whole || json_object_get_int64(value) < 0)
        return compiler_fail(compiler, "expected a count, not %s", json_object_to_json_string(value));
    *(long *)place = (long)json_object_get_int64(value);
    return 0;
}

static int compile_number(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_object_is_type(value, json_type_int) && !json_object_is_type(value, json_type_double))
        return compiler_fail(compiler, "expected a number, not %s", json_object_to_json_string(value));
    *(json_object **)place = value;
    return 0;
}

static int compile_multiple(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    int failed = compile_number(compiler, node, value, place);
    if (!failed && json_object_get_double(value) <= 0)
        return compiler_fail(compiler, "`multipleOf` must be greater than 0");
    return failed;
}

static int compile_flag(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_object_is_type(value, json_type_boolean))
        return compiler_fail(compiler, "expected true or false, not %s", json_object_to_json_string(value));
    *(bool *)place = json_object_get_boolean(value);
    return 0;
}

static int compile_text(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_object_is_type(value, json_type_string))
        return compiler_fail(compiler, "expected a string, not %s", json_object_to_json_string(value));
    *(const char **)place = json_object_get_string(value);
    return 0;
}

static int compile_regex(struct compiler *compiler, const char *text, regex_t *pattern, bool *has_pattern)
{
    char reason[128];
    int failed = regcomp(pattern, text, REG_EXTENDED | REG_NOSUB);
    if (!failed) {
        *has_pattern = true;
        return 0;
    }
    if (failed == REG_ESPACE)
        return error_no_memory(compiler->error);
    regerror(failed, pattern, reason, sizeof reason);
    return compiler_fail(compiler, "\"%s\" is not a POSIX extended regular expression: %s", text, reason);
}

static int compile_pattern(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    int failed = compile_text(compiler, node, value, place);
    return failed ? failed : compile_regex(compiler, node->pattern_text, &node->pattern, &node->has_pattern);
}

static int compile_format(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    const char *name = NULL;
    int failed = compile_text(compiler, node, value, &name);
    if (failed)
        return failed;
    node->format = format_find(name);
    return node->format ? 0 : compiler_fail(compiler, "unknown format \"%s\" (known: %s)", name, format_names());
}

static int compile_names(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    bool fits = json_object_is_type(value, json_type_array);
    json_each_while(value, element, fits)
        fits = json_object_is_type(element, json_type_string);
    if (!fits)
        return compiler_fail(compiler, "expected a list of names, not %s", json_object_to_json_string(value));
    *(json_object **)place = value;
    return 0;
}

static int compile_dependent(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_object_is_type(value, json_type_object))
        return compiler_fail(compiler, "expected a mapping of names to lists");
    json_each_member(value, key, names) {
        json_object *unused;
        (void)key;
        int failed = compile_names(compiler, node, names, &unused);
        if (failed)
            return failed;
    }
    *(json_object **)place = value;
    return 0;
}

static int compile_schema(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    return compiler_compile(compiler, value, place);
}

static int compile_list(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    struct node_list *list = place;
    size_t count = json_count(value);
    if (!count)
        return compiler_fail(compiler, "expected a list of schemas");
    list->items = calloc(count, sizeof *list->items);
    if (!list->items)
        return error_no_memory(compiler->error);
    for (size_t i = 0; i < count; i++) {
        int failed = compiler_compile_at(compiler, SHORT_TEXT(24, "%zu", i), json_object_array_get_idx(value, i),
                                         &list->items[i]);
        if (failed)
            return failed;
        list->count++;
    }
    return 0;
}

static int compile_named(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    struct named_list *list = place;
    if (!json_object_is_type(value, json_type_object))
        return compiler_fail(compiler, "expected a mapping of names to schemas");
    list->items = calloc((size_t)json_object_object_length(value) + 1, sizeof *list->items);
    if (!list->items)
        return error_no_memory(compiler->error);
    json_each_member(value, key, schema) {
        struct named_node *item = &list->items[list->count++];
        item->name = key;
        int failed = compiler_compile_at(compiler, key, schema, &item->node);
        if (failed)
            return failed;
    }
    return 0;
}

static int compile_properties(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    int failed = compile_named(compiler, node, value, place);
    if (!failed)
        node_sort_properties(node);
    return failed;
}

static int compile_patterns(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    int failed = compile_named(compiler, node, value, place);
    array_each_while(node->patterns.items, node->patterns.count, item, !failed)
        failed = compile_regex(compiler, item->name, &item->pattern, &item->has_pattern);
    return failed;
}

/* $defs are compiled to find their errors. They are used only through $ref. */
static int compile_definitions(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_object_is_type(value, json_type_object))
        return compiler_fail(compiler, "expected a mapping of names to schemas");
    json_each_member(value, key, schema) {
        struct node *unused;
        int failed = compiler_compile_at(compiler, key, schema, &unused);
        if (failed)
            return failed;
    }
    return 0;
}

static int compile_reference(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    const char *target = NULL;
    int failed = compile_text(compiler, node, value, &target);
    if (!failed && target[0] != '#')
        return compiler_fail(compiler,
                             "\"%s\" refers to another document; only references within the same document "
                             "(#/…) are supported",
                             target);
    if (!failed && !ARRAY_RESERVE(compiler->waiting, compiler->waiting_capacity, compiler->waiting_count + 1))
        return error_no_memory(compiler->error);
    if (!failed)
        compiler->waiting[compiler->waiting_count++] = node;
    return failed;
}

static int compile_identity(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    return node->source == compiler->schema->document
               ? 0
               : compiler_fail(compiler, "`$id` is only allowed at the top level");
}

static int compile_annotation(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    return 0;
}

static int compile_examples(struct compiler *compiler, struct node *node, json_object *value, void *place)
{
    if (!json_object_is_type(value, json_type_array))
        return compiler_fail(compiler, "`examples` must be a list");
    node->examples = value;
    return 0;
}

#define AT(field) offsetof(struct node, field)

static const struct {
    const char *name;
    compile_fn *compile;
    size_t place;
} keywords[] = {
    { "type", compile_type, 0 },
    { "enum", compile_choices, 0 },
    { "const", compile_constant, 0 },
    { "minimum", compile_number, AT(minimum) },
    { "maximum", compile_number, AT(maximum) },
    { "exclusiveMinimum", compile_number, AT(above) },
    { "exclusiveMaximum", compile_number, AT(below) },
    { "multipleOf", compile_multiple, AT(multiple_of) },
    { "minLength", compile_count, AT(min_length) },
    { "maxLength", compile_count, AT(max_length) },
    { "pattern", compile_pattern, AT(pattern_text) },
    { "format", compile_format, 0 },
    { "properties", compile_properties, AT(properties) },
    { "patternProperties", compile_patterns, AT(patterns) },
    { "additionalProperties", compile_schema, AT(additional) },
    { "unevaluatedProperties", compile_schema, AT(unevaluated) },
    { "propertyNames", compile_schema, AT(names) },
    { "required", compile_names, AT(required) },
    { "dependentRequired", compile_dependent, AT(dependent_required) },
    { "minProperties", compile_count, AT(min_properties) },
    { "maxProperties", compile_count, AT(max_properties) },
    { "items", compile_schema, AT(items) },
    { "prefixItems", compile_list, AT(prefix) },
    { "contains", compile_schema, AT(contains) },
    { "minContains", compile_count, AT(min_contains) },
    { "maxContains", compile_count, AT(max_contains) },
    { "minItems", compile_count, AT(min_items) },
    { "maxItems", compile_count, AT(max_items) },
    { "uniqueItems", compile_flag, AT(unique_items) },
    { "$ref", compile_reference, 0 },
    { "$defs", compile_definitions, 0 },
    { "allOf", compile_list, AT(all_of) },
    { "anyOf", compile_list, AT(any_of) },
    { "oneOf", compile_list, AT(one_of) },
    { "not", compile_schema, AT(not_schema) },
    { "if", compile_schema, AT(if_schema) },
    { "then", compile_schema, AT(then_schema) },
    { "else", compile_schema, AT(else_schema) },
    { "title", compile_text, AT(title) },
    { "description", compile_text, AT(description) },
    { "examples", compile_examples, 0 },
    { "default", compile_annotation, 0 },
    { "deprecated", compile_annotation, 0 },
    { "writeOnly", compile_flag, AT(write_only) },
    { "$comment", compile_annotation, 0 },
    { "$schema", compile_annotation, 0 },
    { "$id", compile_identity, 0 },
};

static int fail_keyword(struct compiler *compiler, const char *name)
{
    const char *names[ARRAY_COUNT(keywords)];
    for (size_t i = 0; i < ARRAY_COUNT(keywords); i++)
        names[i] = keywords[i].name;
    compiler_fail(compiler, "unknown keyword `%s`", name);
    const char *meant = suggest_name(name, names, ARRAY_COUNT(names));
    if (meant)
        error_hint(compiler->error, "did you mean `%s`?", meant);
    else
        error_hint(compiler->error, "docs/sdk/schema.md lists the keywords");
    return MEMORIES_INTERNAL;
}

int compiler_add_keyword(struct compiler *compiler, struct node *node, const char *name, json_object *value)
{
    for (size_t i = 0; i < ARRAY_COUNT(keywords); i++) {
        if (strcmp(keywords[i].name, name))
            continue;
        size_t length = compiler->path.length;
        buffer_printf(&compiler->path, "/%s", name);
        int failed = keywords[i].compile(compiler, node, value, (char *)node + keywords[i].place);
        buffer_truncate(&compiler->path, length);
        return failed;
    }
    return fail_keyword(compiler, name);
}
