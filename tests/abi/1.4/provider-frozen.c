/*
 * provider-frozen.c - a provider as it was written for plugin ABI 1.4: that of 1.3 with what 1.4 appended. It is
 * compiled against that release's headers, which lie here, and never changes.
 */
#include <memories/plugin.h>

#pragma push_macro("MEMORIES_PLUGIN")
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmissing-field-initializers" /* the slot that 1.3 did not have */
#undef MEMORIES_PLUGIN
#define MEMORIES_PLUGIN(...) /* only one descriptor may be in a file: the one below */
#include "../1.3/provider-frozen.c"
#pragma GCC diagnostic pop
#pragma pop_macro("MEMORIES_PLUGIN")

static int32_t init_1_4(const struct memories_host *given, struct memories_call *call)
{
    return given->abi_minor < 4 ? MEMORIES_INTERNAL : ops_1_3.init(given, call);
}

/* Its machines are files, so the login fails. Each request to a node then has this line in its error. */
static int32_t tunnel(void *opened, struct memories_call *call, const char *request)
{
    (void)opened, (void)request;
    return host->result(call, "{\"command\": [\"sh\", \"-c\", \"echo the tunnel of 1.4 is closed >&2; exit 1\"]}");
}

static const struct memories_provider_ops ops_1_4 = {
    sizeof ops_1_4, 0, init_1_4, describe_1_3, open_instance, close_instance, prepare, lower, create, read_batch,
    update, destroy, power, discover, metrics, logs, doctor, estimate, programs, enter, read_batch /* forget_secrets */,
    objects, tunnel
};

MEMORIES_PLUGIN(provider, frozen, "1.4.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 4, &ops_1_4, sizeof ops_1_4)
