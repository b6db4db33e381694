/* specimen.c - a deployment of one node that reports what it finds, see nodes.h */
#include <stdio.h>
#include <string.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/blueprint/late_addresses.h"
#include "operations/bootstrap/bootstrap.h"
#include "sdk/check/cases/nodes.h"

#define LOGIN_TIMEOUT_MS 20000

extern const char schema_specimens[];

/* ---- Planning ---- */

json_object *specimen_node(json_object *spec)
{
    return json_at(json_get(spec, "nodes"), 0);
}

json_object *specimen_rules(json_object *spec)
{
    json_object *firewall = json_ensure_object(json_ensure_object(spec, "network"), "firewall");
    return json_ensure_array(firewall, "rules");
}

static int add_variables(const struct check *check, json_object *bootstrap)
{
    json_object *variables = json_get(json_at(json_get(bootstrap, "services"), 0), "environment");

    /* Deployments that share a host need different names for their accounts. */
    if (json_get_bool(check->plugin->description, "shares_hosts", false) &&
        json_set_string(variables, "CHECK_OTHER_NAMES", "yes"))
        return MEMORIES_NO_MEMORY;

    /* A node that is only planned needs no address, and a provider may have none before the creation. */
    if (!json_get(bootstrap, "ports") || !nodes_can_be_entered(check))
        return 0;
    return json_set_string(variables, "CHECK_ADDRESS", "%a");
}

bool specimen_begin(struct specimen *specimen, struct check *check, const char *name)
{
    *specimen = (struct specimen){ .rehearsal.check = check, .check = check, .given = check->subject };
    specimen->subject = *check->subject;
    specimen->subject.spec = rehearsal_spec_with(check->subject->spec, (const char *[]){ "node1", NULL });
    check->subject = &specimen->subject;

    /* The ports of a configured topology are not those of this node. */
    json_object *spec = specimen->subject.spec;
    if (json_get(spec, "listeners"))
        json_object_object_del(spec, "listeners");

    AUTO_JSON json_object *entries = json_tokener_parse(schema_specimens);
    json_object *entry = json_get(entries, name);
    json_object *bootstrap = json_get(entry, "bootstrap");
    if (!entry || add_variables(check, bootstrap) || json_set(specimen_node(spec), "bootstrap", json_ref(bootstrap)) ||
        json_add_all(specimen_rules(spec), json_get(entry, "rules")))
        return check_no_memory(check);
    return rehearsal_begin(&specimen->rehearsal, check, name);
}

void specimen_end(struct specimen *specimen)
{
    rehearsal_end(&specimen->rehearsal);
    specimen->check->subject = specimen->given;
    json_object_put(specimen->subject.spec);
    buffer_clear(&specimen->report);
}

/* New reference; NULL with *error. */
static json_object *ask(struct specimen *specimen, const char *slot, json_object *spec, json_object *choices,
                        memories_error **error)
{
    struct rehearsal *rehearsal = &specimen->rehearsal;
    AUTO_JSON json_object *request = check_request(specimen->check, rehearsal->deployment);
    if (json_fill(request, JSON_REF("spec", spec), JSON_REF("choices", choices)))
        return error_null(error);
    return check_call(specimen->check, check_slot(slot), rehearsal->instance, request, error);
}

json_object *specimen_lower(struct specimen *specimen, json_object *variant, memories_error **error)
{
    json_object *choices = specimen->rehearsal.choices;
    AUTO_JSON json_object *prepared = NULL;
    if (specimen->check->plugin->ops.provider.prepare) {
        AUTO_JSON json_object *earlier = late_addresses_reopen(choices, NULL);
        prepared = ask(specimen, "prepare", variant, earlier, error);
        if (!prepared)
            return NULL;
        choices = json_get(prepared, "choices");
        if (late_addresses_fill(choices, earlier))
            return error_null(error);
    }

    AUTO_JSON json_object *spec = bootstrap_resolve(variant, choices, error);
    AUTO_JSON json_object *lowered = spec ? ask(specimen, "lower", spec, choices, error) : NULL;
    json_object *resources = json_get_array(lowered, "resources");
    if (lowered && !resources)
        error_set(error, MEMORIES_INTERNAL, "the result of the slot `lower` has no `resources`");
    return json_ref(resources);
}

/* ---- The report ---- */

bool specimen_read_report(struct specimen *specimen)
{
    struct rehearsal *rehearsal = &specimen->rehearsal;
    const char *script = "cat \"${CHECK_DATA:-.}/report\"";
    AUTO_JSON json_object *words = nodes_ask_way(rehearsal, model_node(rehearsal, 0), "enter", script, "probe");
    AUTO_FREE const char **arguments = json_count(words) ? child_arguments(words) : NULL;
    if (!arguments)
        return false;

    const struct child child = { .arguments = arguments,
                                 .output = &specimen->report,
                                 .output_bytes_max = BUFSIZ,
                                 .timeout_ms = LOGIN_TIMEOUT_MS,
                                 .is_unattended = true };
    struct child_result result;
    buffer_clear(&specimen->report);
    return !child_run(&child, &result) && result.end == CHILD_WELL;
}

bool specimen_judge_report(struct specimen *specimen)
{
    const char *report = specimen->report.length ? specimen->report.data : "";
    const char *mistake = text_after(report, "wrong: ");
    if (!mistake)
        return true;
    return check_fail(specimen->check, "create", "see nodes.md for what a node must provide", "on the node, %.*s",
                      (int)strcspn(mistake, "\n"), mistake);
}

bool specimen_run(struct specimen *specimen)
{
    struct rehearsal *rehearsal = &specimen->rehearsal;
    struct check *check = specimen->check;
    if (!rehearsal_create(rehearsal))
        return false;
    if (!model_node(rehearsal, 0))
        return check_fail(check, "lower", NULL, "the slot `lower` returned no resource of a node type for the node");

    int64_t deadline_ms = clock_monotonic_ms() + rehearsal_timeout_ms(rehearsal, model_node(rehearsal, 0)->type);
    while (!specimen_read_report(specimen)) {
        if (specimen_is_over(specimen))
            return false;
        if (clock_monotonic_ms() > deadline_ms)
            return check_fail(
                check, "create", "the service must run, and must be able to write to its data directory",
                "the test service on the node wrote no report to its data directory %%d, or the slot `enter` "
                "can't read that report");
        clock_wait(SPECIMEN_LOOK_AGAIN_MS, NULL);
    }
    return specimen_judge_report(specimen);
}
