/* assignment.c - brings the addresses that a provider has assigned into the design, see create.h */
#include "operations/realize/create.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/late_addresses.h"
#include "operations/converge/replacement.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"
#include "operations/team/sharing.h"

/* The engine refuses to create these nodes again, so a new machine for one would only cost money. */
static int drop_lost_with_data(struct session *session, json_object *holders, memories_error **error)
{
    AUTO_JSON json_object *losses = replacement_losses_now(session, error);
    json_each(losses, loss)
        json_object_object_del(holders, json_get_string(loss, "node"));
    return losses ? 0 : MEMORIES_FAILED;
}

json_object *assignment_holders(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *holders = json_object_new_object();
    json_each_member(choice_nodes(record_choices(session->record)), name, choice) {
        if (json_set_optional_string(holders, name, json_get_string(choice, ADDRESS_RESOURCE)))
            return error_null(error);
    }
    if (!holders)
        return error_null(error);

    bool may_have_data = json_first_entry(holders) && record_has_worked(session->record);
    return may_have_data && drop_lost_with_data(session, holders, error) ? NULL : STEAL(holders);
}

static int refuse_without_address(const struct session *session, const char *key, const char *node,
                                  memories_error **error)
{
    error_set(error, MEMORIES_INTERNAL, "the resource %s is not ready, or has no output \"address\" for %s", key, node);
    error_hint(error, "this is a defect of the provider %s; see `address_resource` in docs/sdk/documents.md",
               session->provider->name);
    return MEMORIES_INTERNAL;
}

/* *has_changed: one of the choices had other addresses, or none. */
static int assign(struct session *session, json_object *holders, json_object *choices, bool *has_changed,
                  memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *by_key = json_index(recorded, "key");
    if (!recorded || !by_key)
        return recorded ? error_no_memory(error) : MEMORIES_FAILED;

    json_each_member(holders, node, key) {
        json_object *choice = json_get(choice_nodes(choices), node);
        json_object *outputs = resource_outputs(json_get(by_key, json_object_get_string(key)));
        if (!json_get_string(outputs, "address"))
            return refuse_without_address(session, json_object_get_string(key), node, error);
        if (late_addresses_match(choice, outputs))
            continue;

        *has_changed = true;
        if (late_addresses_assign(choice, outputs))
            return error_no_memory(error);
    }
    return 0;
}

int assignment_follow(struct session *session, json_object *holders, memories_error **error)
{
    if (!json_first_entry(holders))
        return 0;

    AUTO_JSON json_object *choices = json_copy(record_choices(session->record));
    bool has_changed = false;
    int failed = choices ? assign(session, holders, choices, &has_changed, error) : error_no_memory(error);
    if (failed || !has_changed)
        return failed;

    AUTO_BLUEPRINT struct blueprint blueprint = { .reason = "addresses" };
    return FIRST_FAILURE(sharing_put_machine(session, &blueprint, error),
                         create_design_again(session, choices, &blueprint, error),
                         create_record_design(session, &blueprint, error), session_prepare_secrets(session, error));
}
