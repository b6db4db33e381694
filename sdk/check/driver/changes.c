/* changes.c - cases for a machine driver's functions power and delete */
#include "sdk/check/driver/driver.h"

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"

/* ---- driver-power ---- */

static bool judge_kept(struct fleet *fleet, size_t number, json_object *before)
{
    static const char *const addresses[] = { "address", "private_address" };
    struct check *check = fleet->check;
    json_object *had = json_find(before, "name", fleet_name(fleet, number)), *has = fleet_machine(fleet, number);
    if (!text_equals(driver_id(had), driver_id(has)))
        return check_fail(check, "power", "the function `power` must keep the machine and its disk",
                          "%s has a different id after it was stopped and started", fleet_name(fleet, number));
    if (!json_get_bool(check->plugin->description, "static_ips", false))
        return true;

    array_each(addresses, ARRAY_COUNT(addresses), member) {
        const char *previous = text_or_null(json_get_string(had, *member));
        if (previous && !json_says(has, *member, previous))
            return check_fail(
                check, "power",
                "declare `keeps_addresses` only if the function `power` keeps the addresses: a cluster "
                "breaks when the addresses of its nodes change",
                "the driver declares `keeps_addresses`, but a machine's `%s` changed from %s to %s after a "
                "stop and a start",
                *member, previous, json_get_string_or(has, *member, "missing"));
    }
    return true;
}

/* Two machines start in the opposite order, since a service may hand out the lowest free address. */
void case_driver_power(struct check *check)
{
    json_object *type = json_get(json_get(check->plugin->description, "resource_types"), DRIVER_MACHINE_TYPE);
    if (!json_get_bool(type, "power", false)) {
        check_not_applicable(check, "the driver has no function `power`");
        return;
    }

    AUTO_FLEET struct fleet fleet;
    if (!fleet_begin(&fleet, check, "power", 2) || !fleet_start(&fleet))
        return;

    AUTO_JSON json_object *before = json_ref(fleet.listed);
    bool is_switched = fleet_settle(&fleet, 0, 2, "power", MEMORIES_STATE_STOPPED) &&
                       fleet_settle(&fleet, 1, 1, "power", MEMORIES_STATE_READY) &&
                       fleet_settle(&fleet, 0, 1, "power", MEMORIES_STATE_READY);
    if (is_switched && judge_kept(&fleet, 0, before))
        judge_kept(&fleet, 1, before);
}

/* ---- driver-delete ---- */

static bool delete_twice(struct fleet *fleet, size_t number)
{
    AUTO_JSON json_object *request = driver_deletion(fleet_machine(fleet, number));
    if (!request)
        return check_no_memory(fleet->check);
    if (!fleet_settle(fleet, number, 1, "destroy", MEMORIES_STATE_ABSENT))
        return false;

    AUTO_ERROR memories_error *error = NULL;
    int code = driver_insist(fleet->check, fleet->rehearsal.instance, "delete", request, NULL, &error);
    if (!code || code == MEMORIES_NOT_FOUND)
        return true;
    return check_fail(fleet->check, "delete",
                      "if the machine no longer exists, the function `delete` must succeed or fail with `not-found`",
                      "a second delete of a machine fails with `%s`: %s", memories_code_name(code),
                      memories_error_message(error));
}

static bool spares(struct fleet *fleet, size_t number)
{
    if (fleet_list(fleet) && !fleet_machine(fleet, number))
        check_fail(fleet->check, "delete", "the function `delete` must remove only the machine with the given `id`",
                   "after one machine was deleted twice, a second machine is also gone");
    return !fleet->check->failed && !fleet->check->skipped;
}

/* The first machine goes as soon as it is listed, and the second one when it is switched off. Every other case deletes
 * machines that run. */
void case_driver_delete(struct check *check)
{
    AUTO_FLEET struct fleet fleet;
    bool good = fleet_begin(&fleet, check, "delete", 2) && fleet_order(&fleet) && delete_twice(&fleet, 0) &&
                spares(&fleet, 1) && fleet_settle(&fleet, 1, 1, NULL, MEMORIES_STATE_READY);
    if (good && fleet.rehearsal.objects[1].power)
        good = fleet_settle(&fleet, 1, 1, "power", MEMORIES_STATE_STOPPED);
    if (good)
        fleet_settle(&fleet, 1, 1, "destroy", MEMORIES_STATE_ABSENT);
}
