/* descriptor.c - checks and copies what a plugin's query function returned, see descriptor.h */
#include "core/loader/descriptor.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "core/base/argument.h"
#include "core/base/json.h"
#include "core/loader/slot.h"

/* The sizes of the structs in ABI 1.0. All later fields are optional. */
#define DESCRIPTOR_BYTES_1_0 END_OF(memories_plugin_descriptor, ops)
#define PROVIDER_BYTES_1_0 END_OF(memories_provider_ops, logs)
#define TOPOLOGY_BYTES_1_0 END_OF(memories_topology_ops, status)

static const char defect_hint[] = "the file is damaged or was built incorrectly: reinstall or rebuild the plugin";

static enum load_failure check_version(const char *path, unsigned major, unsigned minor, unsigned needed_minor,
                                       memories_error **error)
{
    if (major != MEMORIES_ABI_MAJOR)
        return refuse(LOAD_OTHER_MAJOR, path,
                      "use a build of this plugin that matches the plugin ABI of this version of memories", error,
                      "the plugin was built for plugin ABI %u.%u, expected %u.x", major, minor, MEMORIES_ABI_MAJOR);
    if (needed_minor > MEMORIES_ABI_MINOR)
        return refuse(LOAD_NEEDS_NEWER_CORE, path, "upgrade memories, or use an older version of this plugin", error,
                      "the plugin requires plugin ABI %u.%u or later, but this version of memories has %u.%u", major,
                      needed_minor, MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR);
    return LOAD_OK;
}

static unsigned minor_of(const char *version)
{
    return (unsigned)strtoul(strchr(version, '.') + 1, NULL, 10);
}

enum load_failure descriptor_check_metadata(const char *path, json_object *metadata, memories_error **error)
{
    const char *abi = json_get_string(metadata, "abi"), *needs = json_get_string(metadata, "needs");
    return check_version(path, (unsigned)strtoul(abi, NULL, 10), minor_of(abi), minor_of(needs), error);
}

enum load_failure descriptor_check_name(const char *path, uint32_t kind, const char *name,
                                        const struct plugin_file_name *file, memories_error **error)
{
    if (kind == file->kind && !strcmp(name, file->name))
        return LOAD_OK;
    AUTO_FREE char *hint = plugin_name_is_valid(name)
                               ? text_format("the plugin's file must be named %s-%s.so", plugin_kind_name(kind), name)
                               : NULL;
    return refuse(LOAD_NAME_MISMATCH, path, hint ? hint : defect_hint, error,
                  "the plugin identifies itself as %s \"%.40s\", but its file name says %s \"%s\"",
                  plugin_kind_name(kind), name, plugin_kind_name(file->kind), file->name);
}

static enum load_failure check_head(const char *path, const struct memories_plugin_descriptor *descriptor,
                                    memories_error **error)
{
    if (descriptor->magic != MEMORIES_PLUGIN_MAGIC)
        return refuse(LOAD_NOT_A_PLUGIN, path, defect_hint, error,
                      "the plugin's descriptor begins with the magic number 0x%08x, expected 0x%08x", descriptor->magic,
                      MEMORIES_PLUGIN_MAGIC);
    enum load_failure failure =
        check_version(path, descriptor->abi_major, descriptor->abi_minor, descriptor->abi_minor_needed, error);
    if (failure)
        return failure;
    if (descriptor->kind != MEMORIES_PLUGIN_PROVIDER && descriptor->kind != MEMORIES_PLUGIN_TOPOLOGY)
        return refuse(LOAD_NOT_A_PLUGIN, path, defect_hint, error,
                      "the plugin's descriptor is of kind %u, expected %u (provider) or %u (topology)",
                      descriptor->kind, MEMORIES_PLUGIN_PROVIDER, MEMORIES_PLUGIN_TOPOLOGY);
    if (descriptor->descriptor_size < DESCRIPTOR_BYTES_1_0)
        return refuse(LOAD_TRUNCATED, path, defect_hint, error,
                      "the plugin's descriptor has %u bytes, expected at least %zu", descriptor->descriptor_size,
                      DESCRIPTOR_BYTES_1_0);
    return LOAD_OK;
}

static enum load_failure check_texts(const char *path, const struct memories_plugin_descriptor *descriptor,
                                     memories_error **error)
{
    const char *missing = !descriptor->name      ? "name"
                          : !descriptor->version ? "version"
                          : !descriptor->licence ? "licence"
                                                 : NULL;
    return missing ? refuse(LOAD_TRUNCATED, path, defect_hint, error, "the plugin's descriptor has no %s", missing)
                   : LOAD_OK;
}

/* Copies the plugin's table, as far as both sides know it. The rest of the copy stays zero. */
static enum load_failure copy_ops(const char *path, const struct memories_plugin_descriptor *descriptor,
                                  struct plugin *plugin, memories_error **error)
{
    bool provider = descriptor->kind == MEMORIES_PLUGIN_PROVIDER;
    size_t least = provider ? PROVIDER_BYTES_1_0 : TOPOLOGY_BYTES_1_0;
    size_t known = provider ? sizeof plugin->ops.provider : sizeof plugin->ops.topology;
    if (!descriptor->ops)
        return refuse(LOAD_TRUNCATED, path, defect_hint, error, "the plugin's descriptor has no table of operations");
    if (descriptor->ops_size < least)
        return refuse(LOAD_TRUNCATED, path, defect_hint, error,
                      "the plugin's descriptor gives the size of its table of operations as %u bytes, expected at "
                      "least %zu",
                      descriptor->ops_size, least);
    uint32_t size;
    memcpy(&size, descriptor->ops, sizeof size);
    if (size < least)
        return refuse(LOAD_TRUNCATED, path, defect_hint, error,
                      "the plugin's table of operations has %u bytes, expected at least %zu", size, least);
    if (size > descriptor->ops_size)
        size = descriptor->ops_size;
    memset(&plugin->ops, 0, sizeof plugin->ops);
    memcpy(&plugin->ops, descriptor->ops, size < known ? size : known);
    return LOAD_OK;
}

static enum load_failure check_slots(const char *path, const struct plugin *plugin, memories_error **error)
{
    struct buffer missing = { 0 };
    array_each(loader_slots, loader_slot_count, slot)
        if (slot->kind == plugin->kind && slot->required && !slot_is_filled(plugin, slot))
            buffer_printf(&missing, "%s%s", missing.length ? ", " : "", slot->name);
    AUTO_FREE char *names = buffer_take(&missing);
    if (names && !*names)
        return LOAD_OK;
    return refuse(LOAD_MISSING_SLOT, path,
                  "the plugin's author must add the callbacks that plugin.h marks as required (R)", error,
                  "the plugin lacks operations that every %s must have: %s", plugin_kind_name(plugin->kind),
                  names ? names : "");
}

enum load_failure descriptor_take(const struct memories_plugin_descriptor *descriptor,
                                  const struct plugin_file_name *file, struct plugin *plugin, memories_error **error)
{
    const char *path = plugin->path;
    enum load_failure failure = FIRST_FAILURE(check_head(path, descriptor, error), check_texts(path, descriptor, error),
                                              copy_ops(path, descriptor, plugin, error));
    if (failure)
        return failure;
    plugin->kind = descriptor->kind;
    plugin->abi_major = descriptor->abi_major;
    plugin->abi_minor = descriptor->abi_minor;
    plugin->abi_minor_needed = descriptor->abi_minor_needed;
    plugin->thread_model = descriptor->thread_model;
    failure = check_slots(path, plugin, error);
    if (!failure)
        failure = descriptor_check_name(path, descriptor->kind, descriptor->name, file, error);
    if (failure)
        return failure;
    if (!text_keep(&plugin->name, descriptor->name) || !text_keep(&plugin->version, descriptor->version) ||
        !text_keep(&plugin->licence, descriptor->licence) || !text_keep(&plugin->homepage, descriptor->homepage)) {
        error_no_memory(error);
        return LOAD_LINK;
    }
    return LOAD_OK;
}

void descriptor_clear(struct plugin *plugin)
{
    free(STEAL(plugin->name));
    free(STEAL(plugin->version));
    free(STEAL(plugin->licence));
    free(STEAL(plugin->homepage));
}
