/* file.c - cases that only read the plugin's file */
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "sdk/check/driver/driver.h"
#include "sdk/tool/elf.h"

/* ---- metadata ---------------------------------------------------------------------------------------------------- */

static void compare(struct check *check, json_object *metadata, const char *key, const char *code_says)
{
    const char *file_says = json_get_string(metadata, key);
    if (!file_says || strcmp(file_says, code_says))
        check_fail(check, NULL,
                   "use MEMORIES_PLUGIN, which generates the metadata and the descriptor from the same "
                   "arguments",
                   "the file's metadata has %s=%s, but the plugin's descriptor has %s", key,
                   file_says ? file_says : "(nothing)", code_says);
}

static void compare_description(struct check *check)
{
    AUTO_JSON json_object *description = metadata_description(check->subject->file, NULL);
    AUTO_JSON json_object *described = check_describe(check);
    if (!description)
        check_advise(check, "describe", "embed the description with MEMORIES_PLUGIN_DESCRIPTION",
                     "the file contains no embedded description, so tools can't show the plugin's configuration "
                     "without running it");
    else if (!json_equal(description, described))
        check_fail(check, "describe",
                   "return the text of MEMORIES_PLUGIN_DESCRIPTION as the result of describe (the plugin's slot)",
                   "the description embedded in the file differs from the result of describe (the plugin's slot)");
}

void case_metadata(struct check *check)
{
    const struct plugin *plugin = check->plugin;
    AUTO_JSON json_object *metadata = metadata_read(check->subject->file, NULL);
    if (!metadata) {
        check_advise(check, NULL, "use MEMORIES_PLUGIN from memories/plugin.h, which embeds the metadata",
                     "the file has no metadata, so tools can't identify the plugin without running it");
        return;
    }
    compare(check, metadata, "kind", plugin_kind_name(plugin->kind));
    compare(check, metadata, "name", plugin->name);
    compare(check, metadata, "version", plugin->version);
    compare(check, metadata, "licence", plugin->licence);
    compare(check, metadata, "abi", SHORT_TEXT(32, "%u.%u", plugin->abi_major, plugin->abi_minor));
    compare(check, metadata, "needs", SHORT_TEXT(32, "%u.%u", plugin->abi_major, plugin->abi_minor_needed));
    if (!driver_is(plugin)) /* the kit completes a driver's description when it runs */
        compare_description(check);
}

/* ---- linking ----------------------------------------------------------------------------------------------------- */

/* Libraries that only the core may use: plugins get what they need from the table of services. */
static bool is_of_the_core(const char *library)
{
    return !strncmp(library, "libmemories-core", 16) || !strncmp(library, "libltdl", 7);
}

static void check_exports(struct check *check, const struct elf *elf)
{
    AUTO_BUFFER struct buffer others = { 0 };
    size_t count = 0;
    for (size_t i = 0; i < elf->exported_count; i++)
        if (!strstr(elf->exported[i], "memories_plugin_query") && count++ < 5)
            buffer_printf(&others, "%s%s", count > 1 ? ", " : "", elf->exported[i]);
    if (count)
        check_advise(check, NULL, "compile with -fvisibility=hidden, because two plugins may use the same symbol name",
                     "the plugin exports %zu symbols besides its entry point: %s%s", count,
                     others.failed ? "" : others.data, count > 5 ? ", …" : "");
}

/* Both libraries define json_object_get, and the linker takes the first. */
static void check_json_order(struct check *check, const struct elf *elf)
{
    bool has_jansson = false;
    for (size_t i = 0; i < elf->needed_count; i++) {
        has_jansson = has_jansson || text_begins_with(elf->needed[i], "libjansson.");
        if (has_jansson && text_begins_with(elf->needed[i], "libjson-c."))
            check_advise(check, NULL,
                         "list json-c before Jansson in the linker command; see the section \"Jansson\" in "
                         "memories-kit(3)",
                         "the plugin is linked with Jansson before json-c, so calls to json-c's json_object_get run "
                         "Jansson's function instead");
    }
}

void case_linking(struct check *check)
{
    memories_error *error = NULL;
    struct elf *elf = elf_read(check->subject->file, &error);
    if (!elf) {
        check_fail_error(check, NULL, error);
        return;
    }
    for (size_t i = 0; i < elf->needed_count; i++)
        if (is_of_the_core(elf->needed[i]))
            check_fail(check, NULL,
                       "don't link the plugin with the core's libraries: the core provides its services in struct "
                       "memories_host",
                       "the plugin is linked with %s", elf->needed[i]);
    check_json_order(check, elf);
    check_exports(check, elf);
    if (!elf->bind_now)
        check_advise(check, NULL, "link with -Wl,-z,now (and -Wl,-z,defs)",
                     "the plugin's symbols are resolved lazily, so a missing function ends the program when it is "
                     "first called");
    if (!elf->no_delete)
        check_advise(check, NULL, "link with -Wl,-z,nodelete",
                     "the plugin may be unloaded while a thread still uses its code or data");
    elf_free(elf);
}
