/*
 * topology-frozen.c - a topology as it was written for plugin ABI 1.3: that of 1.2 with what 1.3 appended. It is compiled
 * against that release's headers, which lie here, and never changes.
 */
#include <memories/plugin.h>

#pragma push_macro("MEMORIES_PLUGIN")
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmissing-field-initializers" /* the slot that 1.2 did not have */
#undef MEMORIES_PLUGIN
#define MEMORIES_PLUGIN(...) /* only one descriptor may be in a file: the one below */
#include "../1.2/topology-frozen.c"
#pragma GCC diagnostic pop
#pragma pop_macro("MEMORIES_PLUGIN")

static int32_t init_1_3(const struct memories_host *given, struct memories_call *call)
{
    return MEMORIES_HAS(given, memories_host, run) ? ops_1_2.init(given, call) : MEMORIES_INTERNAL;
}

static int32_t describe_1_3(struct memories_call *call)
{
    return host->result(call, "{\"version\": 1, \"summary\": \"of 1.3\", \"schema\": {\"properties\": {"
                              "\"words\": {\"type\": \"string\"}}}, \"actions\": {\"visit\": {\"summary\": \"enter a node\", "
                              "\"changes\": false, \"schema\": {\"properties\": {\"whom\": {\"type\": \"string\"}}, "
                              "\"required\": [\"whom\"]}}}}");
}

static int32_t act(struct memories_call *call, const char *request)
{
    static const char *const words[] = { "true", NULL };
    const struct memories_command command = { sizeof command, 0, 0, 0, member(call, request, "whom"), words, NULL, NULL };
    const struct memories_command *const commands[] = { &command };
    const struct memories_command_result *result;
    char text[200];
    int32_t code = host->run(call, commands, 1, &result);
    if (code)
        return code;
    snprintf(text, sizeof text, "{\"done\": true, \"result\": {\"heard\": \"%.*s, exit %d\"}}",
             (int)strcspn(result->output, "\n"), result->output, (int)result->exit_code);
    return host->result(call, text);
}

static const struct memories_topology_ops ops_1_3 = { sizeof ops_1_3, 0, init_1_3, describe_1_3, plan, converge, status,
                                                      release, service_logs, refuse, refuse, act };

MEMORIES_PLUGIN(topology, frozen, "1.3.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 3, &ops_1_3, sizeof ops_1_3)
