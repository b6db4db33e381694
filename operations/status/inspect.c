/* inspect.c - the status of a deployment */
#include "operations/status/inspect.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/context/care_lock.h"
#include "operations/data/attached_disks.h"
#include "operations/data/data_check.h"
#include "operations/data/data_disks.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/session/verdict.h"
#include "operations/status/disk_space.h"
#include "operations/status/programs.h"
#include "operations/status/report.h"

static unsigned data_check_flags_of(unsigned flags)
{
    return (flags & INSPECT_FOR_BACKUP ? DATA_CHECK_LOG_IN : 0) |
           (flags & INSPECT_AFTER_WORK ? DATA_CHECK_AFTER_WORK : 0);
}

/* The agent asks too often for a login to each node. Only a check that is asked for as such may read all data. */
static unsigned depth_of(unsigned flags)
{
    bool may_log_in = flags & INSPECT_CAUSES || (flags & INSPECT_UNITS && !care_lock_is_ours());
    unsigned depth = may_log_in ? STATUS_MAY_LOG_IN : 0;
    if (flags & INSPECT_PARTS)
        depth |= STATUS_PARTS;
    if (!(flags & INSPECT_VERIFY))
        return depth;
    if (flags & INSPECT_FOR_BACKUP)
        return depth | STATUS_VERIFY | STATUS_FOR_BACKUP;
    return depth | STATUS_VERIFY | (flags & INSPECT_AFTER_WORK ? 0 : STATUS_THOROUGH);
}

/* That this machine's login fails says nothing of a node, even if an earlier one has worked. */
static int doubt_cut_off(const struct session *session, json_object *resources)
{
    int failed = 0;
    json_each_while(resources, resource, !failed)
        if (session_is_cut_off(session, resource))
            failed = json_set_bool(resource, "unseen", true);
    return failed;
}

static int adopt_conditions(json_object *answer, json_object *status)
{
    json_each(conditions_of_status(answer), condition)
        if (json_get_string(condition, "part") && verdict_adopt(status, condition))
            return MEMORIES_NO_MEMORY;
    return 0;
}

static int report_firewalls(const struct session *session, json_object *report, json_object *status)
{
    json_each_string(json_get_array(report, "without_firewall"), node) {
        AUTO_FREE char *text =
            text_format("the firewall of %s was changed and can't be reloaded, so the node's ports may "
                        "be open; run: memories restart %s --node %s",
                        node, session->id, node);
        if (verdict_report(status, PART_NODE, verdict_suspicion(session->record), text))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

json_object *inspect_status(struct session *session, json_object *resources, unsigned flags, memories_error **error)
{
    return inspect_status_with(session, resources, flags, NULL, error);
}

json_object *inspect_status_with(struct session *session, json_object *resources, unsigned flags,
                                 const struct units_extra *extra, memories_error **error)
{
    AUTO_JSON json_object *report = NULL;
    AUTO_JSON json_object *programs = programs_ask(session, resources, 0, &report);
    AUTO_JSON json_object *answer = session_topology_ask(session, resources, programs, depth_of(flags), NULL, error);
    AUTO_JSON json_object *status = answer ? json_object_new_object() : NULL;
    if (!answer)
        return NULL;
    int failed = json_set_string(status, "deployment_id", session->id) || doubt_cut_off(session, resources);
    json_each_member(answer, key, value) {
        failed =
            failed || (strcmp(key, "environment") && strcmp(key, "exec") && json_set(status, key, json_ref(value)));
    }
    json_object *leader = NULL; /* the result of a change calls it "leader_node" */
    if (json_object_object_get_ex(answer, "leader", &leader))
        failed = failed || json_object_object_add(status, "leader_node", json_object_get(leader));
    json_object *silent = json_get_array(report, "silent");
    if (failed || members_doubt_stop(session, resources, status) || verdict_begin(status) ||
        alerts_put(status, json_get_array(report, "alerts")) ||
        alerts_put_silent(status, record_spec(session->record), silent) ||
        members_doubt(session, resources, silent, status) || host_changes_report(status, session->id, programs))
        failed = error_no_memory(error);
    else
        failed = programs_judge_status(session, resources, programs, status, error);
    if (!failed && flags & INSPECT_UNITS)
        failed = programs_judge_units(session, resources, extra, programs, status, error);
    if (!failed && flags & INSPECT_OVERVIEW && overview_put_programs(session, programs, status))
        failed = error_no_memory(error);

    unsigned data_flags = data_check_flags_of(flags) | disk_space_data_flags(extra, resources);
    if (!failed)
        failed = data_check(session, resources, status, data_flags, error);
    if (!failed && data_disks_judge_status(session, resources, status))
        failed = error_no_memory(error);
    json_each_while(resources, resource, !failed)
        attached_disk_remember(session, resource);
    if (!failed && report_firewalls(session, report, status))
        failed = error_no_memory(error);
    if (!failed && adopt_conditions(answer, status))
        failed = error_no_memory(error);
    return failed ? NULL : STEAL(status);
}
