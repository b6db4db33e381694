/* accounts.c - the case for the accounts of services, which a provider promises in its choices (docs/sdk/nodes.md) */
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/cases/nodes.h"

static bool promises_accounts(json_object *choices)
{
    return json_get_bool(choices, "accounts", false) || json_get_bool(choices, "named_accounts", false);
}

/* member: of the service `other`. A provider that honours it gives other inputs without it. */
static bool is_lowered(struct specimen *specimen, const char *member)
{
    struct check *check = specimen->check;
    AUTO_JSON json_object *variant = json_copy(specimen->rehearsal.planned);
    json_object *services = json_get(json_get(specimen_node(variant), "bootstrap"), "services");
    json_object *service = json_find(services, "name", "other");
    if (!service)
        return check_no_memory(check);
    json_object_object_del(service, member);

    memories_error *error = NULL;
    AUTO_JSON json_object *resources = specimen_lower(specimen, variant, &error);
    if (!resources) {
        check_judge_error(check, "lower", error);
        return false;
    }

    if (!json_equal(resources, specimen->rehearsal.resources))
        return true;
    return check_fail(check, "lower",
                      "make the provider apply that field of a service, or remove `accounts` from the `choices` "
                      "that the slot `prepare` returns",
                      "the provider's `choices` declare `accounts`, but setting a service's `%s` changes no "
                      "resource",
                      member);
}

/* The core sends no `user` to other providers, so the question is asked with an ordinary node. */
static bool has_accounts(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    if (!rehearsal_begin(&rehearsal, check, "accounts"))
        return false;

    if (!promises_accounts(rehearsal.choices)) {
        check_not_applicable(check, "the provider does not declare `accounts` in its `choices`");
        return false;
    }
    if (!json_get_bool(check->plugin->description, "accounts", true))
        return check_fail(check, "prepare", NULL,
                          "the provider's `choices` declare `accounts`, but its description sets `accounts` to false");
    return true;
}

void case_accounts(struct check *check)
{
    if (!has_accounts(check))
        return;

    AUTO_SPECIMEN struct specimen specimen;
    if (specimen_begin(&specimen, check, "accounts") && is_lowered(&specimen, "user") &&
        is_lowered(&specimen, "apart") && nodes_can_be_entered(check))
        specimen_run(&specimen);
}
