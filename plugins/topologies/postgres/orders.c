/*
 * orders.c - what the primary is asked to do by way of etcd: roles, passwords, extensions, and an upgrade
 *
 * node/postgresql/keeper.py carries it out, and answers by Patroni's tags. That takes no login and no restart, and a
 * node that was away finds today's passwords when it returns.
 */
#include <inttypes.h>
#include <string.h>

#include "postgres.h"

#define UPGRADE_KEY "/memories/upgrade"

/* ---- Passwords ---- */

const char *postgres_stand_in(const struct postgres *cluster, const char *role)
{
    return plugin_format(cluster->call, "%s.%" PRId64, role, cluster->stand_ins);
}

/* The first ones of the cluster's own roles are tokens, which the nodes have as files. All others are derived. */
static const char *password_of_role(const struct postgres *cluster, const char *role)
{
    int64_t generation = strchr(role, '.') ? cluster->stand_ins : cluster->generation;
    if (generation)
        return plugin_format(cluster->call, "secret:token/passwords-%" PRId64 "/%s", generation, role);
    if (text_equals(role, "postgres"))
        return "secret:token/superuser";
    bool is_token = text_equals(role, "replicator") || text_equals(role, "app");
    return plugin_format(cluster->call, "secret:token/%s%s", is_token ? "" : "superuser/", role);
}

const char *postgres_password(const struct postgres *cluster, const char *role, json_object *account)
{
    const char *reference = password_of_role(cluster, role);
    int64_t serial = json_get_int(account, "serial", 0);
    return reference && serial ? plugin_format(cluster->call, "%s/%" PRId64, reference, serial) : reference;
}

static int32_t add_password(const struct postgres *cluster, const char *role, json_object *account,
                            json_object *passwords)
{
    const char *reference = role ? postgres_password(cluster, role, account) : NULL;
    const char *password = reference ? plugin_host->secret(cluster->call, reference, NULL) : NULL;
    if (reference && !password)
        return MEMORIES_NOT_FOUND;
    return !password || json_set_string(passwords, role, password) ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}

static int32_t add_passwords(const struct postgres *cluster, json_object *passwords)
{
    static const char *const own[] = { "postgres", "replicator", "app" };
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < COUNT_OF(own); i++)
        code = add_password(cluster, own[i], NULL, passwords);
    if (!code && cluster->stand_ins) /* users of an earlier release have no account on record */
        code = add_password(cluster, postgres_stand_in(cluster, "app"), NULL, passwords);
    if (code || !cluster->accounts)
        return code;
    json_object_object_foreach(cluster->accounts, id, account) {
        const char *role = json_get_string(account, "name");
        (void)id;
        code = add_password(cluster, role, account, passwords);
        if (!code && cluster->stand_ins)
            code = add_password(cluster, postgres_stand_in(cluster, role), account, passwords);
        if (code)
            return code;
    }
    return MEMORIES_OK;
}

/* ---- The orders ---- */

/* Orders of release 1.1 have no serials, and nor have its passwords. */
int32_t postgres_find_serial(const struct postgres *cluster, const char *role, int64_t *serial)
{
    struct entry entry = { 0 };
    int32_t code = postgres_get(cluster, POSTGRES_ORDERS_KEY, &entry);
    AUTO_JSON json_object *orders = entry.value ? json_tokener_parse(entry.value) : NULL;
    if (json_get(json_get(orders, "passwords"), role))
        *serial = json_get_int(json_get(orders, "serials"), role, 0);
    return code;
}

static int add_serials(const struct postgres *cluster, json_object *orders)
{
    if (!cluster->accounts)
        return 0;

    json_object_object_foreach(cluster->accounts, id, account) {
        int64_t serial = json_get_int(account, "serial", 0);
        (void)id;
        if (serial && json_set_int(json_ensure_object(orders, "serials"), json_get_string(account, "name"), serial))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* What is wrong with one user's database holds up only that user, and a rotation. */
static int32_t report_problems(const struct postgres *cluster, json_object *problems)
{
    const char *user = json_get_string(cluster->request, "user");
    bool is_for_accounts = json_says(cluster->request, "reason", "accounts");
    json_object_object_foreach(problems, name, problem) {
        bool counts = user ? json_says(json_get(cluster->accounts, user), "name", name)
                           : is_for_accounts || text_equals(name, "template1");
        if (counts)
            return plugin_fail(cluster->call, MEMORIES_FAILED, NULL, NULL, "can't set up the role or database %s: %s",
                               name, json_object_get_string(problem));
        plugin_log(cluster->call, MEMORIES_LOG_WARNING, "can't set up the role or database %s: %s", name,
                   json_object_get_string(problem));
    }
    return MEMORIES_OK;
}

/* A record that was recovered knows only the first passwords, which must not come back. */
static int32_t keep_later_passwords(const struct postgres *cluster)
{
    if (!json_says(cluster->request, "reason", "accounts"))
        return MEMORIES_OK;
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL, NULL, POSTGRES_LATER_PASSWORDS, cluster->deployment);
}

int32_t postgres_give_orders(const struct postgres *cluster, const char **waiting)
{
    json_object *done = postgres_tag(cluster->primary, "orders");
    if (!done || !cluster->has_accounts || postgres_is_rolling(cluster))
        return MEMORIES_OK;
    struct entry entry;
    int32_t code = postgres_get(cluster, POSTGRES_ORDERS_KEY, &entry);
    if (code)
        return code;
    AUTO_JSON json_object *present = entry.value ? json_tokener_parse(entry.value) : NULL;
    AUTO_JSON json_object *orders = json_object_new_object();
    if (json_get_int(present, "generation", 0) > cluster->generation)
        return keep_later_passwords(cluster);
    if (json_set_int(orders, "generation", cluster->generation) || add_serials(cluster, orders) ||
        json_take_members(orders, cluster->settings, (const char *const[]){ "extensions", NULL }))
        return plugin_no_memory(cluster->call);
    if ((code = add_passwords(cluster, json_set_new_object(orders, "passwords"))))
        return code;
    bool is_given = json_equal(present, orders);
    if (is_given && json_get_int(done, "revision", 0) == entry.revision && json_get_object(done, "problems"))
        return report_problems(cluster, json_get_object(done, "problems"));
    *waiting = "the primary is setting up its roles and extensions";
    return is_given ? MEMORIES_OK : postgres_put(cluster, POSTGRES_ORDERS_KEY, plugin_json_text(cluster->call, orders));
}

/* ---- An upgrade ---- */

int32_t postgres_watch_upgrade(struct postgres *cluster)
{
    struct entry entry = { 0 };
    bool may_be =
        cluster->has_accounts && json_get(cluster->settings, "version") && plugin_etcd_has_quorum(cluster->etcd);
    int32_t code = may_be ? postgres_get(cluster, UPGRADE_KEY, &entry) : MEMORIES_OK;
    cluster->upgrade = entry.value;
    return code;
}

int32_t postgres_upgrade(const struct postgres *cluster, const char **waiting)
{
    int wanted = (int)json_get_int(cluster->settings, "version", 0);
    const char *failure = cluster->upgrade ? text_after(cluster->upgrade, "failed: ") : NULL;
    const char *order = plugin_format(cluster->call, "%d", wanted);
    if (!cluster->has_accounts || postgres_is_rolling(cluster))
        return MEMORIES_OK;
    if (!failure && postgres_major_version(cluster->primary) < wanted) {
        *waiting = plugin_format(cluster->call, "the primary is upgrading its data to PostgreSQL %d", wanted);
        return text_equals(cluster->upgrade, order) ? MEMORIES_OK : postgres_put(cluster, UPGRADE_KEY, order);
    }
    int32_t code = cluster->upgrade ? postgres_put(cluster, UPGRADE_KEY, "") : MEMORIES_OK;
    if (code || !failure || postgres_major_version(cluster->primary) >= wanted)
        return code;
    return plugin_fail(cluster->call, MEMORIES_FAILED, "config.postgres.version",
                       "fix the reported problem, and run the update again", "%s", failure);
}
