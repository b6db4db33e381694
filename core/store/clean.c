/* clean.c - removes secrets from what earlier versions have written, see database.h */
#include "core/store/database.h"

#include <string.h>

#include "common/base/json_walk.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/base/secret.h"

#define HIDDEN "(secret)"

/* Whether a member of a workload or service is never a secret. */
static bool is_harmless_member(const char *name)
{
    static const char *const members[] = { "name", "image", "restart", "role", "mode", "protocol" };
    return text_is_among(name, members, ARRAY_COUNT(members));
}

static void hide_texts(json_object *value)
{
    if (json_object_is_type(value, json_type_string))
        json_object_set_string(value, HIDDEN);
    json_each(value, element)
        hide_texts(element);
    json_each_member(value, name, member) {
        if (!json_object_is_type(member, json_type_string) || !is_harmless_member(name))
            hide_texts(member);
    }
}

static void clean_config(const struct store *store, json_object *config)
{
    json_each_member(config, name, value) {
        if (!text_is_listed(name, store->harmless_keys))
            hide_texts(value);
    }
}

/* When a command failed on a node, earlier versions wrote the whole command line as the cause. */
#define FAILED_COMMAND "a command of the node's bootstrap failed"

static void clean_causes(json_object *value)
{
    if (strstr(json_get_string_or(value, "message", ""), FAILED_COMMAND))
        json_object_object_del(value, "cause");
    json_each(value, element)
        clean_causes(element);
    json_each_member(value, name, member)
        clean_causes(member);
}

/* clean_detail(event, detail) in SQL */
static void clean_detail(sqlite3_context *context, int count, sqlite3_value **values)
{
    const char *event = (const char *)sqlite3_value_text(values[0]),
               *text = (const char *)sqlite3_value_text(values[1]);
    AUTO_JSON json_object *detail = text ? json_parse(text, "an entry of the audit trail", NULL) : NULL;
    if (!detail || !event)
        return;
    if (!strcmp(event, "deploy") || !strcmp(event, "update"))
        clean_config(sqlite3_user_data(context), detail);
    else
        clean_causes(detail);
    AUTO_FREE char *cleaned = json_text(detail);
    if (cleaned)
        sqlite3_result_text(context, cleaned, -1, SQLITE_TRANSIENT);
    else
        sqlite3_result_error_nomem(context);
}

/* clean_error(text) in SQL, for the journal */
static void clean_error(sqlite3_context *context, int count, sqlite3_value **values)
{
    const char *text = (const char *)sqlite3_value_text(values[0]);
    if (text && strstr(text, FAILED_COMMAND))
        sqlite3_result_text(context, FAILED_COMMAND, -1, SQLITE_STATIC);
    else
        sqlite3_result_value(context, values[0]);
}

static int add_plain_secret(json_object *value, void *secrets)
{
    const char *text = json_object_get_string(value), *name = secret_name(text);
    return name && json_set_string(secrets, name, text);
}

/* plain_secrets(config) in SQL: {"x": "secret:x"} */
static void plain_secrets(sqlite3_context *context, int count, sqlite3_value **values)
{
    const char *text = (const char *)sqlite3_value_text(values[0]);
    AUTO_JSON json_object *config = text ? json_parse(text, "a stored configuration", NULL) : NULL;
    AUTO_JSON json_object *secrets = json_object_new_object();
    AUTO_FREE char *found =
        secrets && !json_each_text(config, NULL, add_plain_secret, secrets) ? json_text(secrets) : NULL;
    if (found)
        sqlite3_result_text(context, found, -1, SQLITE_TRANSIENT);
    else
        sqlite3_result_error_nomem(context);
}

int clean_prepare(struct store *store, memories_error **error)
{
    static const struct {
        const char *name;
        int arguments;
        void (*call)(sqlite3_context *context, int count, sqlite3_value **values);
    } functions[] = { { "clean_detail", 2, clean_detail },
                      { "clean_error", 1, clean_error },
                      { "plain_secrets", 1, plain_secrets } };
    for (size_t i = 0; i < ARRAY_COUNT(functions); i++)
        if (sqlite3_create_function_v2(store->database, functions[i].name, functions[i].arguments, SQLITE_UTF8, store,
                                       functions[i].call, NULL, NULL, NULL) != SQLITE_OK)
            return database_error(store, "upgrade the store", error);
    return 0;
}
