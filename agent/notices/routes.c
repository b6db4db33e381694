/* routes.c - who is told of what, see routes.h */
#include "agent/notices/routes.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

#define OWN_WEBHOOK "webhook"
#define WEBHOOK_PREFIX "webhook "
#define MAIL_PREFIX "mail "

const char *route_address(const char *route)
{
    return text_after(route, MAIL_PREFIX);
}

char *route_describe(const char *route)
{
    const char *id = text_after(route, WEBHOOK_PREFIX), *address = route_address(route);
    if (id)
        return text_format("the webhook of %s", id);
    return strdup(address ? address : strcmp(route, OWN_WEBHOOK) == 0 ? "the agent's webhook" : "the events");
}

/* ---- What the deployments ask for ---- */

void routes_clear(struct routes *routes)
{
    json_object_put(STEAL(routes->deployments));
}

/* Finds or adds it. NULL: no memory. */
static json_object *entry_of(struct routes *routes, const char *id)
{
    if (!routes->deployments)
        routes->deployments = json_object_new_object();
    return json_ensure_object(routes->deployments, id);
}

bool routes_learn(struct routes *routes, struct subject subject)
{
    const char *id = json_get_string(subject.record, "id");
    json_object *entry = id && subject.care ? entry_of(routes, id) : NULL;
    int64_t revision = json_get_int(subject.record, "revision", 0), known = json_get_int(entry, "revision", -1);
    json_object *notify = json_get_object(subject.care, "notify"), *copy = NULL;
    /* A long visit, such as one that makes a backup, may still have a former configuration. */
    if (!entry || revision < known || (revision == known && json_object_equal(notify, json_get(entry, "notify"))))
        return false;
    if (notify && json_object_deep_copy(notify, &copy, NULL))
        return false;
    return !json_set(entry, "notify", copy) && !json_set_int(entry, "revision", revision);
}

void routes_forget_deleted(struct routes *routes, json_object *existing, json_object *used)
{
    json_each_member(used, route, unused) {
        const char *id = text_after(route, WEBHOOK_PREFIX);
        if (id && !json_get(existing, id))
            json_set_bool(entry_of(routes, id), "is_deleted", true);
    }
    json_each_member(routes->deployments, id, entry) {
        if (json_get(existing, id))
            continue;
        AUTO_FREE char *own = text_format(WEBHOOK_PREFIX "%s", id);
        if (own && !json_get(used, own))
            json_object_object_del(routes->deployments, id);
    }
}

bool routes_find_url(const struct routes *routes, const char *route, const char **url)
{
    const char *id = text_after(route, WEBHOOK_PREFIX);
    json_object *entry = id ? json_get(routes->deployments, id) : NULL;
    *url = strcmp(route, OWN_WEBHOOK) == 0 ? routes->settings->webhook
                                           : json_get_string(json_get(entry, "notify"), "webhook");
    return !id || entry;
}

/* ---- Choosing ---- */

/* A webhook whose URL is not known yet may be the same. */
static bool reaches(const struct routes *routes, json_object *array, const char *route)
{
    const char *url, *other_url;
    routes_find_url(routes, route, &url);
    json_each_string(array, other)
        if (strcmp(other, route) == 0 ||
            (url && (!routes_find_url(routes, other, &other_url) || (other_url && strcmp(url, other_url) == 0))))
            return true;
    return false;
}

static void add(const struct routes *routes, json_object *array, const char *prefix, const char *rest)
{
    AUTO_FREE char *route = text_format("%s%s", prefix, rest);
    if (route && !reaches(routes, array, route))
        json_add_string(array, route);
}

static void add_addresses(const struct routes *routes, json_object *array, json_object *addresses)
{
    json_each_string(addresses, address)
        add(routes, array, MAIL_PREFIX, address);
}

static void add_deployment(const struct routes *routes, json_object *array, const char *id)
{
    json_object *notify = json_get(json_get(routes->deployments, id), "notify");
    if (json_get_string(notify, "webhook"))
        add(routes, array, WEBHOOK_PREFIX, id);
    add_addresses(routes, array, json_get_array(notify, "mail"));
}

void routes_add(const struct routes *routes, struct subject subject, json_object *array)
{
    if (routes->settings->webhook)
        add(routes, array, OWN_WEBHOOK, "");
    for (size_t i = 0; i < routes->settings->address_count; i++)
        add(routes, array, MAIL_PREFIX, routes->settings->addresses[i]);
    add_addresses(routes, array, subject.addresses);
    if (subject.record) {
        add(routes, array, ROUTE_EVENTS, "");
        add_deployment(routes, array, json_get_string(subject.record, "id"));
    } else if (routes->deployments) {
        json_each_member(routes->deployments, id, entry)
            if (!json_get_bool(entry, "is_deleted", false))
                add_deployment(routes, array, id);
    }
}
