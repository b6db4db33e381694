/* bootstrap.c - replaces the specifiers in the bootstraps of a spec, see bootstrap.h */
#include "operations/bootstrap/bootstrap.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/json_walk.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "operations/bootstrap/shipment.h"

struct resolver {
    json_object *choices; /* choices.nodes */
    const char *node;
    bool has_directory;  /* its shipment has one */
    struct buffer *path; /* the path from the bootstrap to the present value. Errors name it, because the text itself
                          may be a secret */
    memories_error **error;
};

static const char *address_of(const struct resolver *resolver, const char *node)
{
    return json_get_string(json_get_object(resolver->choices, node), "address");
}

/* The address by which clients outside the network reach the node. */
static const char *access_address_of(const struct resolver *resolver, const char *node)
{
    const char *address = json_get_string(json_get_object(resolver->choices, node), "access_address");
    return address ? address : address_of(resolver, node);
}

static void locate(const struct resolver *resolver)
{
    error_where(resolver->error, "bootstrap of node %s%s%s", resolver->node, resolver->path->length ? ", " : "",
                resolver->path->length ? resolver->path->data + strlen(".") : "");
}

static int unknown(const struct resolver *resolver, const char *specifier)
{
    error_set(resolver->error, MEMORIES_INVALID, "the specifier %s is not known", specifier);
    locate(resolver);
    error_hint(resolver->error, "the valid placeholders are %%c %%d %%l %%p %%n %%a %%r %%{NODE} and %%%%, which is "
                                "a percent sign");
    return MEMORIES_INVALID;
}

/* Returns `rest`, the text behind the specifier; or NULL with an error. */
static const char *append_address(const struct resolver *resolver, struct buffer *text, const char *node,
                                  const char *address, const char *rest)
{
    if (address) {
        specifiers_add_address(text, address, rest);
        return rest;
    }
    error_set(resolver->error, MEMORIES_INVALID, "there is no address for node %s", node);
    locate(resolver);
    return NULL;
}

/* Handles "%{node2}…". at: at the brace. Returns the rest of the text, or NULL. */
static const char *append_named(const struct resolver *resolver, struct buffer *text, const char *at)
{
    const char *end = strchr(at, '}');
    if (!end) {
        unknown(resolver, "%{ without }");
        return NULL;
    }
    AUTO_FREE char *node = strndup(at + 1, (size_t)(end - at - 1));
    return node ? append_address(resolver, text, node, address_of(resolver, node), end + 1) : NULL;
}

/* Handles a specifier. at: after the per cent sign. Returns the rest of the text, or NULL with an error. */
static const char *append_specifier(const struct resolver *resolver, struct buffer *text, const char *at)
{
    const char kept[] = { '%', *at, '\0' };
    switch (*at) {
    case 'c':
    case 'd':
    case 'l':
    case '%': /* these are left to the provider */
        buffer_add(text, kept);
        return at + 1;
    case 'p': /* this one to the receiver */
        if (resolver->has_directory) {
            buffer_add(text, kept);
            return at + 1;
        }
        error_set(resolver->error, MEMORIES_INVALID,
                  "%%p stands for the directory that is shipped to the node, but the configuration has no such "
                  "directory");
        locate(resolver);
        error_hint(resolver->error, "set workload.directory, or write %%%% for a percent sign");
        return NULL;
    case 'n':
        buffer_add(text, resolver->node);
        return at + 1;
    case 'a':
        return append_address(resolver, text, resolver->node, address_of(resolver, resolver->node), at + 1);
    case 'r':
        /* Only the provider will know an address that is yet to be reserved. */
        if (json_get(json_get_object(resolver->choices, resolver->node), "access_resource")) {
            buffer_add(text, kept);
            return at + 1;
        }
        return append_address(resolver, text, resolver->node, access_address_of(resolver, resolver->node), at + 1);
    case '{':
        if (!text_begins_with(at - 1, SPECIFIER_SECRET))
            return append_named(resolver, text, at);
        buffer_add(text, kept); /* the spec never has a secret's value */
        return at + 1;
    default:
        unknown(resolver, kept);
        return NULL;
    }
}

static char *resolve_string(const struct resolver *resolver, const char *string)
{
    AUTO_BUFFER struct buffer text = { 0 };
    for (const char *at = string; *at;) {
        size_t plain = strcspn(at, "%");
        buffer_add_bytes(&text, at, plain);
        at += plain;
        if (*at)
            at = append_specifier(resolver, &text, at + 1);
        if (!at)
            return NULL;
    }
    return buffer_take(&text);
}

/* Non-zero: an error is set, or memory has run out. */
static int resolve(json_object *string, void *resolver)
{
    if (!strchr(json_object_get_string(string), '%'))
        return 0;
    AUTO_FREE char *text = resolve_string(resolver, json_object_get_string(string));
    return !text || !json_object_set_string(string, text);
}

json_object *bootstrap_resolve(json_object *spec, json_object *choices, memories_error **error)
{
    AUTO_BUFFER struct buffer path = { 0 };
    AUTO_JSON json_object *copy = json_copy(spec);
    json_each(json_get_array(copy, "nodes"), node) {
        json_object *shipment = shipment_of(node);
        bool has_directory = json_get(shipment, "directory") || json_get(shipment, "program");
        struct resolver resolver = { json_get_object(choices, "nodes"), json_get_string(node, "name"), has_directory,
                                     &path, error };
        if (json_each_text(json_get(node, "bootstrap"), &path, resolve, &resolver))
            return error_null(error); /* it changes nothing if there is another error already */
    }
    return copy ? STEAL(copy) : error_null(error);
}
