/* removal.c - deletes the machines of a check by their ids, see driver.h */
#include "sdk/check/driver/driver.h"

#include <stdint.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"

#define CONSOLE_HINT "delete the machine in the service's console"

struct removal {
    struct check *check;
    void *instance;
    const char *deployment;
    size_t accepted;      /* the machines that the service has promised */
    size_t possible;      /* those, and the orders without a clear answer */
    json_object *seen;    /* a set of ids */
    json_object *deleted; /* the same */
};

/* A machine that the service has locked is tried again in the next round. */
static bool delete_machine(struct removal *removal, json_object *machine)
{
    struct check *check = removal->check;
    const char *id = driver_id(machine), *name = json_get_string_or(machine, "name", "a machine");
    if (!id)
        return check_fail(check, "list", CONSOLE_HINT, "%s can't be deleted, because it has no `id`", name);
    if (json_get(removal->deleted, id))
        return true;

    AUTO_JSON json_object *request = driver_deletion(machine);
    if (!request || json_set_bool(removal->seen, id, true))
        return check_no_memory(check);

    memories_error *error = NULL;
    int code = driver_insist(check, removal->instance, "delete", request, NULL, &error);
    if (code && code != MEMORIES_NOT_FOUND && code != MEMORIES_CONFLICT) {
        error_where(&error, "%s", name);
        return check_fail_error(check, "delete", error);
    }

    memories_error_free(error);
    return code == MEMORIES_CONFLICT || !json_set_bool(removal->deleted, id, true);
}

/* Returns the machines that were listed, as a new reference. A list that the kit rejects still has their ids. */
static json_object *delete_listed(struct removal *removal)
{
    AUTO_JSON json_object *result = NULL;
    AUTO_ERROR memories_error *error = NULL;
    driver_insist(removal->check, removal->instance, "list", NULL, &result, &error);
    if (!json_get_array(result, "machines")) {
        check_fail_error(removal->check, "list", STEAL(error));
        return NULL;
    }

    AUTO_JSON json_object *machines = driver_own_machines(removal->deployment, result);
    if (removal->check->driver_depth == DRIVER_MACHINES)
        traffic_forbid_logins(removal->check, machines);

    bool good = true;
    json_each(machines, machine)
        good &= delete_machine(removal, machine);
    return good ? STEAL(machines) : NULL;
}

/* How long an empty list proves nothing. */
static int64_t doubt_ms(const struct removal *removal)
{
    size_t seen = (size_t)json_object_object_length(removal->seen);
    if (seen < removal->accepted)
        return driver_lag_ms(removal->check) + removal->check->subject->options->timeout_ms;
    return seen < removal->possible ? driver_lag_ms(removal->check) : 0;
}

static bool judge_unseen(const struct removal *removal)
{
    if ((size_t)json_object_object_length(removal->seen) >= removal->accepted)
        return true;
    return check_fail(removal->check, "list", "look for names that begin with memories-check- in the service's console",
                      "a machine of %s was never listed, so the check can't delete it", removal->deployment);
}

static bool remove_all(struct removal *removal)
{
    if (!removal->seen || !removal->deleted)
        return check_no_memory(removal->check);

    int64_t began_ms = clock_monotonic_ms();
    for (;;) {
        int64_t waited_ms = clock_monotonic_ms() - began_ms;
        AUTO_JSON json_object *machines = delete_listed(removal);
        if (!machines)
            return false;

        if (!json_count(machines) && waited_ms >= doubt_ms(removal))
            return judge_unseen(removal);
        if (json_count(machines) && waited_ms > driver_lag_ms(removal->check) + driver_patience_ms(removal->check))
            return check_fail(removal->check, "delete",
                              "`delete` must remove a machine in any state, and `list` must then omit the machine",
                              "%s is still listed %lld s after the call of `delete`",
                              json_get_string_or(json_at(machines, 0), "name", "a machine"),
                              (long long)waited_ms / 1000);
        driver_pause(began_ms);
    }
}

bool driver_remove(struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *seen = json_object_new_object(), *deleted = json_object_new_object();
    struct removal removal = { rehearsal->check, rehearsal->instance, rehearsal->deployment, .seen = seen,
                               .deleted = deleted };

    array_each(rehearsal->objects, rehearsal->count, object) {
        const char *id = json_get_string(object->outputs, "instance_id");
        if (!text_equals(object->type, DRIVER_MACHINE_TYPE))
            continue;

        removal.accepted += object->outputs != NULL;
        removal.possible += object->tries > 0;
        if (id && json_set_bool(seen, id, true))
            return check_no_memory(rehearsal->check);
    }

    rehearsal_select(rehearsal);
    return remove_all(&removal);
}

bool driver_remove_unknown(struct check *check, void *instance, const char *deployment)
{
    AUTO_JSON json_object *seen = json_object_new_object(), *deleted = json_object_new_object();
    struct removal removal = { check, instance, deployment, .possible = SIZE_MAX, .seen = seen, .deleted = deleted };
    return remove_all(&removal);
}
