/* packages.c - the case for a bootstrap's packages: a provider installs them, or refuses a node that lacks one */
#include <sys/param.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/cases/nodes.h"

/* In no distribution, and never installed. */
#define MISSING_PACKAGE "memories-check-missing"

/* Makes the node's service depend on a package with a command of the same name. */
static int add_package(json_object *spec, const char *name)
{
    json_object *bootstrap = json_get(specimen_node(spec), "bootstrap");
    json_object *variables = json_get(json_at(json_get(bootstrap, "services"), 0), "environment");
    json_object *package = json_add_new_object(json_set_new_array(bootstrap, "packages"));

    return json_set_string(package, "name", name) || json_add_string(json_set_new_array(package, "commands"), name) ||
           json_set_string(variables, "CHECK_COMMAND", name);
}

/* Whether the provider takes the package into its inputs. False also if it refuses the package, as it may. */
static bool is_lowered(struct specimen *specimen)
{
    struct check *check = specimen->check;
    AUTO_JSON json_object *with = json_copy(specimen->rehearsal.planned);
    if (add_package(with, MISSING_PACKAGE))
        return check_no_memory(check);

    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *resources = specimen_lower(specimen, with, &error);
    if (!resources) {
        check_refusal(check, "prepare", error);
        return false;
    }

    json_object_object_del(json_get(specimen_node(with), "bootstrap"), "packages");
    AUTO_JSON json_object *without = specimen_lower(specimen, with, &error);
    if (!without) {
        check_judge_error(check, "lower", STEAL(error));
        return false;
    }

    if (!json_equal(resources, without))
        return true;
    if (nodes_carry(resources, "mark_of_services"))
        return check_fail(check, "lower",
                          "install the bootstrap's `packages` on the node, or refuse a node on which the `commands` of "
                          "those packages are missing",
                          "the provider ignores the bootstrap's `packages`: listing a package changes no resource, and "
                          "a node that lacks the package is not refused");

    check_not_applicable(check, "the provider does not put the nodes' `bootstrap` into the inputs of its resources");
    return false;
}

/* Calls a slot for the node. False if the provider refuses, or if the node's boot has failed. */
static bool goes_on(struct specimen *specimen, const struct batch_request *request)
{
    struct object *node = model_node(&specimen->rehearsal, 0);
    struct operation_answer answer = { 0 };
    bool is_answered = rehearsal_batch(&specimen->rehearsal, request, &node, 1, &answer);
    bool is_alive = answer.state == MEMORIES_STATE_READY || answer.state == MEMORIES_STATE_PENDING;
    bool is_refused = answer.error != NULL;

    check_refusal(specimen->check, request->slot, answer.error);
    operation_answer_clear(&answer);
    return is_answered && !is_refused && is_alive;
}

/* Only a service that runs without its package is a mistake: the node may have no route to a mirror. */
static void try_on_node(struct specimen *specimen)
{
    static const struct batch_request create = { .slot = "create", .record = true, .power_on = true };
    static const struct batch_request read = { .slot = "read", .known = true, .under_way = true, .record = true };
    struct rehearsal *rehearsal = &specimen->rehearsal;
    const struct object *node = rehearsal_assign(rehearsal) ? model_node(rehearsal, 0) : NULL;
    if (!node || !rehearsal_create_below(rehearsal, node->level) || !goes_on(specimen, &create))
        return;

    int64_t deadline_ms = clock_monotonic_ms() + rehearsal_timeout_ms(rehearsal, node->type);
    while (node->state != MEMORIES_STATE_READY || !specimen_read_report(specimen)) {
        if (specimen_is_over(specimen) || !goes_on(specimen, &read))
            return;
        if (clock_monotonic_ms() > deadline_ms) {
            check_skip(specimen->check,
                       "the node has not installed the test package in time, and has not reported a failure either");
            return;
        }
        clock_wait(MAX(node->poll_after_ms, SPECIMEN_LOOK_AGAIN_MS), NULL);
    }
    specimen_judge_report(specimen);
}

/* `hello` is small, and no image has it. A host that outlasts the check only gets what memories needs there anyway. */
static const char *real_package(const struct check *check)
{
    return json_get_bool(check->plugin->description, "shares_hosts", false) ? "python3" : "hello";
}

void case_packages(struct check *check)
{
    AUTO_SPECIMEN struct specimen specimen;
    if (!specimen_begin(&specimen, check, "packages") || !is_lowered(&specimen) || !nodes_can_be_entered(check))
        return;

    AUTO_JSON json_object *variant = json_copy(specimen.rehearsal.planned);
    if (add_package(variant, real_package(check))) {
        check_no_memory(check);
        return;
    }

    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *resources = specimen_lower(&specimen, variant, &error);
    check_refusal(check, "prepare", error);
    if (resources && rehearsal_plan_spec(&specimen.rehearsal, json_ref(variant)))
        try_on_node(&specimen);
}
