/*
 * launcher.c - delivers the launcher through etcd, where it fits into no bootstrap and no port is opened for a shipment
 *
 * The spec has its text, so a node that a later version adds gets the launcher that the other nodes have.
 * node/postgresql/fetch_launcher.py is the node's side.
 */
#include <inttypes.h>
#include <memories/kit/base64.h>
#include <string.h>

#include "postgres.h"

/* Outside of the range of keys that each node reads every second. */
#define LAUNCHER_KEY "/launcher"

/* FNV-1a. It only distinguishes versions: whoever can write to etcd controls Patroni anyway. */
static uint64_t fingerprint_of(const char *text)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (; *text; text++)
        hash = (hash ^ (unsigned char)*text) * UINT64_C(0x100000001b3);
    return hash;
}

void postgres_plan_launcher_in_etcd(struct spec *spec, const char *script)
{
    uint64_t fingerprint = fingerprint_of(script);
    const char *name = plugin_format(spec->call, "%016" PRIx64, fingerprint);
    const char *text = plugin_format(spec->call, "# %016" PRIx64 "\n%s", fingerprint, script);

    spec->failed |= json_set_string(json_get(spec->document, "postgres"), "launcher", name);
    spec->failed |= json_set_string(spec->document, "postgres_launcher", postgres_encode(spec->call, text));
}

int32_t postgres_publish_launcher(const struct postgres *cluster, const char **waiting)
{
    const char *encoded = json_get_string(json_get(cluster->request, "spec"), "postgres_launcher");
    bool is_needed = false;
    (void)waiting;
    for (size_t i = 0; i < cluster->count; i++)
        is_needed |= !cluster->nodes[i].patroni;
    if (!encoded || !is_needed || !plugin_etcd_has_quorum(cluster->etcd))
        return MEMORIES_OK;

    size_t length;
    const char *text = (const char *)plugin_base64_decode(cluster->call, encoded, strlen(encoded), 0, &length);
    if (!text)
        return plugin_no_memory(cluster->call);

    struct entry entry;
    int32_t code = postgres_get(cluster, LAUNCHER_KEY, &entry);
    if (code || text_equals(entry.value, text))
        return code;
    return postgres_put(cluster, LAUNCHER_KEY, text);
}
