/* keys.c - checks the keys below config.postgres, and plans the packages for them, see postgresql.h */
#include <string.h>

#include "plugins/common/postgresql/postgresql.h"

/* Nodes on this machine share its memory with each other, and with its user. */
#define LOCAL_MEMORY_DIVISOR 4

/* node/scripts/install_postgresql.sh */
extern const char script_install_postgresql[];

static const char reserved_parameters[] =
    " cluster_name config_file data_directory fsync full_page_writes hba_file hot_standby ident_file listen_addresses"
    " password_encryption port primary_conninfo primary_slot_name ssl ssl_cert_file ssl_key_file synchronous_commit"
    " synchronous_standby_names unix_socket_directories wal_log_hints ";

static int32_t check_parameter(struct memories_call *call, const char *name, const char *value)
{
    const char *where = plugin_format(call, "config.postgres.parameters.%s", name);
    const char *word = plugin_format(call, " %s ", name);
    if (!*name || name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_.")])
        return plugin_fail(call, MEMORIES_INVALID, where, "write the name in lower case, like work_mem",
                           "\"%s\" is not a valid PostgreSQL parameter name", name);
    if (word && strstr(reserved_parameters, word))
        return plugin_fail(call, MEMORIES_INVALID, where, "remove the parameter",
                           "the parameter %s can't be set: access, replication or durability depend on its value",
                           name);
    if (value && strpbrk(value, "\r\n"))
        return plugin_fail(call, MEMORIES_INVALID, where, "write the value on one line", "the value has a line break");
    return word ? MEMORIES_OK : plugin_no_memory(call);
}

void postgresql_plan_archive(struct spec *spec, const char *service, const char *directory, int port)
{
    if (!json_get(spec->document, "archive"))
        return;
    json_object *database = json_ensure_object(json_get(spec->document, "archive"), "database");
    spec->failed |= json_set_string(database, "service", service) || json_set_int(database, "port", port) ||
                    json_set_string(database, "directory", directory);
}

int32_t postgresql_plan(struct spec *spec)
{
    static const char *const keys[] = { "version", "extensions", "locale", "parameters", "trust_backups", NULL };
    json_object *config = json_get_object(spec->config, "postgres"), *parameters = json_get(config, "parameters");
    json_object *settings = json_set_new_object(spec->document, "postgres");
    spec->failed |= json_take_members(settings, config, keys);
    if (json_get_bool(spec->request, "on_this_machine", false))
        spec->failed |= json_set_int(settings, "memory_divisor", LOCAL_MEMORY_DIVISOR);
    if (json_get(spec->document, "archive"))
        spec->failed |= json_set_bool(settings, "is_archived", true);
    if (!parameters)
        return MEMORIES_OK;
    json_object_object_foreach(parameters, name, value) {
        int32_t code = check_parameter(spec->call, name, json_object_get_string(value));
        if (code)
            return code;
    }
    return MEMORIES_OK;
}

/* The holder's list may be shared with the configuration. */
static void append(struct spec *spec, json_object *holder, const char *key, json_object *element)
{
    json_object *list = json_object_new_array();
    spec->failed |= json_add_all(list, json_get_array(holder, key));
    spec->failed |= json_add(list, element);
    spec->failed |= json_set_new(holder, key, list);
}

static void add_package(struct spec *spec, json_object *holder, const char *name, const char *command)
{
    if (json_find(json_get_array(holder, "packages"), "name", name))
        return;
    json_object *package = json_object_new_object();
    spec->failed |= json_set_string(package, "name", name);
    SPEC_ADD_WORDS(spec, json_set_new_array(package, "commands"), command);
    append(spec, holder, "packages", package);
}

/* A provider disables the units of the packages that are named, and postgresql-common has the one that starts the
 * distribution's own cluster. A host that has any version has the command, and gets nothing. */
void postgresql_plan_packages(struct spec *spec, json_object *holder, bool installs_late)
{
    struct memories_call *call = spec->call;
    json_object *config = json_get_object(spec->config, "postgres"), *extensions = json_get(config, "extensions");
    int version = (int)json_get_int(config, "version", 0);
    bool is_pgdg = json_says(config, "repository", "pgdg"), is_late = version && (installs_late || is_pgdg);
    if (version && !is_late)
        add_package(spec, holder, plugin_format(call, "postgresql-%d", version),
                    plugin_format(call, "/usr/lib/postgresql/%d/bin/postgres", version));
    else
        add_package(spec, holder, "postgresql", "pg_ctlcluster");
    add_package(spec, holder, "postgresql-common", "pg_ctlcluster");
    if (!is_late && !json_count(extensions))
        return;
    bool is_here =
        json_get_bool(spec->request, "on_this_machine", false) && !json_says(spec->config, "isolation", "machine");
    const char *source = is_pgdg ? "pgdg" : "distribution";
    json_object *command = json_object_new_array();
    SPEC_ADD_WORDS(spec, command, "sh", "-c", script_install_postgresql, "sh", is_here ? "none" : source,
                   plugin_format(call, "%d", version));
    spec->failed |= json_add_all(command, extensions);
    append(spec, holder, "commands", command);
}
