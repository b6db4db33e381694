/* fleet.c - the machines of one case of a machine driver, see driver.h */
#include "sdk/check/driver/driver.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"

/* It gives a machine the longest name that the kit makes, and still fits a tag of 50 characters. */
#define NODE_NAME_FORMAT "node%zu-with-a-rather-long-name"
#define NODE_NAME_BYTES 64

/* ---- Begin and end ---- */

bool fleet_begin(struct fleet *fleet, struct check *check, const char *name, size_t count)
{
    *fleet = (struct fleet){ .rehearsal.check = check, .check = check };
    AUTO_FREE char *texts = calloc(count, NODE_NAME_BYTES);
    AUTO_FREE const char **nodes = calloc(count + 1, sizeof *nodes);
    if (!texts || !nodes)
        return check_no_memory(check);

    for (size_t i = 0; i < count; i++)
        nodes[i] = text_write(texts + i * NODE_NAME_BYTES, NODE_NAME_BYTES, NODE_NAME_FORMAT, i + 1);
    return rehearsal_begin_with(&fleet->rehearsal, check, name, NULL, nodes) && fleet_list(fleet);
}

void fleet_end(struct fleet *fleet)
{
    rehearsal_end(&fleet->rehearsal);
    json_object_put(STEAL(fleet->listed));
}

/* ---- The list ---- */

const char *fleet_name(const struct fleet *fleet, size_t number)
{
    return json_get_string(fleet->rehearsal.objects[number].outputs, "name");
}

json_object *fleet_machine(const struct fleet *fleet, size_t number)
{
    const char *name = fleet_name(fleet, number);
    return name ? json_find(fleet->listed, "name", name) : NULL;
}

bool fleet_list(struct fleet *fleet)
{
    struct check *check = fleet->check;
    AUTO_JSON json_object *result = NULL;
    memories_error *error = NULL;
    if (driver_insist(check, fleet->rehearsal.instance, "list", NULL, &result, &error)) {
        check_judge_error(check, "list", error);
        return false;
    }

    json_replace(&fleet->listed, driver_own_machines(fleet->rehearsal.deployment, result));
    if (!fleet->listed)
        return check_no_memory(check);
    if (check->driver_depth == DRIVER_MACHINES)
        traffic_forbid_logins(check, fleet->listed);

    const char *further = traffic_unread_page();
    if (further)
        return check_fail(
            check, "list",
            "`list` must fetch every page, because a machine that is missing from the list is treated as "
            "deleted",
            "the service's response announces a further page (in %s), but `list` does not fetch that page", further);
    return true;
}

/* ---- Ordering ---- */

static bool is_ordered(const struct fleet *fleet, json_object *machine)
{
    for (size_t i = 0; i < fleet->rehearsal.count; i++)
        if (json_says(machine, "name", fleet_name(fleet, i)))
            return true;
    return false;
}

static bool judge_names(struct fleet *fleet)
{
    json_each(fleet->listed, machine) {
        const char *name = json_get_string_or(machine, "name", "");
        if (!is_ordered(fleet, machine))
            return check_fail(
                fleet->check, "list",
                "`create` must pass `name` to the service, and `list` must return it unchanged; a name has "
                "up to 63 characters",
                "a machine was ordered with a name like \"%s\", and is listed as \"%s\"", fleet_name(fleet, 0), name);
        if (json_find(fleet->listed, "name", name) != machine)
            return check_fail(fleet->check, "create",
                              "`create` must send its request once, and `list` must return each machine once",
                              "the list contains %s twice", name);
    }
    return true;
}

/* Keeps the ids, by which driver_remove knows that no machine is still to appear. Returns a missing name, or NULL. */
static const char *note_listed(struct fleet *fleet)
{
    const char *missing = NULL;
    for (size_t i = 0; i < fleet->rehearsal.count; i++) {
        json_object *machine = fleet_machine(fleet, i);
        if (machine)
            json_set_string(fleet->rehearsal.objects[i].outputs, "instance_id", driver_id(machine));
        else
            missing = fleet_name(fleet, i);
    }
    return missing;
}

bool fleet_await_listing(struct fleet *fleet)
{
    struct check *check = fleet->check;
    int64_t limit_ms = driver_lag_ms(check) + check->subject->options->timeout_ms;
    for (;;) {
        int64_t age_ms = clock_monotonic_ms() - fleet->ordered_ms;
        if (!fleet_list(fleet) || !judge_names(fleet))
            return false;

        const char *missing = note_listed(fleet);
        if (!missing)
            return true;

        fleet->unlisted_ms = age_ms;
        if (age_ms > limit_ms)
            return check_fail(
                check, "list",
                "`list` must fetch every page and return machines in every state; `create` must fail if the "
                "service refuses the order",
                "%zu of %zu machines are listed %lld s after `create` has succeeded: %s is missing",
                json_count(fleet->listed), fleet->rehearsal.count, (long long)age_ms / 1000, missing);
        driver_pause(fleet->ordered_ms);
    }
}

static bool send(struct fleet *fleet, const struct batch_request *request, size_t first, size_t count)
{
    AUTO_FREE struct object **objects = calloc(count + 1, sizeof *objects);
    if (!objects)
        return check_no_memory(fleet->check);

    for (size_t i = 0; i < count; i++)
        objects[i] = &fleet->rehearsal.objects[first + i];
    return rehearsal_batch(&fleet->rehearsal, request, objects, count, NULL);
}

bool fleet_order(struct fleet *fleet)
{
    const struct batch_request create = { .slot = "create", .record = true, .power_on = true };
    if (!send(fleet, &create, 0, fleet->rehearsal.count))
        return false;

    fleet->ordered_ms = clock_monotonic_ms();
    return fleet_await_listing(fleet);
}

/* ---- Waiting ---- */

static bool fail_unsettled(struct fleet *fleet, size_t number, const char *slot, uint32_t wanted)
{
    static const char states[] =
        "`list` must translate each of the service's machine states to a `state`; if the service is "
        "slow, raise --timeout";
    struct check *check = fleet->check;
    json_object *machine = fleet_machine(fleet, number);
    const char *name = fleet_name(fleet, number), *state = json_get_string_or(machine, "state", "missing");
    bool is_running = text_equals(state, "running");
    bool has_address = text_or_null(json_get_string(machine, "address"));

    if (wanted == MEMORIES_STATE_ABSENT)
        return check_fail(check, "delete",
                          "`delete` must remove a machine in any state, and `list` must then omit the machine",
                          "%s is still listed as %s after `delete` has succeeded", name, state);
    if (slot && is_running != (wanted == MEMORIES_STATE_READY))
        return check_fail(check, "power",
                          "`power` must start or stop the machine as the field `on` requests, and `list` must then "
                          "report `running` or `stopped`",
                          "%s is listed as %s after the function `power` was asked to switch it %s", name, state,
                          is_running ? "off" : "on");
    if (wanted != MEMORIES_STATE_READY || !is_running)
        return check_fail(check, "list", states, "machine %s is still listed in the state %s", name, state);
    if (!has_address || check->driver_depth == DRIVER_MACHINES)
        return check_fail(check, "list",
                          "the function `list` must return the machine's `address` as soon as the service has assigned "
                          "one",
                          "%s is running, but has no address in the list", name);

    return check_fail(check, "create",
                      "`create` must pass `user_data` unchanged to an image with cloud-init and sshd; `list` must "
                      "return an `address` and `ssh_port` that this computer can reach",
                      "the first login to a machine fails: %s", check->progress ? check->progress : name);
}

/* The number of the first machine of the range that is in this state, or else that of the one behind the range. */
static size_t find_state(const struct fleet *fleet, size_t first, size_t count, uint32_t state, bool is_in_it)
{
    size_t number = first;
    while (number < first + count && (fleet->rehearsal.objects[number].state == state) != is_in_it)
        number++;
    return number;
}

bool fleet_settle(struct fleet *fleet, size_t first, size_t count, const char *slot, uint32_t state)
{
    const struct batch_request change = {
        .slot = slot, .known = true, .record = true, .power_on = state == MEMORIES_STATE_READY
    };
    const struct batch_request read = { .slot = "read", .known = true, .under_way = true, .record = true };
    if (slot && !send(fleet, &change, first, count))
        return false;

    /* A list of the check's own outdates the kit's, which would otherwise last for a moment. */
    int64_t began_ms = clock_monotonic_ms();
    bool is_late = false;
    while (!is_late && find_state(fleet, first, count, MEMORIES_STATE_PENDING, true) < first + count) {
        driver_pause(began_ms);
        is_late = clock_monotonic_ms() - began_ms > driver_patience_ms(fleet->check);
        if (!fleet_list(fleet) || !send(fleet, &read, first, count))
            return false;
    }

    if (!fleet_list(fleet))
        return false;

    size_t other = find_state(fleet, first, count, state, false);
    return other == first + count || fail_unsettled(fleet, other, slot, state);
}

bool fleet_start(struct fleet *fleet)
{
    return fleet_order(fleet) && fleet_settle(fleet, 0, fleet->rehearsal.count, NULL, MEMORIES_STATE_READY);
}
