/* schema_node.c - functions for a compiled JSON Schema, see schema_node.h */
#include "core/validator/schema_node.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "core/validator/schema.h"

static int compare_named(const void *a, const void *b)
{
    return strcmp(((const struct named_node *)a)->name, ((const struct named_node *)b)->name);
}

void node_sort_properties(struct node *node)
{
    if (node->properties.count)
        qsort(node->properties.items, node->properties.count, sizeof *node->properties.items, compare_named);
}

struct node *node_property(const struct node *node, const char *name)
{
    struct named_node wanted = { .name = name };
    if (!node->properties.count) /* bsearch does not accept NULL for an empty array */
        return NULL;
    const struct named_node *found =
        bsearch(&wanted, node->properties.items, node->properties.count, sizeof *node->properties.items, compare_named);
    return found ? found->node : NULL;
}

static int visit_list(const struct node_list *list, int visit(struct node *child, void *user_data), void *user_data)
{
    for (size_t i = 0; i < list->count; i++) {
        int answer = visit(list->items[i], user_data);
        if (answer)
            return answer;
    }
    return 0;
}

int node_each_in_place(const struct node *node, int visit(struct node *child, void *user_data), void *user_data)
{
    struct node *const alone[] = { node->reference, node->not_schema, node->if_schema, node->then_schema,
                                   node->else_schema };
    int answer = visit_list(&node->all_of, visit, user_data);
    if (!answer)
        answer = visit_list(&node->any_of, visit, user_data);
    if (!answer)
        answer = visit_list(&node->one_of, visit, user_data);
    for (size_t i = 0; !answer && i < ARRAY_COUNT(alone); i++)
        if (alone[i])
            answer = visit(alone[i], user_data);
    return answer;
}

static void free_named(struct named_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        if (list->items[i].has_pattern)
            regfree(&list->items[i].pattern);
    free(list->items);
}

static void free_node(struct node *node)
{
    if (node->has_pattern)
        regfree(&node->pattern);
    free_named(&node->properties);
    free_named(&node->patterns);
    free(node->prefix.items);
    free(node->all_of.items);
    free(node->any_of.items);
    free(node->one_of.items);
    free(node);
}

json_object *schema_document(const struct schema *schema)
{
    return schema->document;
}

void schema_free(struct schema *schema)
{
    if (!schema)
        return;
    for (size_t i = 0; i < schema->nodes.count; i++)
        free_node(schema->nodes.items[i]);
    free(schema->nodes.items);
    json_object_put(schema->document);
    free(schema);
}
