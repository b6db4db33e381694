/* scale.c - changes the numbers of nodes, see scale.h */
#include "operations/api/change/scale.h"

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/api/outcome.h"
#include "operations/change/change.h"
#include "operations/change/update.h"
#include "operations/config/config.h"
#include "operations/converge/admit.h"
#include "operations/record/find.h"
#include "operations/session/recording.h"

/* Whether an update can add and remove nodes of this topology. */
static bool can_update_nodes(memories_context *context, json_object *record)
{
    const struct plugin *topology = context_topology(context, record_topology(record), record_config(record), NULL);
    return topology && topology->ops.topology.release;
}

static int no_such_group(memories_context *context, json_object *record, const char *group, memories_error **error)
{
    json_object *groups = spec_scaling_groups(record_spec(record));
    AUTO_JSON json_object *names = json_keys(groups);
    AUTO_FREE char *listed = json_join(names, NULL, ", ", SIZE_MAX);
    const char *id = record_id(record), *topology = record_topology(record);
    error_set(error, MEMORIES_INVALID, "%s has no group of nodes \"%s\" that can be scaled", id, group);
    if (groups)
        error_hint(error, "topology %s can scale these groups: %s", topology, listed ? listed : "");
    else if (can_update_nodes(context, record))
        error_hint(error,
                   "the nodes are listed in the configuration: change them there, then run: memories update "
                   "%s FILE",
                   id);
    else if (json_get(record_config(record), "workload"))
        error_hint(error,
                   "topology %s has a fixed set of nodes; to run the same workload on several nodes, use topology: "
                   "swarmed",
                   topology);
    else
        error_hint(error, "topology %s has a fixed set of nodes", topology);
    return MEMORIES_INVALID;
}

/* The recorded configuration with the new numbers. */
static json_object *scaled_config(memories_context *context, json_object *record,
                                  const struct memories_group_size *sizes, size_t count, memories_error **error)
{
    AUTO_JSON json_object *config = config_copy_tree(record_config(record));
    int failed = config ? 0 : error_no_memory(error);
    for (size_t i = 0; !failed && i < count; i++) {
        const char *key = json_get_string(json_get(spec_scaling_groups(record_spec(record)), sizes[i].group), "config");
        if (!key)
            failed = no_such_group(context, record, sizes[i].group, error);
        else if ((failed = config_set_count(config, key, sizes[i].count, error)))
            error_where(error, "%s", key);
    }
    return failed ? NULL : STEAL(config);
}

static json_object *scale_detail(json_object *record, const struct memories_group_size *sizes, size_t count)
{
    AUTO_JSON json_object *detail = json_object_new_object();
    for (size_t i = 0; i < count; i++) {
        int64_t before = json_get_int(json_get(spec_scaling_groups(record_spec(record)), sizes[i].group), "count", 0);
        if (json_fill(detail, JSON_OBJECT(sizes[i].group, JSON_INT("from", before), JSON_INT("to", sizes[i].count))))
            return NULL;
    }
    return STEAL(detail);
}

/* opened: the configuration that the session began with. If another call has changed the record since then, its changes
 * stay. */
static memories_deployment *scale_locked(struct session *session, json_object *opened,
                                         const struct memories_group_size *sizes, size_t count, uint32_t flags,
                                         memories_error **error)
{
    AUTO_JSON json_object *config = scaled_config(session->context, session->record, sizes, count, error);
    if (!config || (!json_object_equal(config, opened) && session_use_config(session, config, error)))
        return NULL;
    AUTO_JSON json_object *detail = scale_detail(session->record, sizes, count);
    const struct update update = { .reason = FOR_SCALE, .config = config, .detail = detail };
    AUTO_JSON json_object *before = json_copy(session->record);
    if (change_carry_out(session, &update, flags, error))
        return NULL;
    return outcome_since(session, before, "the deployment already has this number of nodes", error);
}

memories_deployment *scale_nodes(memories_context *context, const char *id, const struct memories_group_size *sizes,
                                 size_t count, uint32_t flags, memories_error **error)
{
    AUTO_JSON json_object *record = find_record(context, id, error);
    if (!record)
        return NULL;
    if (!count) {
        error_set(error, MEMORIES_INVALID, "no number of nodes was specified for scaling %s", record_id(record));
        return NULL;
    }
    AUTO_JSON json_object *config = scaled_config(context, record, sizes, count, error);
    AUTO_SESSION struct session *session = config ? session_for_config(context, record, config, error) : NULL;
    if (!session || session_enter(session, error) || session_refuse_deleted(session, error) ||
        session_require_running(session, error))
        return NULL;
    return scale_locked(session, config, sizes, count, flags, error);
}

static int check_sizes(const struct memories_group_size *sizes, size_t count, memories_error **error)
{
    int failed = count ? argument_given(sizes, "sizes", error) : 0;
    for (size_t i = 0; !failed && i < count; i++)
        failed = argument_given(sizes[i].group, "group", error);
    return failed;
}

memories_deployment *memories_scale(memories_context *context, const char *id, const struct memories_group_size *sizes,
                                    size_t count, uint32_t flags, memories_error **error)
{
    if (context_begin_change(context, flags, MEMORIES_ALLOW_DATA_LOSS, error) || check_sizes(sizes, count, error))
        return NULL;
    return scale_nodes(context, id, sizes, count, flags, error);
}
