/*
 * provider-frozen.c - a provider as it was written for plugin ABI 1.5: that of 1.4, which declares that it has no
 * firewall. It is compiled against that release's headers, which lie here, and never changes.
 */
#include <memories/plugin.h>

#pragma GCC diagnostic ignored "-Wmissing-field-initializers" /* the fields of a command that 1.3 did not have */
#pragma push_macro("MEMORIES_PLUGIN")
#undef MEMORIES_PLUGIN
#define MEMORIES_PLUGIN(...) /* only one descriptor may be in a file: the one below */
#include "../1.4/provider-frozen.c"
#pragma pop_macro("MEMORIES_PLUGIN")

static int32_t init_1_5(const struct memories_host *given, struct memories_call *call)
{
    return given->abi_minor < 5 ? MEMORIES_INTERNAL : ops_1_4.init(given, call);
}

static int32_t describe_1_5(struct memories_call *call)
{
    return host->result(call, "{\"version\": 1, \"summary\": \"of 1.5\", \"schema\": {\"properties\": {}}, "
                              "\"schemes\": [\"frozen\"], \"cheap_read\": true, \"enforces_firewall\": false, "
                              "\"resource_types\": {\"frozen.machine\": {\"title\": \"machine\", \"is_node\": true, "
                              "\"power\": true, \"replace_on\": [\"address\"], \"batch_max\": 10, \"timeout_s\": 10}}}");
}

static const struct memories_provider_ops ops_1_5 = {
    sizeof ops_1_5, 0, init_1_5, describe_1_5, open_instance, close_instance, prepare, lower, create, read_batch,
    update, destroy, power, discover, metrics, logs, doctor, estimate, programs, enter, read_batch /* forget_secrets */,
    objects, tunnel
};

MEMORIES_PLUGIN(provider, frozen, "1.5.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 5, &ops_1_5, sizeof ops_1_5)
