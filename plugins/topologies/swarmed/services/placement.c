/* placement.c - on which nodes a service may run, judged as Docker's scheduler does */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/services/services.h"

#define SPACES " \t\r\n"
#define NODE_LABELS "node.labels."
#define ENGINE_LABELS "engine.labels."

/* "node.role == worker". The texts are parts of it, and do not end with a NUL. */
struct constraint {
    const char *key, *value;
    size_t key_length, value_length;
    bool is_equal;
};

static const char *trim(const char *text, size_t *length)
{
    for (; *length && strchr(SPACES, *text); text++)
        *length -= 1;
    while (*length && strchr(SPACES, text[*length - 1]))
        *length -= 1;
    return text;
}

static bool parse(const char *text, struct constraint *constraint)
{
    const char *equal = strstr(text, "=="), *sign = equal ? equal : strstr(text, "!=");
    if (!sign)
        return false;
    *constraint = (struct constraint){ .key_length = (size_t)(sign - text),
                                       .value_length = strlen(sign + 2),
                                       .is_equal = equal != NULL };
    constraint->key = trim(text, &constraint->key_length);
    constraint->value = trim(sign + 2, &constraint->value_length);
    return constraint->value_length;
}

/* Docker ignores the case of letters, except in the names of labels. */
static bool is_word(const char *text, size_t length, const char *word)
{
    return strlen(word) == length && !strncasecmp(text, word, length);
}

static bool has_key(const struct constraint *constraint, const char *key)
{
    return is_word(constraint->key, constraint->key_length, key);
}

static bool names_label(const struct constraint *constraint, const char *prefix)
{
    return constraint->key_length > strlen(prefix) && !strncasecmp(constraint->key, prefix, strlen(prefix));
}

static bool is_value(const char *text)
{
    while (*text && (isalnum((unsigned char)*text) || strchr(SPACES "$()*+-./:?[\\]^_|", *text)))
        text++;
    return !*text;
}

bool placement_is_constraint(const char *text)
{
    static const char *const keys[] = { "node.id",   "node.hostname",    "node.ip",
                                        "node.role", "node.platform.os", "node.platform.arch" };
    struct constraint constraint;
    if (!parse(text, &constraint) || !is_value(constraint.value))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (has_key(&constraint, keys[i]))
            return true;
    return names_label(&constraint, NODE_LABELS) || names_label(&constraint, ENGINE_LABELS);
}

/* A label that a node lacks counts as empty. */
static const char *label_of(json_object *holder, const struct constraint *constraint, const char *prefix)
{
    size_t length = constraint->key_length - strlen(prefix);
    json_each_member(json_get_object(holder, "Labels"), name, value) {
        if (strlen(name) == length && !strncmp(name, constraint->key + strlen(prefix), length))
            return json_object_get_string(value);
    }
    return "";
}

/* What the constraint speaks of; NULL: it is not known here. */
static const char *attribute_of(const struct constraint *constraint, json_object *node, json_object *listed)
{
    json_object *description = json_get_object(listed, "Description");
    if (has_key(constraint, "node.hostname"))
        return json_get_string(node, "name");
    if (has_key(constraint, "node.role"))
        return json_get_string(node, "role");
    if (has_key(constraint, "node.id"))
        return json_get_string(listed, "ID");
    if (has_key(constraint, "node.platform.os"))
        return json_get_string(json_get_object(description, "Platform"), "OS");
    if (has_key(constraint, "node.platform.arch"))
        return json_get_string(json_get_object(description, "Platform"), "Architecture");
    if (listed && names_label(constraint, NODE_LABELS))
        return label_of(json_get_object(listed, "Spec"), constraint, NODE_LABELS);
    if (listed && names_label(constraint, ENGINE_LABELS))
        return label_of(json_get_object(description, "Engine"), constraint, ENGINE_LABELS);
    return NULL;
}

static bool differs(json_object *placement, const char *key, const char *value)
{
    const char *wanted = json_get_string(placement, key);
    return wanted && strcmp(wanted, value) != 0;
}

enum placing { PLACING_FORBIDDEN, PLACING_UNKNOWN, PLACING_ALLOWED };

static enum placing judge(json_object *service, json_object *node, json_object *listed)
{
    json_object *placement = json_get_object(service, "placement");
    json_object *constraints = json_get_array(placement, "constraints");
    if (differs(placement, "node", json_get_string(node, "name")) ||
        differs(placement, "role", json_get_string(node, "role")))
        return PLACING_FORBIDDEN;
    enum placing placing = PLACING_ALLOWED;
    for (size_t i = 0; i < json_count(constraints); i++) {
        struct constraint constraint;
        bool is_read = parse(json_string_at(constraints, i), &constraint);
        const char *attribute = is_read ? attribute_of(&constraint, node, listed) : NULL;
        if (!attribute)
            placing = PLACING_UNKNOWN;
        else if (is_word(constraint.value, constraint.value_length, attribute) != constraint.is_equal)
            return PLACING_FORBIDDEN;
    }
    return placing;
}

json_object *placement_nodes(json_object *spec, json_object *service, json_object *entries)
{
    AUTO_JSON json_object *found = json_object_new_object();
    json_each(json_get_array(spec, "nodes"), node) {
        const char *name = json_get_string(node, "name");
        enum placing placing = judge(service, node, json_get(entries, name));
        if (placing != PLACING_FORBIDDEN && json_set_bool(found, name, placing == PLACING_ALLOWED))
            return NULL;
    }
    return STEAL(found);
}

bool placement_may_allow(json_object *service, json_object *node)
{
    return judge(service, node, NULL) != PLACING_FORBIDDEN;
}

bool placement_is_loose(json_object *service, json_object *nodes)
{
    return !service_is_global(service) && json_object_object_length(nodes) > 1;
}
