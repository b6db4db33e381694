/* errors.c - cases for what a machine driver's functions make of a service that fails */
#include "sdk/check/driver/driver.h"

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/watch/probe.h"

#define NO_HTTP "the driver sends no HTTP requests through the host"

/* Returns the code. The check answers each request, so none reaches the service. */
static int call_in_outage(struct fleet *fleet, enum probe_http way, const char *function, json_object *request)
{
    AUTO_ERROR memories_error *error = NULL;
    probe.http = way;
    int code = driver_call(fleet->check, fleet->rehearsal.instance, function, request, NULL, &error);
    probe.http = PROBE_HTTP_REAL;
    return code;
}

static bool begin_with_http(struct fleet *fleet, struct check *check, const char *name)
{
    if (!fleet_begin(fleet, check, name, 1))
        return false;

    if (!traffic_count())
        check_not_applicable(check, NO_HTTP);
    return traffic_count() > 0;
}

/* ---- driver-outage ---- */

/* To the kit, a list without the deployment's machines is no different from an empty one. */
void case_driver_outage(struct check *check)
{
    static const enum probe_http ways[] = { PROBE_HTTP_ERROR,       PROBE_HTTP_UNAUTHORIZED, PROBE_HTTP_DENIED,
                                            PROBE_HTTP_UNAVAILABLE, PROBE_HTTP_RUBBISH,      PROBE_HTTP_EMPTY,
                                            PROBE_HTTP_UNREACHABLE, PROBE_HTTP_TIMEOUT };
    AUTO_FLEET struct fleet fleet;
    if (!begin_with_http(&fleet, check, "outage"))
        return;

    array_each(ways, ARRAY_COUNT(ways), way) {
        int code = call_in_outage(&fleet, *way, "list", NULL);
        if (!code)
            check_fail(check, "list",
                       "`list` must fail unless it has read every machine, because a machine that is missing from "
                       "the list is treated as deleted",
                       "list succeeds while %s", probe_http_text(*way));
        else if (*way == PROBE_HTTP_UNAUTHORIZED && traffic_count() && code != MEMORIES_DENIED)
            check_advise(check, "list", "fail with `denied`, so that the user checks the credentials",
                         "`list` fails with `%s` while %s", memories_code_name(code), probe_http_text(*way));
    }
}

/* ---- driver-throttle ---- */

static void expect_throttled(struct fleet *fleet, const char *function, json_object *request)
{
    int code = call_in_outage(fleet, PROBE_HTTP_THROTTLED, function, request);
    if (!traffic_count() || code == MEMORIES_THROTTLED)
        return;

    const char *hint =
        SHORT_TEXT(128, "%s must fail with `throttled`, so that the call is retried after a pause", function);
    if (code)
        check_fail(fleet->check, function, hint, "after status 429, %s fails with `%s`", function,
                   memories_code_name(code));
    else
        check_fail(fleet->check, function, hint, "after status 429, %s succeeds", function);
}

/* A create that went around the host would make a machine, which has this deployment's label. */
void case_driver_throttle(struct check *check)
{
    AUTO_FLEET struct fleet fleet;
    if (!begin_with_http(&fleet, check, "throttle") || !fleet_start(&fleet))
        return;

    AUTO_JSON json_object *request = json_build(JSON_TEXT("id", driver_id(fleet_machine(&fleet, 0))));
    AUTO_JSON json_object *deletion = driver_deletion(fleet_machine(&fleet, 0));
    if (!request || !deletion) {
        check_no_memory(check);
        return;
    }

    expect_throttled(&fleet, "list", NULL);
    expect_throttled(&fleet, "create", NULL);
    if (fleet.rehearsal.objects[0].power)
        expect_throttled(&fleet, "power", request);
    expect_throttled(&fleet, "delete", deletion);
}
