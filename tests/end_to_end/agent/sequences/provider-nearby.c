/* provider-nearby.c - the provider `local` under another name, so that nodes which really run can be in a shared state
 */
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>

#include <memories/plugin.h>

static struct memories_provider_ops ops;

/* MEMORIES_TEST_LOCAL_PLUGIN names its file. Without it this plugin has no slots, and is refused. */
__attribute__((constructor)) static void borrow_slots(void)
{
    const char *path = getenv("MEMORIES_TEST_LOCAL_PLUGIN");
    void *library = path ? dlopen(path, RTLD_NOW) : NULL;
    void *symbol = library ? dlsym(library, "provider_local_LTX_memories_plugin_query") : NULL;
    const struct memories_plugin_descriptor *(*query)(void);
    memcpy(&query, &symbol, sizeof query);
    if (query)
        memcpy(&ops, query()->ops, sizeof ops);
}

MEMORIES_PLUGIN(provider, nearby, "1.0.0", "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 0, &ops, sizeof ops)
