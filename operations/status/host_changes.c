/* host_changes.c - how machines have changed below their nodes, in a status, see report.h */
#include "operations/status/report.h"

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "operations/session/verdict.h"

/* The node's sentence has the remedy, unless that is a command of memories. No restart is advised that may fail. */
static char *describe(const char *id, const char *node, json_object *change, json_object *all)
{
    const char *text = json_get_string(change, "text");
    if (json_says(change, "kind", "build"))
        return text_format("%s: %s; to build it again, run: memories update %s", node, text, id);
    if (json_says(change, "kind", "system"))
        return text_format("%s: %s; reboot the machine when its upgrade is complete", node, text);
    if (json_says(change, "kind", "gpu"))
        return text_format("%s: %s; to repeat the GPU setup, run: memories restart %s --node %s", node, text, id, node);
    if (json_says(change, "kind", "packages") && !json_find(all, "kind", "build") &&
        !json_find(all, "kind", "database"))
        return text_format("%s: %s; to reinstall them, run: memories restart %s --node %s", node, text, id, node);
    return text_format("%s: %s", node, text);
}

static int add_change(json_object *status, const char *id, const char *node, json_object *change, json_object *all)
{
    AUTO_FREE char *warning = describe(id, node, change, all);
    json_object *added = json_add_new_object(json_ensure_array(status, "host_changes"));
    json_object *member = json_find(json_get(status, "members"), "name", node);
    bool is_lasting = json_says(change, "kind", "build") || json_says(change, "kind", "database");
    return json_set_string(added, "node", node) || json_set_string(added, "kind", json_get_string(change, "kind")) ||
           verdict_warn(status, warning) || json_set_string(added, "warning", warning) ||
           (member && is_lasting && json_set_bool(member, "outdated", true));
}

int host_changes_report(json_object *status, const char *id, json_object *programs)
{
    int failed = 0;
    json_each_while(programs, program, !failed) {
        json_object *changes = json_get_array(program, "host_changes");
        json_each_while(changes, change, !failed)
            failed = add_change(status, id, json_get_string(program, "node"), change, changes);
        json_object_object_del(program, "host_changes");
    }
    return failed;
}
