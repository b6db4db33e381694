/* data_script.c - runs a script that reads a node's data directory, see data_script.h */
#include "operations/data/data_script.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/node/node_command.h"

static bool has_own_mounts(json_object *resource)
{
    const char *isolation = json_get_string(resource_outputs(resource), "isolation");
    return resource_state(resource) == RESOURCE_READY && isolation && !text_equals(isolation, "process");
}

char *data_script_run(struct session *session, json_object *resources, const char *node, enum data_view view,
                      const char *script, int64_t timeout_ms)
{
    json_object *resource = json_find(resources, "node", node);
    bool needs_login = view == DATA_AS_NODE_SEES && has_own_mounts(resource);
    bool is_here = json_get_bool(session->provider->description, "local_data", false) && !needs_login;
    const char *directory = is_here ? json_get_string(resource_outputs(resource), "data_directory") : ".";
    AUTO_FREE char *text = text_format("data=$1\n%s", script);
    if (!directory || !text)
        return NULL;

    AUTO_BUFFER struct buffer output = { 0 };
    const struct node_command command = { .node = node,
                                          .resources = resources,
                                          .words = (const char *const[]){ "sh", "-c", text, "sh", directory, NULL },
                                          .is_here = is_here,
                                          .doing = "read the node's data directory",
                                          .output = &output,
                                          .timeout_ms = timeout_ms };
    return node_command_run(session, &command, NULL) ? NULL : strdup(buffer_text(&output));
}

json_object *data_script_lines(const char *output, const char *prefix)
{
    AUTO_JSON json_object *lines = json_object_new_array();
    for (const char *at = output; at; at = text_after(strchr(at, '\n'), "\n")) {
        const char *rest = text_after(at, prefix);
        if (!rest)
            continue;

        AUTO_FREE char *line = strndup(rest, strcspn(rest, "\n"));
        if (!line || json_add_string(lines, text_make_printable(line)))
            return NULL;
    }
    return STEAL(lines);
}
