/*
 * users.c - decides under which account each service of a spec runs
 *
 * A topology gives a service a `user` if the configuration names one. Otherwise it gives a `default_user`, which is for
 * new and changed services only. Services that a version without accounts has deployed go on running as root: only a
 * restart could change this, and they may need these rights. A provider with "named_accounts" takes no `default_user`.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/notes.h"

static json_object *index_nodes(json_object *spec)
{
    return json_index(json_get_array(spec, "nodes"), "name");
}

static json_object *services_of(json_object *node)
{
    return json_get_array(json_get_object(node, "bootstrap"), "services");
}

/* The service of the same name on the node of the same name; or NULL. others: from index_nodes. */
static json_object *counterpart(json_object *others, json_object *node, json_object *service)
{
    json_object *services = services_of(json_get(others, json_get_string(node, "name")));
    return json_find(services, "name", json_get_string(service, "name"));
}

/* told: {service: [node, …]}, so that there is one note for each service, however many nodes it runs on. */
static int note_service(json_object *told, json_object *service, json_object *node)
{
    return json_add_string(json_ensure_array(told, json_get_string(service, "name")), json_get_string(node, "name"));
}

/* For a service without a user. earlier: the service with this name on the same node, as it was deployed, or NULL. */
static int choose(json_object *service, const char *user, const char *fallback, json_object *earlier, bool *stays)
{
    bool was_root = earlier && !json_get(earlier, "user") && json_equal(earlier, service);
    *stays = was_root && !user && fallback;
    if (was_root && (!user || !strcmp(user, "root")))
        return 0;
    const char *chosen = user ? user : fallback;
    return chosen ? json_set_string(service, "user", chosen) : 0;
}

static int settle_service(json_object *service, json_object *earlier, json_object *choices, bool *stays, bool *ignored)
{
    bool has_accounts = json_get_bool(choices, "accounts", false);
    AUTO_JSON json_object *user = json_ref(json_get(service, "user"));
    AUTO_JSON json_object *fallback = json_ref(json_get(service, "default_user"));
    const char *name = user ? json_object_get_string(user) : NULL;
    json_object_object_del(service, "user");
    json_object_object_del(service, "default_user");
    *stays = false;
    *ignored = false;
    if (has_accounts)
        return choose(service, name, fallback ? json_object_get_string(fallback) : NULL, earlier, stays);
    if (!name || !strcmp(name, "root"))
        return 0;
    if (json_get_bool(choices, "named_accounts", false))
        return json_set_string(service, "user", name);
    *ignored = !fallback; /* with both, it is the topology that asks for the account, not the user */
    return 0;
}

/* Adds notes such as "goes on running as root on node1 and 2 more nodes, …". */
static int add_notes(json_object *notes, json_object *told, const char *before, const char *after)
{
    json_each_member(told, service, names) {
        size_t count = json_count(names);
        AUTO_FREE char *more =
            count > 1 ? text_format(" and %zu more node%s", count - 1, count > 2 ? "s" : "") : strdup("");
        AUTO_FREE char *where = text_format("service %s", service);
        const char *first = json_string_at(names, 0);
        AUTO_FREE char *text = more ? text_format("%s on %s%s%s", before, first, more, after) : NULL;
        if (!where || notes_add(notes, where, text))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

bool bootstrap_has_users(json_object *spec)
{
    json_each(json_get_array(spec, "nodes"), node) {
        json_each(services_of(node), service) {
            const char *user = json_get_string(service, "user");
            if (user && strcmp(user, "root"))
                return true;
        }
    }
    return false;
}

int bootstrap_copy_users(json_object *spec, json_object *from)
{
    AUTO_JSON json_object *before = index_nodes(from);
    int failed = before ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(json_get_array(spec, "nodes"), node, !failed) {
        json_each_while(services_of(node), service, !failed) {
            json_object *user = json_get(counterpart(before, node, service), "user");
            json_object_object_del(service, "user");
            json_object_object_del(service, "default_user");
            failed = json_set_optional_ref(service, "user", user);
        }
    }
    return failed;
}

int bootstrap_keep_root(json_object *spec, json_object *earlier)
{
    AUTO_JSON json_object *before = index_nodes(earlier);
    json_each_while(json_get_array(spec, "nodes"), node, before) {
        json_each(services_of(node), service) {
            json_object *former = counterpart(before, node, service);
            if (former && !json_get(former, "user"))
                json_object_object_del(service, "user");
        }
    }
    return before ? 0 : MEMORIES_NO_MEMORY;
}

int bootstrap_settle_users(json_object *spec, json_object *choices, json_object *earlier, json_object *notes)
{
    bool stays, ignored;
    AUTO_JSON json_object *before = index_nodes(earlier);
    AUTO_JSON json_object *staying = json_object_new_object();
    AUTO_JSON json_object *ignoring = json_object_new_object();
    int failed = before && staying && ignoring ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(json_get_array(spec, "nodes"), node, !failed) {
        json_each_while(services_of(node), service, !failed) {
            failed = settle_service(service, counterpart(before, node, service), choices, &stays, &ignored);
            if (!failed && stays)
                failed = note_service(staying, service, node);
            if (!failed && ignored)
                failed = note_service(ignoring, service, node);
        }
    }
    return FIRST_FAILURE(
        failed,
        add_notes(notes, staying, "keeps running as root",
                  ", because an earlier version of memories deployed it that way; to give the service a "
                  "dedicated account, set `user: own` in its configuration (this restarts the service)"),
        add_notes(notes, ignoring, "the service's key `user` is stored but has no effect",
                  ": on this provider, all services run under one account"));
}
