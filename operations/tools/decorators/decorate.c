/* decorate.c - traces, simulated faults and isolation for the plugins of a context */
#include "core/base/argument.h"
#include "core/base/error.h"
#include "operations/context/context.h"
#include "operations/tools/decorators/decorators.h"

/* An unknown plugin name is an error: a trace of it would silently stay empty. */
static int check_name(const memories_context *context, const char *plugin, memories_error **error)
{
    return FIRST_FAILURE(context_check(context, error), argument_given(plugin, "plugin", error),
                         loader_find(plugin, context->plugin_path, error) ? MEMORIES_NOT_FOUND : 0);
}

int memories_trace_plugin(memories_context *context, const char *plugin, int fd, memories_error **error)
{
    return FIRST_FAILURE(check_name(context, plugin, error), trace_plugin(plugin, fd, error));
}

int memories_fault_plugin(memories_context *context, const char *fault, memories_error **error)
{
    struct fault_request *request = argument_given(fault, "fault", error) ? NULL : fault_parse(fault, error);
    if (!request)
        return MEMORIES_INVALID;
    int failed = FIRST_FAILURE(check_name(context, request->plugin, error), fault_plugin(request, error));
    if (failed)
        free(request);
    return failed;
}

int memories_isolate_plugin(memories_context *context, const char *plugin, memories_error **error)
{
    int failed = check_name(context, plugin, error);
    if (failed)
        return failed;
    if (!context->isolated)
        context->isolated = json_object_new_object();
    return json_set_bool(context->isolated, plugin, true) ? error_no_memory(error) : 0;
}
