/* schema_types.c - which types a schema takes at a path, whatever the rest of the document is */
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "core/validator/schema_node.h"

struct question {
    json_object *steps;
    json_type type;
};

static bool has_type(const struct node *node, json_type type)
{
    static const unsigned bits[] = {
        [json_type_null] = TYPE_NULL,     [json_type_boolean] = TYPE_BOOLEAN, [json_type_double] = TYPE_NUMBER,
        [json_type_int] = TYPE_INTEGER,   [json_type_object] = TYPE_OBJECT,   [json_type_array] = TYPE_ARRAY,
        [json_type_string] = TYPE_STRING,
    };
    bool is_a_choice = !node->choices;
    json_each(node->choices, choice)
        is_a_choice |= json_object_is_type(choice, type);
    return is_a_choice && (!node->types || (node->types & bits[type])) &&
           (!node->has_constant || json_object_is_type(node->constant, type));
}

static const struct node *node_below(const struct node *node, json_object *step)
{
    if (json_object_is_type(step, json_type_int)) {
        size_t index = (size_t)json_object_get_int(step);
        return index < node->prefix.count ? node->prefix.items[index] : node->items;
    }
    const char *key = json_object_get_string(step);
    const struct node *below = node_property(node, key);
    for (size_t i = 0; !below && i < node->patterns.count; i++)
        if (!regexec(&node->patterns.items[i].pattern, key, 0, NULL, 0))
            below = node->patterns.items[i].node;
    return below ? below : node->additional;
}

static bool takes(const struct question *question, const struct node *node, size_t at);

static bool any_takes(const struct question *question, const struct node_list *alternatives, size_t at)
{
    for (size_t i = 0; i < alternatives->count; i++)
        if (takes(question, alternatives->items[i], at))
            return true;
    return !alternatives->count;
}

/* node: the schema of the value to which the first `at` steps lead; NULL: there is none, and anything is taken. */
static bool takes(const struct question *question, const struct node *node, size_t at)
{
    if (!node)
        return true;
    json_object *step = json_object_array_get_idx(question->steps, at);
    json_type container = json_object_is_type(step, json_type_int) ? json_type_array : json_type_object;
    if (node->never || !has_type(node, step ? container : question->type) ||
        (step && !takes(question, node_below(node, step), at + 1)))
        return false;
    for (size_t i = 0; i < node->all_of.count; i++)
        if (!takes(question, node->all_of.items[i], at))
            return false;
    return takes(question, node->reference, at) && any_takes(question, &node->any_of, at) &&
           any_takes(question, &node->one_of, at);
}

bool schema_takes(const struct schema *schema, json_object *steps, json_type type)
{
    return takes(&(struct question){ steps, type }, schema->root, 0);
}
