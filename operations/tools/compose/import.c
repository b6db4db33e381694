/* import.c - memories_import: a whole Compose file, service by service, see compose.h */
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

/* ---- Services ---- */

/* Compose starts a service with profiles only if COMPOSE_PROFILES names one of them. */
static bool is_enabled(struct import *import, json_object *from, const char *key)
{
    json_object *profiles = import_take_list(import, from, "profiles");
    const char *chosen = json_count(profiles) ? variables_get(import, "COMPOSE_PROFILES") : "*";
    chosen = import_format(import, ",%s,", chosen ? chosen : "");
    bool is_chosen = strstr(chosen, ",*,");
    for (size_t i = 0; !is_chosen && i < json_count(profiles); i++) {
        const char *profile = compose_text(json_object_array_get_idx(profiles, i));
        is_chosen = profile && strstr(chosen, import_format(import, ",%s,", profile));
    }
    if (!is_chosen)
        import_note(import, import_format(import, "%s.profiles", key), "name it in COMPOSE_PROFILES, and import again",
                    "the service is left out: none of its profiles is chosen");
    return is_chosen;
}

/* names: {name: true} of the services so far. */
static void carry_name(struct import_service *service, json_object *names)
{
    struct import *import = service->import;
    const char *label = import_label(import, service->name, "service"), *name = label;
    json_object *all = json_get(import->root, "services");
    for (unsigned number = 2; !import->error; number++) {
        if (!json_get(names, name) && (!strcmp(name, service->name) || !json_get(all, name)))
            break;
        name = import_format(import, "%s-%u", label, number);
    }
    import_check(import, json_set_bool(names, name, true) || json_set_string(service->to, "name", name));
    if (strcmp(name, service->name) != 0)
        import_note(import, service->key, "use the new name wherever another service names this one",
                    "it is called %s: a name has only lower-case letters, digits and hyphens", name);
    if (compose_is_among(json_get_string(service->from, "container_name"), name))
        import_take(import, service->from, "container_name");
}

/* Others wait for the end of a service that runs once, and the swarm would take that end for a failure. */
static bool runs_once(struct import *import, const char *name)
{
    json_each_member(json_get(import->root, "services"), other, service) {
        const char *condition = json_get_string(json_get(json_get(service, "depends_on"), name), "condition");
        if (compose_is_among(condition, "service_completed_successfully"))
            return true;
    }
    return false;
}

static void carry_service(struct import_service *service, json_object *names)
{
    struct import *import = service->import;
    carry_name(service, names);
    container_carry(service);
    environment_carry(service);
    ports_carry(service);
    mounts_carry(service);
    scheduling_carry(service);
    leftovers_note(import, service->from, service->key);
    if (!runs_once(import, service->name) || json_get(service->to, "mode"))
        return;
    import_check(import, json_set_int(service->to, "replicas", 0));
    import_note(import, service->key, "run its command with memories exec, or at the start of a service that needs it",
                "it has no replicas: it is meant to run once, and a task that ends is started again");
}

static void carry_services(struct import *import, json_object *from, json_object *config)
{
    AUTO_FREE struct import_service *services = calloc((size_t)json_object_object_length(from) + 1, sizeof *services);
    json_object *names = import_keep(import, json_object_new_object());
    size_t count = 0;
    import_check(import, !services || !json_set_new_array(config, "services"));
    json_each_member(from, name, service) {
        const char *key = import_format(import, "services.%s", name);
        if (!services || import->error || !is_enabled(import, service, key))
            continue;
        services[count] =
            (struct import_service){ import, name, key, service, import_append(import, config, "services") };
        if (!import->error)
            carry_service(&services[count++], names);
    }
    for (size_t i = 0; i < count; i++)
        passwords_hide(&services[i]);
}

/* ---- The file ---- */

/* NULL with an error. */
static json_object *prepare_services(struct import *import)
{
    json_object *services = json_get_object(import->root, "services");
    int count = services ? json_object_object_length(services) : 0;
    if (!count || count > SERVICES_MAX)
        import_fail(import, "services", "give a Compose file; a configuration of memories needs no import",
                    "expected a mapping of 1 to %d services by their names", SERVICES_MAX);
    variables_read_file(import, import_path(import, ".env"), false, import->dotenv);
    json_each_member(import->root, key, value) {
        if (strncmp(key, "x-", 2) != 0)
            variables_interpolate(import, value, key);
    }
    json_each_member(services, name, service) {
        if (!json_object_is_type(service, json_type_object) || strlen(name) > NAME_LENGTH_MAX)
            import_fail(import, import_format(import, "services.%.200s", name), "write its keys below a short name",
                        "expected a service: a mapping with an image");
        environment_normalize(import, service);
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
        import_note(import, path, "merge both with `docker compose config`, and import what that prints",
                    "this file is not read");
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
    import_check(import, json_set_string(file, "topology", "swarmed"));
    if (*name >= 'a')
        import_check(import, json_set_string(file, "name", name));
    else if (project)
        import_note_wrong(import, "name", "a name that begins with a letter");
    json_object *config = json_set_new_object(file, "config");
    import_check(import, json_set_string(config, DEFAULTS_KEY, DEFAULTS_NEWEST));
    json_object *swarm = json_set_new_object(config, "swarm");
    carry_services(import, services, config);
    import_check(import, json_set_int(swarm, "manager_nodes", import->managers) ||
                             json_set_int(swarm, "worker_nodes", import->workers));
    note_the_rest(import);
    return import->error ? NULL : file;
}

/* Reading the text again shows whether it keeps the limits of a configuration. */
static char *answer(struct import *import, json_object *file)
{
    AUTO_FREE char *yaml = config_write_text(file);
    import_check(import, !yaml);
    AUTO_JSON json_object *again =
        yaml ? config_parse_text(yaml, strlen(yaml), "the configuration for it", &import->error) : NULL;
    AUTO_JSON json_object *result = again ? json_object_new_object() : NULL;
    import_check(import, !result || json_fill(result, JSON_REF("configuration", file), JSON_TEXT("yaml", yaml),
                                              JSON_REF("notes", import->notes), JSON_REF("secrets", import->secrets)));
    return import->error ? NULL : json_result(result, &import->error);
}

static void begin(struct import *import, const char *path)
{
    json_object **const mappings[] = { &import->dotenv, &import->passwords, &import->references, &import->published,
                                       &import->volumes };
    for (size_t i = 0; i < ARRAY_COUNT(mappings); i++)
        *mappings[i] = import_keep(import, json_object_new_object());
    import->notes = import_keep(import, json_object_new_array());
    import->secrets = import_keep(import, json_object_new_array());
    const char *slash = strrchr(path, '/');
    import->directory = import_format(import, "%.*s", slash ? (int)(slash + 1 - path) : 0, path);
    if (utf8_valid_bytes(import->directory, strlen(import->directory)) != strlen(import->directory))
        import_fail(import, "", "import it from within its directory", "the name of its directory is not UTF-8");
    size_t bytes = 0;
    AUTO_FREE char *text =
        import->error ? NULL : file_read(import_locate(import, path), CONFIG_BYTES_MAX, &bytes, &import->error);
    if (text)
        import->root = import_keep(import, config_parse_foreign(text, bytes, import->file, &import->error));
}

char *compose_import(const char *base, const char *path, memories_error **error)
{
    AUTO_JSON json_object *kept = json_object_new_array();
    struct import import = { .base = base,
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

char *memories_import(memories_context *context, const char *path, memories_error **error)
{
    return argument_given(path, "path", error) ? NULL : compose_import(NULL, path, error);
}
