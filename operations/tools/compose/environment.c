/* environment.c - `environment` and `env_file` of a service, see compose.h */
#include <string.h>

#include "operations/tools/compose/compose.h"

void environment_normalize(struct import *import, json_object *mapping, const char *member)
{
    json_object *list = json_get_array(mapping, member);
    if (!list)
        return;
    json_object *variables = json_object_new_object();
    json_each(list, element) {
        const char *line = compose_text(element);
        const char *equals = line ? strchr(line, '=') : NULL;
        const char *name = equals ? import_format(import, "%.*s", (int)(equals - line), line) : line;
        import_check(import, json_set_string(variables, name ? name : "", equals ? equals + 1 : NULL));
    }
    import_check(import, json_set_new(mapping, member, variables));
}

static void read_files(struct import_service *service, json_object *variables)
{
    struct import *import = service->import;
    json_object *files = import_take_list(import, service->from, "env_file");
    const char *key = import_format(import, "%s.env_file", service->key);
    json_each(files, entry) {
        const char *path = compose_text(entry) ? compose_text(entry) : json_get_string(entry, "path");
        const char *required = json_get_string(entry, "required");
        bool is_raw = compose_is_among(json_get_string(entry, "format"), "raw");
        if (!path)
            import_note_wrong(import, key, "the path of a file");
        else if (!variables_read_file(import, import_path(import, path), is_raw, variables) &&
                 (!required || compose_is_true(required)))
            import_note(import, key, "create the file and import again",
                        "there is no file %s, so its variables are missing", import_path(import, path));
    }
}

static bool is_variable(const char *name)
{
    for (const char *at = name; *at; at++)
        if ((unsigned char)*at <= ' ' || *at == '=' || *at == 0x7F)
            return false;
    return *name;
}

/* The note does not quote such a name, which may be anything, a password too. */
static void drop_wrong_names(struct import *import, json_object *variables, const char *key)
{
    json_object *names = import_keep(import, json_keys(variables));
    json_each_string(names, name) {
        if (is_variable(name))
            continue;
        import_note_wrong(import, key, "NAME=VALUE for each variable");
        json_object_object_del(variables, name);
    }
}

/* A variable without a value has the one that it has here, or is left out. */
void environment_take(struct import *import, json_object *mapping, const char *key, const char *member,
                      json_object *variables)
{
    json_object *given = json_get_object(mapping, member) ? import_take(import, mapping, member) : NULL;
    json_each_member(given, name, value) {
        const char *text = value ? compose_text(value) : variables_get(import, name);
        json_object_object_del(variables, name);
        if (text || !is_variable(name))
            import_check(import, json_set_string(variables, name, text));
        else if (value)
            import_note_wrong(import, import_format(import, "%s.%s.%s", key, member, name), "a text");
        else
            import_note(import, import_format(import, "%s.%s.%s", key, member, name),
                        "if the service needs the variable, add it under the key `environment`",
                        "the variable has no value, and is not imported");
    }

    drop_wrong_names(import, variables, import_format(import, "%s.%s", key, member));
}

void environment_carry(struct import_service *service)
{
    struct import *import = service->import;
    json_object *variables = import_keep(import, json_object_new_object());
    if (!variables)
        return;
    read_files(service, variables);
    environment_take(import, service->from, service->key, "environment", variables);
    json_each_member(variables, name, value) {
        import_check(import, json_set(json_ensure_object(service->to, "environment"), name, json_ref(value)));
        passwords_remember(import, name, json_object_get_string(value));
    }
}
