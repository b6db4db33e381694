/* swarm_health.c - the health check of a swarm's service, see swarm.h */
#include <math.h>

#include "operations/tools/compose/swarm.h"

/* Those of Docker, which differ from the topology's. */
#define HEALTH_INTERVAL_S 30
#define HEALTH_TIMEOUT_S 30

/* NULL if the test is none. */
static json_object *health_command(struct import *import, json_object *test)
{
    json_object *words = compose_text(test) ? NULL : compose_words(import, test);
    const char *kind = json_count(words) > 1 ? compose_text(json_object_array_get_idx(words, 0)) : NULL;
    bool has_shell = compose_text(test) || compose_is_among(kind, "CMD-SHELL");
    if (!has_shell && !compose_is_among(kind, "CMD"))
        return NULL;
    json_object *command = import_keep(import, json_object_new_array());
    int failed = has_shell ? json_add_string(command, "/bin/sh") | json_add_string(command, "-c") : 0;
    if (compose_text(test))
        failed |= json_add(command, json_ref(test));
    for (size_t i = 1; i < json_count(words); i++)
        failed |= json_add(command, json_ref(json_object_array_get_idx(words, i)));
    import_check(import, failed);
    return command;
}

static void carry_health_times(struct import *import, json_object *check, const char *key, json_object *health)
{
    static const struct {
        const char *from, *to;
        int otherwise, most;
    } times[] = { { "interval", "interval_s", HEALTH_INTERVAL_S, 3600 },
                  { "timeout", "timeout_s", HEALTH_TIMEOUT_S, 3600 },
                  { "start_period", "start_period_s", 0, 86400 } };
    for (size_t i = 0; i < ARRAY_COUNT(times); i++) {
        const char *text = import_take_text(import, check, times[i].from);
        double seconds = 0;
        if (text && (!compose_read_seconds(text, &seconds) || seconds > times[i].most)) {
            import_note_wrong(import, import_format(import, "%s.%s", key, times[i].from),
                              import_format(import, "a duration such as 1m30s, of at most %d s", times[i].most));
            seconds = 0;
        }
        int64_t whole = seconds > 0 ? (int64_t)ceil(seconds) : times[i].otherwise;
        if (whole)
            import_check(import, json_set_int(health, times[i].to, whole));
    }
}

void swarm_carry_health(struct import_service *service)
{
    struct import *import = service->import;
    if (!json_get_object(service->from, "healthcheck"))
        return;
    json_object *check = import_take(import, service->from, "healthcheck");
    const char *key = import_format(import, "%s.healthcheck", service->key);
    json_object *command = health_command(import, import_take(import, check, "test"));
    if (compose_is_true(import_take_text(import, check, "disable")) || !command) {
        import_note(import, key, "write a health check command under the key `health`",
                    "the image's own health check, if any, can't be changed or disabled");
        return;
    }
    json_object *health = json_set_new_object(service->to, "health");
    import_check(import, json_set(health, "command", json_ref(command)));
    carry_health_times(import, check, key, health);
    const char *text = import_take_text(import, check, "retries");
    int64_t retries = 0;
    if (text && !compose_read_integer(text, 100, &retries))
        import_note_wrong(import, import_format(import, "%s.retries", key), "a number of at most 100");
    if (retries)
        import_check(import, json_set_int(health, "retries", retries));
    leftovers_note(import, check, key);
}
