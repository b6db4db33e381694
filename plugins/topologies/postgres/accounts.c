/*
 * accounts.c - chooses the role and database of a deployment that uses the cluster
 *
 * An account is {"name"}: of a role and its database. If `uses` names no database, the account also has "is_own", or
 * "is_common" for the shared database app. Existing data decide between these two, and only then the user's defaults.
 * Its "serial" gives the role a password that no previous user has had.
 */
#include <memories/kit/quote.h>
#include <string.h>
#include <sys/param.h>

#include "postgres.h"

/* PostgreSQL's names have 63 bytes, and a stand-in's has a suffix. */
#define NAME_BYTES_MAX 56
#define RULE "own_database"

enum database { DATABASE_UNKNOWN, DATABASE_OWN, DATABASE_COMMON, DATABASE_NAMED };

static bool is_reserved(const char *name)
{
    static const char *const names[] = { "postgres", "replicator", "template0",     "template1",
                                         "public",   "none",       "memories_users" };
    for (size_t i = 0; i < COUNT_OF(names); i++)
        if (text_equals(name, names[i]))
            return true;
    return text_begins_with(name, "pg_") || strlen(name) > NAME_BYTES_MAX || strchr(name, '.');
}

const char *postgres_find_user(const struct postgres *cluster, const char *database, const char *but)
{
    if (!cluster->accounts)
        return NULL;
    json_object_object_foreach(cluster->accounts, id, account) {
        if (json_says(account, "name", database) && !text_equals(id, but))
            return id;
    }
    return NULL;
}

/* ---- Where a user's data are ---- */

/* The user's own record of it goes first: the cluster may be a copy of the one that it has used so far. */
static json_object *present_account(const struct postgres *cluster, json_object *user)
{
    json_object *account = json_get(user, "account");
    return account ? account : json_get(cluster->accounts, json_get_string(user, "id"));
}

static const char *own_name(const struct postgres *cluster, json_object *user)
{
    json_object *account = present_account(cluster, user);
    if (json_get_bool(account, "is_own", false))
        return json_get_string(account, "name");

    const char *name = json_get_string(user, json_get(user, "name") ? "name" : "id");
    if (name && (text_equals(name, COMMON_DATABASE) || is_reserved(name)))
        return plugin_format(cluster->call, "db_%s", name);
    return name;
}

static enum database find_by_rule(json_object *user)
{
    return postgres_has_rule(user, RULE) ? DATABASE_OWN : DATABASE_COMMON;
}

/* A user of release 1.0 has no account, and is remembered with an empty one. */
static enum database find_by_records(const struct postgres *cluster, json_object *user)
{
    json_object *account = present_account(cluster, user);
    bool is_user =
        json_has_string(json_get(user, "variables"), "PGDATABASE") || json_get_bool(user, "is_admitted", false);
    if (!account && is_user)
        return DATABASE_COMMON;

    if (!account)
        account = json_get(user, "previous_account");
    if (!account)
        return DATABASE_UNKNOWN;
    if (json_get_bool(account, "is_common", false) || !json_get(account, "name"))
        return DATABASE_COMMON;
    return json_get_bool(account, "is_own", false) ? DATABASE_OWN : find_by_rule(user);
}

/* Without a primary or a login, *found stays as it is. */
static int32_t find_by_login(const struct postgres *cluster, json_object *user, enum database *found)
{
    const char *name = own_name(cluster, user);
    if (!cluster->primary || !name)
        return MEMORIES_OK;

    struct buffer step = plugin_buffer(cluster->call);
    buffer_add(&step, "find_data ");
    quote_shell(&step, name);
    const struct memories_command_result *result;
    int32_t code = postgresql_run(POSTGRES_ON(cluster, cluster->primary), buffer_text(&step), 0, &result);
    if (code)
        return code;

    if (text_equals(result->output, "own\n"))
        *found = DATABASE_OWN;
    else if (text_equals(result->output, "common\n"))
        *found = DATABASE_COMMON;
    return MEMORIES_OK;
}

/* Tables in app prove nothing about a deleted user of a 1.1 cluster: its own database may have been dropped. */
static int32_t find_without_records(const struct postgres *cluster, json_object *user, enum database *found)
{
    bool is_recovered = json_get_bool(user, "is_recovered", false);
    bool had_namesake = json_get_bool(user, "had_namesake", false);
    bool is_alone = json_get_bool(user, "is_alone", false);
    if (!cluster->has_accounts) {
        *found = is_recovered || had_namesake || is_alone ? DATABASE_COMMON : find_by_rule(user);
        return MEMORIES_OK;
    }

    enum database seen = DATABASE_UNKNOWN;
    int32_t code = is_recovered || had_namesake ? find_by_login(cluster, user, &seen) : MEMORIES_OK;
    bool may_be_successor = had_namesake || (is_alone && !json_get(user, "name"));
    if (seen == DATABASE_OWN || (seen == DATABASE_COMMON && is_recovered))
        *found = seen;
    else if (may_be_successor && !postgres_has_rule(json_get(cluster->request, "spec"), RULE))
        *found = DATABASE_COMMON;
    else
        *found = find_by_rule(user);
    return code;
}

/* ---- The account ---- */

static int32_t check_name(const struct postgres *cluster, json_object *user, enum database database, const char *name)
{
    struct memories_call *call = cluster->call;
    if (!name || is_reserved(name))
        return plugin_fail(
            call, MEMORIES_INVALID, NULL, "choose another database name: uses: [{name: …, database: NAME}]",
            "the application's database name is reserved, or is longer than %d characters", NAME_BYTES_MAX);

    bool is_new = database == DATABASE_OWN && !json_says(present_account(cluster, user), "name", name);
    const char *other = is_new ? postgres_find_user(cluster, name, json_get_string(user, "id")) : NULL;
    if (other)
        return plugin_fail(call, MEMORIES_CONFLICT, NULL,
                           "to share that database, name it explicitly; otherwise choose another database name: "
                           "uses: [{name: …, database: NAME}]",
                           "%s already uses the database %s", other, name);

    if (cluster->has_accounts || text_equals(name, COMMON_DATABASE))
        return MEMORIES_OK;
    const char *hint = plugin_format(call,
                                     "run `memories update %s` first, or share the common database with uses: [{name: "
                                     "…, database: " COMMON_DATABASE "}], which defaults: \"1.0\" implies",
                                     cluster->deployment);
    return plugin_fail(call, MEMORIES_CONFLICT, NULL, hint,
                       "%s was set up by an earlier release of memories, with one database shared by all applications",
                       cluster->deployment);
}

/* Whether the cluster has, or has had, a user of another database. */
static bool knows_other_databases(const struct postgres *cluster, const char *name)
{
    int previous = cluster->serials ? json_object_object_length(cluster->serials) : 0;
    if (previous > (json_get(cluster->serials, name) ? 1 : 0))
        return true;
    return cluster->accounts && json_object_object_length(cluster->accounts) &&
           !postgres_find_user(cluster, name, NULL);
}

/* Only the primary knows which databases were dropped. New reference; NULL if it can't be asked. */
static json_object *list_databases(const struct postgres *cluster)
{
    const struct memories_command command = postgresql_command(POSTGRES_ON(cluster, cluster->primary), "databases", 0);
    const struct memories_command_result *result;
    if (!cluster->primary || plugin_run(cluster->call, &command, 1, &result) || result->exit_code)
        return NULL;
    return json_tokener_parse(result->output);
}

/* An application that was deployed under a new name may be meant to go on with the data of another one. */
static const char *describe_new_database(const struct postgres *cluster, const char *name)
{
    AUTO_JSON json_object *answer = knows_other_databases(cluster, name) ? list_databases(cluster) : NULL;
    json_object *databases = json_get_array(answer, "databases");
    const char *others = "";
    for (size_t i = 0; i < json_count(databases); i++) {
        const char *other = json_get_string(json_at(databases, i), "name");
        if (text_equals(other, name))
            return NULL;
        if (others && (!text_equals(other, COMMON_DATABASE) || postgres_find_user(cluster, other, NULL)))
            others = plugin_format(cluster->call, "%s%s%s", others, *others ? ", " : "", other);
    }
    if (!others || !*others)
        return NULL;

    return plugin_format(cluster->call,
                         "the application's database is %s, which is new and empty; the cluster also has: %s. To use "
                         "one of these, write uses: [{name: …, database: NAME}]",
                         name, others);
}

/* NULL if there is nothing to note. */
static const char *write_note(const struct postgres *cluster, json_object *user, enum database database,
                              const char *name)
{
    if (database == DATABASE_COMMON && postgres_has_rule(user, RULE))
        return "the application shares the database " COMMON_DATABASE
               ", as with defaults: \"1.0\"; to make that explicit, write "
               "uses: [{name: …, database: " COMMON_DATABASE "}]";
    if (database == DATABASE_COMMON || json_says(present_account(cluster, user), "name", name))
        return NULL;

    const char *note = describe_new_database(cluster, name);
    if (database != DATABASE_OWN)
        return note;

    if (!note)
        note = plugin_format(
            cluster->call,
            "the application's database is %s, not " COMMON_DATABASE ", which `memories env` connects to", name);
    if (!note)
        return NULL;
    return plugin_format(cluster->call,
                         "%s (with defaults: \"1.0\" an application with a new name uses " COMMON_DATABASE ")", note);
}

/* Users of one role share its password, and the operators share that of app. A recovered cluster has forgotten the
 * serials, but the user has not. If both were recovered, only the nodes know it. Replaces *note if they can't tell. */
static int32_t choose_serial(const struct postgres *cluster, json_object *user, const char *name, int64_t *serial,
                             const char **note)
{
    const char *holder = postgres_find_user(cluster, name, NULL);
    json_object *account = holder ? json_get(cluster->accounts, holder) : json_get(user, "account");
    int64_t next = json_get_int(cluster->serials, name, 0);

    *serial = 0;
    if (text_equals(name, COMMON_DATABASE))
        return MEMORIES_OK;
    if (holder || (!next && json_says(account, "name", name))) {
        *serial = json_get_int(account, "serial", 0);
        return MEMORIES_OK;
    }

    *serial = MAX(next, json_get_int(user, "first_serial", 0));
    if (next || !json_get_bool(user, "is_recovered", false))
        return MEMORIES_OK;
    if (plugin_etcd_has_quorum(cluster->etcd))
        return postgres_find_serial(cluster, name, serial);

    *note = plugin_format(cluster->call,
                          "the etcd of %s has no quorum, so the application gets a new password for the database %s; "
                          "update the application as soon as the cluster runs",
                          cluster->deployment, name);
    return *note ? MEMORIES_OK : plugin_no_memory(cluster->call);
}

int32_t postgres_choose_account(const struct postgres *cluster, json_object *user, json_object *status)
{
    const char *name = json_get_string(user, "database");
    enum database database = name ? DATABASE_NAMED : find_by_records(cluster, user);
    int32_t code = database == DATABASE_UNKNOWN ? find_without_records(cluster, user, &database) : MEMORIES_OK;
    if (code)
        return code;

    if (!name)
        name = database == DATABASE_OWN ? own_name(cluster, user) : COMMON_DATABASE;
    if ((code = check_name(cluster, user, database, name)))
        return code;

    int64_t serial;
    const char *note = write_note(cluster, user, database, name);
    if ((code = choose_serial(cluster, user, name, &serial, &note)))
        return code;

    json_object *account = json_set_new_object(status, "account");
    int failed = json_set_string(account, "name", name);
    if (serial)
        failed |= json_set_int(account, "serial", serial);
    if (database != DATABASE_NAMED)
        failed |= json_set_bool(account, database == DATABASE_OWN ? "is_own" : "is_common", true);
    if (note)
        failed |= json_set_string(status, "note", note);
    return failed ? plugin_no_memory(cluster->call) : MEMORIES_OK;
}
