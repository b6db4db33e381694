/* care.c - what a deployment's configuration asks of a program that looks after it, see care.h */
#include "core/record/care.h"

#include <stdlib.h>

#include "core/base/cleanup.h"
#include "core/base/json.h"

/* The defaults, as core/schemas/config.json tells them. */
#define HEAL_AFTER_S 120
#define BACKUPS_KEPT 24
#define PROVE_EVERY_S 86400

/* A `duration` of the schema: a number of seconds, or a number with a unit. */
static int64_t seconds_of(json_object *object, const char *key, int64_t otherwise)
{
    const char *text = json_get_string(object, key);
    if (!text)
        return json_get_int(object, key, otherwise);
    char *unit;
    int64_t count = strtoll(text, &unit, 10);
    return count * (*unit == 'd' ? 86400 : *unit == 'h' ? 3600 : *unit == 'm' ? 60 : 1);
}

static int put_healing(json_object *care, json_object *config)
{
    if (!json_get_bool(config, "healing", true))
        return 0;
    return json_set_int(json_set_new_object(care, "healing"), "after_s",
                        seconds_of(json_get(config, "healing"), "after", HEAL_AFTER_S));
}

static int put_scaling(json_object *care, json_object *spec)
{
    json_object *scaling = json_get_object(spec, "scaling");
    bool follows_load = json_get(scaling, "automatic") && json_get(scaling, "target_cpu_utilization");
    return follows_load ? json_set_bool(care, "scaling", true) : 0;
}

static int put_backup(json_object *care, json_object *wish)
{
    static const char *const copied[] = { "to", "copy", "passphrase", NULL };
    if (!wish)
        return 0;
    json_object *backup = json_set_new_object(care, "backup");
    return json_set_int(backup, "every_s", seconds_of(wish, "every", 0)) ||
           json_set_int(backup, "keep", json_get_int(wish, "keep", BACKUPS_KEPT)) ||
           (json_get_bool(wish, "prove_every", true) &&
            json_set_int(backup, "prove_every_s", seconds_of(wish, "prove_every", PROVE_EVERY_S))) ||
           json_take_members(backup, wish, copied);
}

json_object *care_of(json_object *record, json_object *provider)
{
    static const char *const copied[] = { "notify", NULL };
    json_object *config = json_get_object(record, "config");
    AUTO_JSON json_object *care = json_object_new_object();
    int failed = json_set_bool(care, "is_cheap", json_get_bool(provider, "cheap_read", false)) ||
                 put_healing(care, config) || put_scaling(care, json_get_object(record, "spec")) ||
                 put_backup(care, json_get_object(config, "backup")) || json_take_members(care, config, copied);
    return failed ? NULL : STEAL(care);
}
