/* run.c - commands on nodes, or on this machine, see memories/kit/run.h */
#include <memories/kit/run.h>

#include <string.h>

#include "sdk/kit/plugin.h"

struct memories_command plugin_command(const char *node, const char *const *words, const char *input)
{
    return (struct memories_command){
        .size = sizeof(struct memories_command),
        .input_bytes = input ? (uint32_t)strlen(input) : 0,
        .node = node,
        .words = words,
        .input = input,
    };
}

int32_t plugin_run(struct memories_call *call, const struct memories_command *commands, size_t count,
                   const struct memories_command_result **results)
{
    if (!MEMORIES_HAS(plugin_host, memories_host, run))
        return plugin_fail(call, MEMORIES_UNSUPPORTED, NULL, "install a newer version of memories",
                           "the plugin requires plugin ABI 1.3 to run commands, but this version of memories "
                           "provides 1.%u",
                           plugin_host->abi_minor);
    const struct memories_command **list = plugin_allocate(call, (count + 1) * sizeof *list);
    /* A word that could not be made would end its command early. */
    if (plugin_lacks_memory())
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++)
        list[i] = &commands[i];
    return count ? plugin_host->run(call, list, count, results) : MEMORIES_OK;
}

const char *plugin_run_problem(struct memories_call *call, const struct memories_command_result *result)
{
    if (!result->exit_code)
        return NULL;
    if (result->exit_code < 0)
        return result->error ? result->error : "the command returned no exit code";
    const char *end = strchr(result->messages, '\0');
    while (end > result->messages && strchr(" \t\r\n", end[-1]))
        end--;
    const char *line = end;
    while (line > result->messages && line[-1] != '\n')
        line--;
    const char *text =
        plugin_format(call, "exit code %d%s%.*s", result->exit_code, line < end ? ": " : "", (int)(end - line), line);
    return text ? text : "the command failed";
}
