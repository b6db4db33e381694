/*
 * topology-frozen.c - a topology as it was written for plugin ABI 1.5: that of 1.4 with an action that streams a
 * command's output. It is compiled against that release's headers, which lie here, and never changes.
 */
#include <memories/plugin.h>

#pragma GCC diagnostic ignored "-Wmissing-field-initializers" /* the fields of a command that 1.3 did not have */
#pragma push_macro("MEMORIES_PLUGIN")
#undef MEMORIES_PLUGIN
#define MEMORIES_PLUGIN(...) /* only one descriptor may be in a file: the one below */
#include "../1.4/topology-frozen.c"
#pragma pop_macro("MEMORIES_PLUGIN")

static int32_t init_1_5(const struct memories_host *given, struct memories_call *call)
{
    return given->abi_minor < 5 ? MEMORIES_INTERNAL : ops_1_4.init(given, call);
}

static int32_t describe_1_5(struct memories_call *call)
{
    return host->result(call, "{\"version\": 1, \"summary\": \"of 1.5\", \"schema\": {\"properties\": {"
                              "\"words\": {\"type\": \"string\"}}}, \"actions\": {\"count\": {"
                              "\"summary\": \"count the bytes of a long output\", \"changes\": false, "
                              "\"schema\": {\"properties\": {}}}}}");
}

static int32_t add_bytes(void *user_data, const char *bytes, size_t count)
{
    size_t *total = user_data;
    (void)bytes;
    *total += count;
    return 0;
}

/* The output is longer than a result may be. */
static int32_t count_output(struct memories_call *call, const char *request)
{
    static const char *const words[] = { "head", "-c", "3000000", "/dev/zero", NULL };
    size_t total = 0;
    const struct memories_command command = {
        .size = sizeof command, .words = words, .on_output = add_bytes, .user_data = &total
    };
    const struct memories_command *const commands[] = { &command };
    const struct memories_command_result *result;
    char text[200];
    (void)request;
    int32_t code = host->run(call, commands, 1, &result);
    if (code)
        return code;

    snprintf(text, sizeof text, "{\"done\": true, \"result\": {\"output\": \"%zu streamed, %u returned, exit %d\"}}",
             total, result->output_bytes, (int)result->exit_code);
    return host->result(call, text);
}

static const struct memories_topology_ops ops_1_5 = { sizeof ops_1_5, 0, init_1_5, describe_1_5, plan, converge, status,
                                                      release, service_logs, refuse, refuse, count_output };

MEMORIES_PLUGIN(topology, frozen, "1.5.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 5, &ops_1_5, sizeof ops_1_5)
