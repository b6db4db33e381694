/* resources.c - what a cloud's `lower` builds, see resources.h */
#include "plugins/common/cloud/lower/resources.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"

#define HASH_LENGTH 8

json_object *resources_add(struct resources *resources, const char *key, const char *type)
{
    json_object *resource = json_add_new_object(resources->list);
    resources_set_text(resources, resource, "key", key);
    resources_set_text(resources, resource, "type", type);
    json_object *inputs = json_set_new_object(resource, "inputs");
    resources->failed |= json_set(inputs, "home", json_ref(resources->home));
    resources->failed |= !json_set_new_array(resource, "depends_on");
    return inputs;
}

json_object *resources_find(const struct resources *resources, const char *prefix, const char *name)
{
    json_each(resources->list, element)
        if (text_equals(text_after(json_get_string(element, "key"), prefix), name))
            return json_get_object(element, "inputs");
    return NULL;
}

static json_object *last_of(const struct resources *resources)
{
    return json_at(resources->list, json_count(resources->list) - 1);
}

void resources_name_node(struct resources *resources, const char *node)
{
    resources_set_text(resources, last_of(resources), "node", node);
}

void resources_depend(struct resources *resources, const char *key)
{
    resources->failed |= json_add_string(json_get_array(last_of(resources), "depends_on"), key);
}

void resources_set_text(struct resources *resources, json_object *inputs, const char *name, const char *value)
{
    resources->failed |= value ? json_set_string(inputs, name, value) : MEMORIES_NO_MEMORY;
}

json_object *resource_reference(const char *key, const char *output)
{
    AUTO_JSON json_object *reference = json_object_new_object();
    json_object *pair = json_set_new_array(reference, "$output");
    return json_add_string(pair, key) | json_add_string(pair, output) ? NULL : STEAL(reference);
}

void resources_set_reference(struct resources *resources, json_object *inputs, const char *name, const char *key,
                             const char *output)
{
    resources->failed |= json_set_new(inputs, name, resource_reference(key, output));
}

/* ---- Names ---- */

static bool is_letter(char character)
{
    return character >= 'a' && character <= 'z';
}

static bool is_plain(char character)
{
    return is_letter(character) || (character >= '0' && character <= '9') || character == '-';
}

static bool is_name(const char *text, size_t length, size_t most)
{
    bool plain = length && length <= most && is_letter(text[0]) && text[length - 1] != '-';
    for (size_t i = 0; plain && i < length; i++)
        plain = is_plain(text[i]);
    return plain;
}

const char *resource_name(struct memories_call *call, const char *text, size_t most)
{
    char hash[SHA256_HEX];
    size_t length = text ? strlen(text) : 0, at = 0, room = most - HASH_LENGTH - 1;
    if (!text || is_name(text, length, most))
        return text;
    char *name = plugin_allocate(call, most + 1);
    if (!name || !digest_sha256_hex(text, length, hash))
        return NULL;
    if (!is_letter(text[0] | ' '))
        name[at++] = 'n';
    for (size_t i = 0; i < length && at < room; i++) {
        char character = text[i] >= 'A' && text[i] <= 'Z' ? (char)(text[i] - 'A' + 'a') : text[i];
        name[at++] = is_plain(character) ? character : '-';
    }
    name[at++] = '-';
    memcpy(name + at, hash, HASH_LENGTH);
    name[at + HASH_LENGTH] = '\0';
    return name;
}
