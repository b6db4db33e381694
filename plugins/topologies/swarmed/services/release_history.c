/* release_history.c - names the runs of the release command, and lists those that have succeeded in a label of the
 * swarm */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/services/release_command.h"
#include "plugins/topologies/swarmed/services/services.h"

/* Each answer of a manager to /info carries the label. `rollback` offers far fewer versions. */
#define RUNS_MAX 64
#define RUN_PART_DIGITS 16
#define WORD_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

/* ---- Which database a service uses, by the rules of node/updater/release.py ---- */

static bool contains_any(const char *text, const char *const *words)
{
    while (*words && !strcasestr(text, *words))
        words++;
    return *words;
}

static bool begins_with_any(const char *text, const char *const *words)
{
    while (*words && strncasecmp(text, *words, strlen(*words)) != 0)
        words++;
    return *words;
}

static bool is_database_name(const char *name)
{
    static const char *const beginnings[] = { "DB", "PGHOST", "PGPORT", NULL };
    static const char *const parts[] = { "DATABASE", "DATASOURCE", "CONNECTIONSTR", "CONNECTION_STR",
                                         "_DB",      "POSTGRES",   "MARIADB",       "MONGO",
                                         "SQL",      NULL };
    static const char *const others[] = { "PASS",    "PWD", "SECRET", "TOKEN", "POOL",
                                          "TIMEOUT", "LOG", "DEBUG",  "SSL",   NULL };
    return (begins_with_any(name, beginnings) || contains_any(name, parts)) && !contains_any(name, others);
}

static bool has_database_scheme(const char *value)
{
    static const char *const schemes[] = { "postgres", "mariadb", "mongodb", "jdbc", NULL };
    if (value[strspn(value, WORD_CHARACTERS "+")] != ':')
        return false;

    const char *sql = strcasestr(value, "sql");
    return begins_with_any(value, schemes) || (sql && sql < value + strspn(value, WORD_CHARACTERS));
}

static bool has_database_extension(const char *value)
{
    const char *dot = strrchr(value, '.');
    return dot && (!strcasecmp(dot, ".db") || !strcasecmp(dot, ".sqlite") || !strcasecmp(dot, ".sqlite3"));
}

/* Omits the passwords in "scheme://user:PASSWORD@host" and in "password=PASSWORD". */
static void add_without_password(struct buffer *text, const char *value)
{
    const char *authority = strstr(value, "://");
    const char *colon = authority ? authority + 3 + strcspn(authority + 3, "/:@") : "";
    if (*colon == ':' && strchr(colon, '@')) {
        buffer_add_bytes(text, value, (size_t)(colon - value));
        value = strchr(colon, '@');
    }

    const char *parameter = strcasestr(value, "password=");
    if (parameter) {
        buffer_add_bytes(text, value, (size_t)(parameter - value));
        value = parameter + strcspn(parameter, "&; ");
    }
    buffer_add(text, value);
}

/* NULL: no memory. */
static const char *describe_database(struct swarm *swarm, json_object *service)
{
    json_object *variables = json_get_object(service, "env");
    AUTO_JSON json_object *names = json_keys(variables);
    if (!names)
        return NULL;
    json_sort_strings(names);

    struct buffer text = plugin_buffer(swarm->call);
    json_each_string(names, name) {
        const char *value = json_get_string_or(variables, name, "");
        if (!is_database_name(name) && !has_database_scheme(value) && !has_database_extension(value))
            continue;
        buffer_printf(&text, "%s=", name);
        add_without_password(&text, value);
        buffer_add(&text, "\n");
    }
    return buffer_text(&text);
}

/* ---- Runs: "KEY-DATABASE" ---- */

const char *release_run_of(struct swarm *swarm)
{
    json_object *release = json_get_object(swarm->spec, "release");
    if (!release)
        return "";

    json_object *service = service_of_spec(swarm, json_get_string(release, "service"));
    const char *key = swarm_keep(swarm, encode_fingerprint(swarm, json_get_string(release, "key")));
    const char *database = swarm_keep(swarm, encode_fingerprint(swarm, describe_database(swarm, service)));
    return swarm_format(swarm, "%.*s-%.*s", RUN_PART_DIGITS, key, RUN_PART_DIGITS, database);
}

bool release_runs_share_database(const char *one, const char *two)
{
    return one && two && text_equals(strchr(one, '-'), strchr(two, '-'));
}

/* ---- The history ---- */

int32_t release_history_read(struct swarm *swarm, json_object **history)
{
    json_object *cluster = swarm_find_cluster(swarm);
    if (!cluster)
        return MEMORIES_OK;

    const char *text = label_in(json_get_object(cluster, "Spec"), LABEL_RELEASED);
    *history = json_tokener_parse(text ? text : "{\"runs\":[]}");
    if (json_get_array(*history, "runs"))
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_CONFLICT, NULL,
                       "remove the damaged label from the swarm; the release command will then run again",
                       "the swarm's label " LABEL_RELEASED " is not a list of the release command's runs");
}

/* The position of a run, or the number of runs. */
static size_t find_run(json_object *runs, const char *run)
{
    size_t at = 0;
    while (at < json_count(runs) && !text_equals(json_string_at(runs, at), run))
        at++;
    return at;
}

int release_history_add(json_object *history, const char *run)
{
    json_object *runs = json_get_array(history, "runs");
    size_t at = find_run(runs, run), count = json_count(runs);
    if (at == count && json_add_string(runs, run))
        return MEMORIES_NO_MEMORY;

    /* Restored data may lack the later runs. */
    if (json_get_bool(history, "restored", false) && at + 1 < count)
        json_object_array_del_idx(runs, at + 1, count - at - 1);
    if (json_count(runs) > RUNS_MAX)
        json_object_array_del_idx(runs, 0, 1);

    json_object_object_del(history, "restored");
    json_object_object_del(history, "reported");
    return json_set_string(history, "current", run);
}

bool release_history_is_ahead_of(json_object *history, const char *run)
{
    json_object *runs = json_get_array(history, "runs");
    return find_run(runs, run) + 1 < json_count(runs);
}

int32_t release_history_write(struct swarm *swarm, json_object *history, bool *is_written)
{
    json_object *cluster = swarm_cluster(swarm);
    json_object *labels = json_ensure_object(json_get_object(cluster, "Spec"), "Labels");
    const char *text = json_object_to_json_string_ext(history, JSON_C_TO_STRING_PLAIN);
    if (!text || json_set_string(labels, LABEL_RELEASED, text))
        return plugin_no_memory(swarm->call);

    const char *problem;
    int32_t code = swarm_update_cluster(swarm, cluster, "", &problem);
    *is_written = !code && !problem;
    if (!code)
        swarm_wait_steadily(swarm, "recording the state of the release command", problem);
    return code;
}
