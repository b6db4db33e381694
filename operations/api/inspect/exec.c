/* exec.c - memories_exec_command: the command line that runs a program on a node, or in a container */
#include "core/base/argument.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/node/enter.h"

char *memories_exec_command(memories_context *context, const char *id, const struct memories_exec_options *given,
                            memories_error **error)
{
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    if (argument_options(&options, sizeof options, ARGUMENT_BYTES(struct memories_exec_options, command), given,
                         "struct memories_exec_options", error) ||
        argument_flags(options.flags, MEMORIES_EXEC_INPUT | MEMORIES_EXEC_TERMINAL, error))
        return NULL;
    context_begin(context);
    AUTO_SESSION struct session *session = session_find(context, id, error);
    AUTO_JSON json_object *result = session ? exec_describe(session, &options, EXEC_PROGRAM_VARIABLES, error) : NULL;
    return json_result(result, error);
}
