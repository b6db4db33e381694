/* due_restarts.c - restarts that are due, in a status, see report.h */
#include "operations/status/report.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/session/verdict.h"

/* {node: the first of its programs for which a restart is due, or null}. Those of an outdated member would not start
 * again. New reference. */
static json_object *find_due(json_object *programs, json_object *members)
{
    AUTO_JSON json_object *nodes = json_object_new_object();
    json_each(programs, program) {
        const char *node = json_get_string(program, "node");
        bool is_due =
            json_get_string(program, "restart_due") && !json_get(json_find(members, "name", node), "outdated");
        if (!json_get(nodes, node) && json_set(nodes, node, is_due ? json_ref(program) : NULL))
            return NULL;
    }
    return STEAL(nodes);
}

/* Returns for how many nodes a restart is due. */
static size_t append_reasons(struct buffer *text, json_object *nodes)
{
    size_t count = 0;
    json_each_member(nodes, node, program) {
        if (!program)
            continue;
        buffer_printf(text, "%s%s ", count++ ? ", " : "", node);
        if (!strcmp(json_get_string(program, "restart_due"), "node"))
            buffer_add(text, "(an update needs a reboot)");
        else
            buffer_printf(text, "(%s has not been restarted since its executable or a library was replaced)",
                          json_get_string(program, "name"));
    }
    return count;
}

int due_restarts_warn(json_object *status, const char *id, json_object *programs)
{
    AUTO_JSON json_object *nodes = find_due(programs, json_get(status, "members"));
    if (!nodes)
        return MEMORIES_NO_MEMORY;
    size_t asked = (size_t)json_object_object_length(nodes), total = json_count(json_get_array(status, "members"));
    struct buffer text = { 0 };
    buffer_add(&text, "a restart is required on ");
    size_t due = append_reasons(&text, nodes);
    if (asked < total)
        buffer_printf(&text, ", and probably on other nodes: %zu of %zu nodes were checked", asked, total);
    buffer_printf(&text, "; run: memories restart %s", id);
    json_each_member(nodes, node, program)
        if (program && asked == total && due < total)
            buffer_printf(&text, " --node %s", node);
    AUTO_FREE char *warning = buffer_take(&text);
    return due ? verdict_warn(status, warning) : 0;
}
