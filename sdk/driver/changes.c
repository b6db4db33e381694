/* changes.c - switches and deletes a machine, for its own resource or for its node, see driver.h */
#include "sdk/driver/driver.h"

#include <stdlib.h>

#define SWITCH_AGAIN_MS 60000
#define DELETION_LAGS 6 /* a deleted machine may stay in the list for so many times `consistent_after_s` */
#define DELETION_MIN_MS 10000

/* A service may lock a machine while it works on it. */
static struct memories_error_detail change(struct memories_call *call, struct driver *driver, const char *name,
                                           memories_kit_driver_function *function, json_object *request)
{
    struct memories_error_detail error = functions_change(call, driver, name, function, request).error;
    error.effect = MEMORIES_EFFECT_NONE;
    if (error.code == MEMORIES_CONFLICT) {
        error.code = MEMORIES_TRANSIENT;
        error.retry_after_ms = POLL_MS;
    }
    return error;
}

/* ---- Switching ---- */

/* The list may show the previous state for a while. Services refuse a second request in many ways, so the refusal of
 * one that repeats an accepted request means nothing, unless it concerns the credentials. */
static struct memories_error_detail switch_once(struct memories_call *call, struct driver *driver, json_object *machine,
                                                bool is_on)
{
    const char *name = json_get_string(machine, "name"), *word = is_on ? "on " : "off ";
    const char *accepted = text_after(provider_recall(call, driver->ssh, "switched", name), word);
    int64_t now_ms = plugin_host->monotonic_ms(call);
    if (accepted && now_ms - strtoll(accepted, NULL, 10) < SWITCH_AGAIN_MS)
        return (struct memories_error_detail){ 0 };

    AUTO_JSON json_object *request = json_object_new_object();
    int failed = json_set_string(request, "id", json_get_string(machine, "instance_id")) ||
                 json_set_bool(request, "on", is_on) || json_set_bool(request, "force", accepted && !is_on);
    struct memories_error_detail error =
        change(call, driver, "power", memories_kit_own_driver->power, failed ? NULL : request);
    if (accepted && error.code != MEMORIES_CANCELLED && error.code != MEMORIES_DENIED)
        error = (struct memories_error_detail){ 0 };
    if (!error.code)
        provider_remember(driver->ssh, "switched", name, plugin_format(call, "%s%lld", word, (long long)now_ms));
    return error;
}

struct memories_error_detail changes_switch(struct memories_call *call, struct driver *driver, json_object *machine,
                                            bool is_on)
{
    struct memories_error_detail error = { 0 };
    if (!memories_kit_own_driver->power) {
        functions_fail(call, &error, MEMORIES_UNSUPPORTED, "start the machine in the hosting service's console",
                       "machine %s is stopped, and its driver can't start or stop machines",
                       json_get_string(machine, "name"));
        return error;
    }

    pthread_mutex_lock(&driver->switching);
    error = switch_once(call, driver, machine, is_on);
    pthread_mutex_unlock(&driver->switching);
    return error;
}

/* ---- Deleting ---- */

static struct memories_error_detail delete_unlisted(struct memories_call *call, struct driver *driver,
                                                    json_object *machine, bool *is_gone)
{
    const char *name = json_get_string(machine, "name");
    const struct observation observed = observe_machine(call, driver, machine, false);
    struct memories_error_detail error = observed.error;
    if (error.code)
        return error;

    *is_gone = observed.presence == MACHINE_GONE;
    if (*is_gone && !json_get(machine, "instance_id"))
        plugin_log(call, MEMORIES_LOG_WARNING,
                   "machine %s may have been ordered but was never listed; look for it in the hosting service's "
                   "console",
                   name);
    if (*is_gone)
        return error;

    if (observed.presence == MACHINE_UNLISTED) {
        functions_fail(call, &error, MEMORIES_FAILED, UNLISTED_HINT, "can't delete machine %s: %s", name,
                       observed.reason);
        return error;
    }

    functions_fail(call, &error, MEMORIES_TRANSIENT, NULL, "the hosting service has not listed machine %s yet", name);
    error.retry_after_ms = POLL_MS;
    return error;
}

/* Only an id that the list has for this machine is deleted. No login is needed for that. */
struct memories_error_detail changes_delete(struct memories_call *call, struct driver *driver, json_object *machine,
                                            bool *is_gone)
{
    *is_gone = false;
    struct memories_error_detail error;
    AUTO_JSON json_object *listing = listing_get(call, driver, false, &error);
    if (!listing)
        return error;

    json_object *listed = listing_find(driver, listing, machine);
    if (!listed)
        return delete_unlisted(call, driver, machine, is_gone);

    const char *name = json_get_string(machine, "name");
    AUTO_JSON json_object *request = json_object_new_object();
    int failed = json_set_string(machine, "instance_id", json_get_string(listed, "id")) ||
                 json_take_members(request, listed, (const char *const[]){ "id", "labels", NULL });
    error = change(call, driver, "delete", memories_kit_own_driver->destroy, failed ? NULL : request);
    if (error.code == MEMORIES_NOT_FOUND)
        error = (struct memories_error_detail){ 0 };

    if (!functions_is_refusal(&error))
        provider_remember(driver->ssh, "gone", name, "");
    if (!error.code)
        provider_remember(driver->ssh, "deleted", name,
                          plugin_format(call, "%lld", (long long)plugin_host->monotonic_ms(call)));
    return error;
}

bool changes_is_deletion_late(struct memories_call *call, struct driver *driver, const char *name,
                              struct memories_error_detail *error)
{
    const char *since = provider_recall(call, driver->ssh, "deleted", name);
    int64_t age_ms = since ? plugin_host->monotonic_ms(call) - strtoll(since, NULL, 10) : 0;
    if (age_ms <= DELETION_MIN_MS || age_ms <= DELETION_LAGS * driver->lag_ms)
        return false;

    functions_fail(call, error, MEMORIES_FAILED,
                   "run the command again, or delete the machine in the hosting service's console",
                   "the hosting service accepted the deletion of machine %s but still lists it", name);
    return true;
}
