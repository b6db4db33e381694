/*
 * provider-frozen.c - a provider as it was written for plugin ABI 1.3: that of 1.2 with what 1.3 appended. It is compiled
 * against that release's headers, which lie here, and never changes.
 */
#include <memories/plugin.h>

#pragma push_macro("MEMORIES_PLUGIN")
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmissing-field-initializers" /* the slot that 1.2 did not have */
#undef MEMORIES_PLUGIN
#define MEMORIES_PLUGIN(...) /* only one descriptor may be in a file: the one below */
#include "../1.2/provider-frozen.c"
#pragma GCC diagnostic pop
#pragma pop_macro("MEMORIES_PLUGIN")

static int32_t init_1_3(const struct memories_host *given, struct memories_call *call)
{
    return MEMORIES_HAS(given, memories_host, run) ? ops_1_2.init(given, call) : MEMORIES_INTERNAL;
}

static int32_t describe_1_3(struct memories_call *call)
{
    return host->result(call, "{\"version\": 1, \"summary\": \"of 1.3\", \"schema\": {\"properties\": {}}, "
                              "\"schemes\": [\"frozen\"], \"cheap_read\": true, \"resource_types\": {\"frozen.machine\": "
                              "{\"title\": \"machine\", \"is_node\": true, \"power\": true, \"replace_on\": [\"address\"], "
                              "\"batch_max\": 10, \"timeout_s\": 10}}}");
}

/* Its place can only be listed. It has one object, whose name a command on this machine prints. */
static int32_t objects(void *opened, struct memories_call *call, const char *request)
{
    static const char *const words[] = { "cat", NULL };
    const struct memories_command command = { sizeof command, 0, 0, 13, NULL, words, "of-1.3.backup", NULL };
    const struct memories_command *const commands[] = { &command };
    const struct memories_command_result *result;
    char text[300];
    (void)opened;
    if (!strstr(request, "\"operation\":\"list\""))
        return fail(call, MEMORIES_DENIED, "the shelf is locked");
    int32_t code = host->run(call, commands, 1, &result);
    if (code)
        return code;
    snprintf(text, sizeof text, "{\"results\": [{\"outcome\": \"done\", \"now_ms\": 2000, \"objects\": "
             "[{\"name\": \"%.50s\", \"bytes\": %u, \"modified_ms\": 1000}]}]}", result->output, result->output_bytes);
    return host->result(call, text);
}

static const struct memories_provider_ops ops_1_3 = {
    sizeof ops_1_3, 0, init_1_3, describe_1_3, open_instance, close_instance, prepare, lower, create, read_batch, update,
    destroy, power, discover, metrics, logs, doctor, estimate, programs, enter, read_batch /* forget_secrets */, objects
};

MEMORIES_PLUGIN(provider, frozen, "1.3.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 3, &ops_1_3, sizeof ops_1_3)
