/* creation.c - cases for what a machine driver's list tells of new machines */
#include "sdk/check/driver/driver.h"

#include <string.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

#define LABELS_HINT "`create` must store all five labels with the machine, and `list` must return them unchanged"
#define TOKEN_DIGITS 16
#define PROOF_DIGITS 32

/* As many machines as other cases pay for, and more than a usual page has. */
enum { PAID_MACHINES = 3, FREE_MACHINES = 120 };

/* ---- driver-create ---- */

static bool judge_label(struct check *check, json_object *labels, const char *key, const char *expected)
{
    const char *value = json_get_string(labels, key);
    if (!value)
        return check_fail(check, "list", LABELS_HINT, "the machine is listed without its label %s", key);
    if (!text_equals(value, expected))
        return check_fail(check, "list", LABELS_HINT,
                          "the label %s was set to \"%s\", but the function `list` returns it as \"%s\"", key, expected,
                          value);
    return true;
}

/* Only the kit knows this label's random value. */
static bool judge_proof(struct check *check, json_object *labels)
{
    const char *proof = json_get_string(labels, "memories-proof");
    if (!proof)
        return judge_label(check, labels, "memories-proof", "");
    if (strlen(proof) != PROOF_DIGITS || proof[strspn(proof, "0123456789abcdef")])
        return check_fail(check, "list", LABELS_HINT,
                          "the label memories-proof was set to %d hexadecimal digits, but the function `list` "
                          "returns it as \"%s\"",
                          PROOF_DIGITS, proof);
    return true;
}

static bool judge_labels(struct fleet *fleet, size_t number)
{
    struct check *check = fleet->check;
    const struct object *object = &fleet->rehearsal.objects[number];
    json_object *labels = json_get(fleet_machine(fleet, number), "labels");
    const char *token = SHORT_TEXT(TOKEN_DIGITS + 1, "%.*s", TOKEN_DIGITS, object->token);

    return judge_label(check, labels, "memories-id", fleet->rehearsal.deployment) &&
           judge_label(check, labels, "memories-node", json_get_string(object->lowered, "node")) &&
           judge_label(check, labels, "memories-token", token) &&
           judge_label(check, labels, "memories-origin", json_get_string(object->lowered, "origin")) &&
           judge_proof(check, labels);
}

static void judge_discovery(struct fleet *fleet)
{
    size_t count = 0;
    AUTO_JSON json_object *found = rehearsal_discover(&fleet->rehearsal, NULL, &count);
    if (found && count != fleet->rehearsal.count)
        check_fail(fleet->check, "list", "the function `list` must return the same machines each time",
                   "without stored state, only the driver's `list` is used to find machines, and it finds %zu "
                   "of %zu existing machines",
                   count, fleet->rehearsal.count);
}

/* A service may show the labels of a machine only when it runs. */
void case_driver_create(struct check *check)
{
    AUTO_FLEET struct fleet fleet;
    if (fleet_begin(&fleet, check, "create", 1) && fleet_start(&fleet) && judge_labels(&fleet, 0))
        judge_discovery(&fleet);
}

/* ---- driver-pages ---- */

static bool is_free(struct check *check)
{
    if (!watch_is_self_contained())
        return false;

    AUTO_FLEET struct fleet fleet;
    return fleet_begin(&fleet, check, "free", 1) && watch_is_self_contained() && fleet_order(&fleet) &&
           watch_is_self_contained();
}

static void fail_last_page(struct fleet *fleet)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *result = NULL;
    probe_reset_counts();
    if (!fleet_list(fleet) || probe_counts().rounds < 2)
        return;

    probe.good_rounds = probe_counts().rounds - 1;
    probe.http = PROBE_HTTP_ERROR;
    probe.is_live = true; /* the good rounds reach the service */
    probe_reset_counts();
    int code = driver_call(fleet->check, fleet->rehearsal.instance, "list", NULL, &result, &error);
    probe.is_live = false;
    probe.http = PROBE_HTTP_REAL;
    probe.good_rounds = 0;

    AUTO_JSON json_object *machines = driver_own_machines(fleet->rehearsal.deployment, result);
    if (!code && json_count(machines) < fleet->rehearsal.count)
        check_fail(fleet->check, "list",
                   "`list` must fail if any page fails, because a machine that is missing from the list is "
                   "treated as deleted",
                   "when its last request gets HTTP status 500, `list` succeeds with %zu of %zu machines",
                   json_count(machines), fleet->rehearsal.count);
}

void case_driver_pages(struct check *check)
{
    size_t count = is_free(check) ? FREE_MACHINES : PAID_MACHINES;
    if (check->failed || check->skipped)
        return;

    AUTO_FLEET struct fleet fleet;
    if (!fleet_begin(&fleet, check, "pages", count) || !fleet_order(&fleet))
        return;

    if (count == PAID_MACHINES && traffic_count() < 2)
        check_not_applicable(
            check, traffic_count()
                       ? "paging can't be tested: 3 machines fit on one page, and more may cost money; try a mock "
                         "service with smaller pages"
                       : "paging can't be tested: the driver sends no HTTP requests, and lists all 3 test machines");
    else if (traffic_count())
        fail_last_page(&fleet);
}

/* ---- driver-lag ---- */

/* Only a list that began too late counts, so a busy machine changes no verdict. */
void case_driver_lag(struct check *check)
{
    AUTO_FLEET struct fleet fleet;
    if (!fleet_begin(&fleet, check, "lag", 1) || !fleet_order(&fleet) || fleet.unlisted_ms <= driver_lag_ms(check))
        return;

    check_fail(check, "list",
               "`list` must return machines in every state; if the hosting service is slow to list new "
               "machines, raise `consistent_after_s`, so that a machine is not ordered twice",
               "`list` still omits a new machine %.1f s after `create`, although `consistent_after_s` is "
               "%lld",
               (double)fleet.unlisted_ms / 1000, (long long)driver_lag_ms(check) / 1000);
}

/* ---- driver-address ---- */

void case_driver_address(struct check *check)
{
    AUTO_FLEET struct fleet fleet;
    if (!fleet_begin(&fleet, check, "address", 2) || !fleet_start(&fleet))
        return;

    json_object *one = fleet.rehearsal.objects[0].outputs, *other = fleet.rehearsal.objects[1].outputs;
    if (model_same_machine(one, other))
        check_fail(check, "list",
                   "the function `list` must return the `id` by which the hosting service identifies a machine",
                   "two machines have the id %s", json_get_string(one, "instance_id"));
    else if (json_equal(json_get(one, "address"), json_get(other, "address")) &&
             json_equal(json_get(one, "ssh_port"), json_get(other, "ssh_port")))
        check_fail(check, "list",
                   "for each machine, `list` must return an `address` or an `ssh_port` that reaches no other "
                   "machine",
                   "two machines have the address %s", json_get_string(one, "address"));
}

/* ---- driver-lost ---- */

static const struct batch_request create = { .slot = "create", .record = true, .power_on = true };

/* False if the case is over. A driver may also find out by itself that the machine exists. */
static bool order_unanswered(struct fleet *fleet)
{
    struct check *check = fleet->check;
    struct object *machine = fleet->rehearsal.objects;
    struct operation_answer answer = { 0 };

    traffic_lose_answer(fleet->rehearsal.deployment);
    bool is_called = rehearsal_batch(&fleet->rehearsal, &create, &machine, 1, &answer);
    traffic_lose_answer(NULL);
    fleet->ordered_ms = clock_monotonic_ms();

    AUTO_ERROR memories_error *error = STEAL(answer.error);
    operation_answer_clear(&answer);
    if (!is_called)
        return false;

    if (!traffic_has_lost() && error)
        check_judge_error(check, "create", STEAL(error));
    else if (!traffic_has_lost())
        check_not_applicable(check,
                             "the driver's function `create` sends no HTTP request that contains the machine's labels");
    else if (error && error->effect != MEMORIES_EFFECT_UNKNOWN)
        check_fail(check, "create",
                   "the function `create` must fail with `transient` or `timeout` if its request gets no "
                   "response",
                   "when the response is lost, `create` fails with `%s`, which wrongly claims that nothing was "
                   "created",
                   memories_code_name(memories_error_code(error)));
    return traffic_has_lost() && !check->failed;
}

/* As another process would after a kill: it knows only the token. */
static bool find_again(struct fleet *fleet)
{
    struct object *machine = fleet->rehearsal.objects;
    if (!rehearsal_reopen(&fleet->rehearsal))
        return false;

    for (bool is_late = false; !is_late && !json_count(fleet->listed); driver_pause(fleet->ordered_ms)) {
        is_late = clock_monotonic_ms() - fleet->ordered_ms > driver_lag_ms(fleet->check);
        if (!fleet_list(fleet))
            return false;
    }

    if (json_count(fleet->listed))
        return rehearsal_batch(&fleet->rehearsal, &create, &machine, 1, NULL);
    check_not_applicable(fleet->check,
                         "the check dropped the response to a `create` request, but that request had not created a "
                         "machine");
    return false;
}

void case_driver_lost(struct check *check)
{
    AUTO_FLEET struct fleet fleet;
    if (!fleet_begin(&fleet, check, "lost", 1) || !order_unanswered(&fleet) || !find_again(&fleet) ||
        !fleet_settle(&fleet, 0, 1, NULL, MEMORIES_STATE_READY))
        return;

    if (json_count(fleet.listed) != 1)
        check_fail(check, "create",
                   "`create` must not repeat its request after a lost response: the plugin kit retries, after "
                   "checking whether the machine exists",
                   "after the response to one `create` request was lost, the hosting service has %zu machines "
                   "instead of one",
                   json_count(fleet.listed));
    else
        judge_labels(&fleet, 0);
}
