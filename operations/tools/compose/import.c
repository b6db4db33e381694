/* import.c - memories_import: a whole Compose file, see compose.h */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "core/base/argument.h"
#include "core/base/file.h"
#include "operations/config/config.h"
#include "operations/config/rules.h"
#include "operations/tools/compose/compose.h"

#define SERVICES_MAX 1000
#define NAME_LENGTH_MAX 200

/* NULL with an error. */
static json_object *prepare_services(struct import *import)
{
    json_object *services = json_get_object(import->root, "services");
    int count = services ? json_object_object_length(services) : 0;
    if (!count || count > SERVICES_MAX)
        import_fail(import, "services", "specify a Compose file; a memories configuration does not need to be imported",
                    "expected a mapping of 1 to %d services, keyed by name", SERVICES_MAX);
    variables_read_file(import, import_path(import, ".env"), false, import->dotenv);
    json_each_member(import->root, key, value) {
        if (strncmp(key, "x-", 2) != 0)
            variables_interpolate(import, value, key);
    }
    json_each_member(services, name, service) {
        if (!json_object_is_type(service, json_type_object) || strlen(name) > NAME_LENGTH_MAX)
            import_fail(import, import_format(import, "services.%.200s", name),
                        "give the service a short name, and write its settings as a mapping below that name",
                        "expected a service: a mapping with an image");
        environment_normalize(import, service, "environment");
    }
    extends_resolve(import, services);
    return import->error ? NULL : services;
}

static void note_overrides(struct import *import)
{
    const char *dot = strrchr(import->file, '.');
    const char *path =
        dot ? import_format(import, "%.*s.override%s", (int)(dot - import->file), import->file, dot) : "";
    if (!access(import_locate(import, path), F_OK))
        import_note(import, path, "merge both files with `docker compose config`, and import its output",
                    "this file is not read by the import, although Compose would merge it into the main file");
}

/* The services have taken what they need of the definitions of volumes, configs and secrets. */
static void note_the_rest(struct import *import)
{
    static const char *const used[] = { "version", "services", "configs", "secrets" };
    json_object *volumes = import_take(import, import->root, "volumes");
    json_each_member(volumes, name, volume) {
        import_take(import, volume, "name");
        if (compose_is_among(json_get_string(volume, "driver"), "local"))
            import_take(import, volume, "driver");
        leftovers_note(import, volume, import_format(import, "volumes.%.200s", name));
    }
    for (size_t i = 0; i < ARRAY_COUNT(used); i++)
        import_take(import, import->root, used[i]);
    leftovers_note(import, import->root, "");
    note_overrides(import);
}

/* The whole file of a configuration. */
static json_object *convert(struct import *import)
{
    json_object *services = prepare_services(import);
    json_object *file = services ? import_keep(import, json_object_new_object()) : NULL;
    if (!file)
        return NULL;
    const char *project = import_take_text(import, import->root, "name");
    const char *name = project ? import_label(import, project, "") : "";
    import_check(import, json_set_string(file, "topology", import->target->topology));
    if (*name >= 'a')
        import_check(import, json_set_string(file, "name", name));
    else if (project)
        import_note_wrong(import, "name", "a name that begins with a letter");
    json_object *config = json_set_new_object(file, "config");
    import_check(import, json_set_string(config, DEFAULTS_KEY, DEFAULTS_NEWEST));
    services_carry(import, services, config);
    note_the_rest(import);
    return import->error ? NULL : file;
}

/* Reading the text again shows whether it keeps the limits of a configuration. */
static char *answer(struct import *import, json_object *file)
{
    AUTO_FREE char *yaml = config_write_text(file);
    import_check(import, !yaml);
    AUTO_JSON json_object *again =
        yaml
            ? config_parse_text(yaml, strlen(yaml), "the configuration generated from the Compose file", &import->error)
            : NULL;
    AUTO_JSON json_object *result = again ? json_object_new_object() : NULL;
    import_check(import, !result || json_fill(result, JSON_REF("configuration", file), JSON_TEXT("yaml", yaml),
                                              JSON_REF("notes", import->notes), JSON_REF("secrets", import->secrets)));
    return import->error ? NULL : json_result(result, &import->error);
}

static void begin(struct import *import, const char *path)
{
    json_object **const mappings[] = { &import->dotenv, &import->passwords, &import->references,
                                       &import->names,  &import->published, &import->volumes };
    for (size_t i = 0; i < ARRAY_COUNT(mappings); i++)
        *mappings[i] = import_keep(import, json_object_new_object());
    import->notes = import_keep(import, json_object_new_array());
    import->secrets = import_keep(import, json_object_new_array());
    const char *slash = strrchr(path, '/');
    import->directory = import_format(import, "%.*s", slash ? (int)(slash + 1 - path) : 0, path);
    if (utf8_valid_bytes(import->directory, strlen(import->directory)) != strlen(import->directory))
        import_fail(import, "", "run the import from within the file's directory",
                    "the name of the file's directory is not UTF-8");
    size_t bytes = 0;
    AUTO_FREE char *text =
        import->error ? NULL : file_read(import_locate(import, path), CONFIG_BYTES_MAX, &bytes, &import->error);
    if (text)
        import->root = import_keep(import, config_parse_foreign(text, bytes, import->file, &import->error));
}

static const struct import_target *find_target(const char *topology, memories_error **error)
{
    static const struct import_target *const targets[] = { &import_swarm, &import_standalone };
    for (size_t i = 0; i < ARRAY_COUNT(targets); i++)
        if (!strcmp(topology, targets[i]->topology))
            return targets[i];

    error_set(error, MEMORIES_INVALID, "a Compose file can't be imported for the topology \"%s\"", topology);
    error_hint(error, "choose standalone for one server, or swarmed for several");
    return NULL;
}

char *compose_import_as(const char *base, const char *path, const char *topology, memories_error **error)
{
    const struct import_target *target = find_target(topology, error);
    if (!target)
        return NULL;

    AUTO_JSON json_object *kept = json_object_new_array();
    struct import import = { .target = target,
                             .base = base,
                             .file = strcmp(path, "-") ? path : "standard input",
                             .kept = kept,
                             .bytes_left = CONFIG_TEXT_BYTES_MAX,
                             .managers = 1,
                             .workers = 1 };
    begin(&import, path);
    json_object *file = import.error ? NULL : convert(&import);
    char *text = file ? answer(&import, file) : NULL;
    error_move(error, import.error);
    return text;
}

char *compose_import(const char *base, const char *path, memories_error **error)
{
    return compose_import_as(base, path, import_swarm.topology, error);
}

char *memories_import_as(memories_context *context, const char *path, const char *topology, memories_error **error)
{
    if (argument_given(path, "path", error) || argument_given(topology, "topology", error))
        return NULL;
    return compose_import_as(NULL, path, topology, error);
}

char *memories_import(memories_context *context, const char *path, memories_error **error)
{
    return argument_given(path, "path", error) ? NULL : compose_import(NULL, path, error);
}
