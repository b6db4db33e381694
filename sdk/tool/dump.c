/* dump.c - the command dump: describes a plugin's file without running its code */
#include <stdio.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "common/base/buffer.h"
#include "common/product/wrap.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/descriptor.h"
#include "core/loader/loader.h"
#include "sdk/tool/elf.h"
#include "sdk/tool/tool.h"

/* Everything that is printed about one file. */
struct dump {
    const char *path;
    json_object *metadata;
    json_object *description; /* NULL: the file has no description in it */
    struct elf *elf;          /* NULL: it is made for another machine, or is not a shared object */
    memories_error *unfit;    /* why this core can't run it; NULL: it can, according to the version numbers */
};

static void dump_clear(struct dump *dump)
{
    json_object_put(dump->metadata);
    json_object_put(dump->description);
    elf_free(dump->elf);
    memories_error_free(dump->unfit);
}

static int dump_read(struct dump *dump, memories_error **error)
{
    dump->metadata = metadata_read(dump->path, error);
    if (!dump->metadata) {
        if (error && memories_error_code(*error) == MEMORIES_NOT_FOUND && !memories_error_cause(*error))
            error_hint(error, plugin_is_program(dump->path)
                                  ? "an executable plugin must be run to get its metadata: see `memories plugins`"
                                  : "the file is not a plugin, or was built without MEMORIES_PLUGIN from "
                                    "memories/plugin.h");
        return MEMORIES_FAILED;
    }
    dump->description = metadata_description(dump->path, NULL);
    if (!object_check(dump->path, NULL))
        dump->elf = elf_read(dump->path, NULL);
    descriptor_check_metadata(dump->path, dump->metadata, &dump->unfit);
    return 0;
}

/* ---- --deps ------------------------------------------------------------------------------------------------------ */

/* A package of the core provides the virtual package memories-plugin-abi-MAJOR in the version MAJOR.MINOR. */
static int print_dependency(const struct tool_request *request, const struct dump *dump)
{
    const char *form = request->values[TOOL_OPTION_DEPS] ? request->values[TOOL_OPTION_DEPS] : "deb";
    const char *needs = json_get_string(dump->metadata, "needs");
    int major = (int)strcspn(needs, ".");
    if (!strcmp(form, "deb"))
        printf("memories-plugin-abi-%.*s (>= %s)\n", major, needs, needs);
    else if (!strcmp(form, "rpm"))
        printf("memories-plugin-abi-%.*s >= %s\n", major, needs, needs);
    else
        return tool_report_usage(request, "--deps: \"%s\" is neither deb nor rpm", form);
    return TOOL_OK;
}

static int print_schema(const struct tool_request *request, const struct dump *dump)
{
    json_object *schema = json_get_object(dump->description, "schema");
    if (schema)
        return tool_print_json(request, schema);
    memories_error *error = NULL;
    error_set(&error, MEMORIES_NOT_FOUND, "%s contains no embedded schema", dump->path);
    error_hint(&error,
               "the plugin's author can embed the schema with MEMORIES_PLUGIN_DESCRIPTION; `memories plugins` gets "
               "it by running the plugin");
    return tool_report(request, error);
}

/* ---- JSON -------------------------------------------------------------------------------------------------------- */

static json_object *name_list(const char *const *names, size_t count)
{
    AUTO_JSON json_object *list = json_object_new_array();
    for (size_t i = 0; i < count; i++)
        if (json_add_string(list, names[i]))
            return NULL;
    return STEAL(list);
}

static int copy_metadata(json_object *document, json_object *metadata)
{
    static const char *const keys[] = { "kind", "name", "version", "licence", "abi", "needs" };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (json_set_string(document, keys[i], json_get_string(metadata, keys[i])))
            return MEMORIES_NO_MEMORY;
    return 0;
}

static int print_document(const struct tool_request *request, const struct dump *dump)
{
    AUTO_JSON json_object *document = json_object_new_object();
    json_object *libraries = dump->elf ? name_list(dump->elf->needed, dump->elf->needed_count) : NULL;
    if (!document || (dump->elf && !libraries) || json_set_string(document, "file", dump->path) ||
        copy_metadata(document, dump->metadata) || json_set_bool(document, "fits", !dump->unfit) ||
        json_set(document, "libraries", libraries) || json_set(document, "description", json_ref(dump->description)))
        return tool_report_no_memory(request);
    return tool_print_json(request, document);
}

/* ---- For people -------------------------------------------------------------------------------------------------- */

static char *resource_types(json_object *description)
{
    struct buffer text = { 0 };
    json_each_member(json_get_object(description, "resource_types"), name, type)
        buffer_printf(&text, "%s%s%s", text.length ? ", " : "", name,
                      json_get_bool(type, "is_node", false) ? " (a node)" : "");
    return buffer_take(&text);
}

/* Describes the values of a property: "string: auto, process, namespace". */
static char *what_it_takes(json_object *property)
{
    struct buffer text = { 0 };
    json_object *choices = json_get_array(property, "enum");
    buffer_add(&text, json_get_string_or(property, "type", "see --schema"));
    for (size_t i = 0; i < json_count(choices); i++)
        buffer_printf(&text, "%s%s", i ? ", " : ": ", json_string_at(choices, i));
    return buffer_take(&text);
}

static void print_properties(json_object *properties)
{
    json_each_member(properties, name, property) {
        AUTO_FREE char *takes = what_it_takes(property);
        const char *says = json_get_string(property, "description");
        text_format_line(stdout, "  ", "%s (%s)%s%s", name, takes ? takes : "", says ? ": " : "", says ? says : "");
    }
}

static void print_actions(const struct dump *dump)
{
    static const char *const before_actions[] = { "1.0", "1.1", "1.2", NULL };
    if (!json_says(dump->metadata, "kind", "topology") ||
        text_is_listed(json_get_string(dump->metadata, "abi"), before_actions))
        return;
    json_each_member(json_get_object(dump->description, "actions"), name, action) {
        const char *summary = json_get_string(action, "summary");
        const char *effect = json_get_bool(action, "changes", true) ? "changes" : "read-only";
        text_format_line(stdout, "Action: ", "%s (%s)%s%s", name, effect, summary ? ": " : "", summary ? summary : "");
        print_properties(json_get_object(json_get_object(action, "schema"), "properties"));
    }
}

static int print_people(const struct dump *dump)
{
    AUTO_JSON json_object *needed = dump->elf ? name_list(dump->elf->needed, dump->elf->needed_count) : NULL;
    AUTO_FREE char *libraries = json_join(needed, NULL, ", ", SIZE_MAX);
    AUTO_FREE char *types = resource_types(dump->description);
    tool_print_field("File", dump->path);
    tool_print_field("Kind", json_get_string(dump->metadata, "kind"));
    tool_print_field("Name", json_get_string(dump->metadata, "name"));
    tool_print_field("Version", json_get_string(dump->metadata, "version"));
    tool_print_field("Licence", json_get_string(dump->metadata, "licence"));
    tool_print_field("Summary", json_get_string(dump->description, "summary"));
    tool_print_field("Built for plugin ABI", json_get_string(dump->metadata, "abi"));
    tool_print_field("Needs plugin ABI", json_get_string(dump->metadata, "needs"));
    wrap_printf(stdout, "This memories: plugin ABI %u.%u, %s\n", MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR,
                dump->unfit ? memories_error_message(dump->unfit) : "which is compatible");
    tool_print_field("Libraries", libraries);
    tool_print_field("Resource types", types);
    json_object *properties = json_get_object(json_get_object(dump->description, "schema"), "properties");
    if (json_first_entry(properties))
        puts("Configuration:");
    print_properties(properties);
    print_actions(dump);
    return TOOL_OK;
}

int tool_dump(const struct tool_request *request)
{
    __attribute__((cleanup(dump_clear))) struct dump dump = { .path = request->arguments[0] };
    memories_error *error = NULL;
    if (dump_read(&dump, &error))
        return tool_report(request, error);
    if (tool_has(request, TOOL_OPTION_DEPS))
        return print_dependency(request, &dump);
    if (tool_has(request, TOOL_OPTION_SCHEMA))
        return print_schema(request, &dump);
    return tool_has(request, TOOL_OPTION_JSON) ? print_document(request, &dump) : print_people(&dump);
}
