/* definition.c - node.json as the supervisor uses it (docs/internals/local-node.md) */
#include "plugins/providers/local/node/definition.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/cgroup.h"

#define DEFINITION_VERSION 1

/* The state of reading, for functions that read one member. The first mistake fills the error; after that they do
 * nothing. */
struct reader {
    const char *path;
    struct problem *error;
    int32_t failed;
};

static void wrong(struct reader *reader, const char *where, const char *key, const char *expected)
{
    if (reader->failed)
        return;
    reader->failed = problem_set(reader->error, MEMORIES_INVALID, "%s/" NODE_DEFINITION_FILE ": %s%s%s is not %s",
                                 reader->path, where, *where ? "." : "", key, expected);
}

/* Returns `memory`, which was just allocated; NULL is a failure. */
static void *keep(struct reader *reader, void *memory)
{
    if (!memory && !reader->failed)
        reader->failed = problem_set(reader->error, MEMORIES_NO_MEMORY,
                                     "out of memory reading %s/" NODE_DEFINITION_FILE, reader->path);
    return memory;
}

/* A text member, borrowed; NULL when it is absent or null. */
static const char *read_text(struct reader *reader, json_object *from, const char *where, const char *key)
{
    json_object *value = json_object_object_get(from, key);
    if (!value)
        return NULL;
    if (json_object_is_type(value, json_type_string) &&
        strlen(json_object_get_string(value)) == (size_t)json_object_get_string_len(value))
        return json_object_get_string(value);
    wrong(reader, where, key, "a text");
    return NULL;
}

static int64_t read_number(struct reader *reader, json_object *from, const char *where, const char *key,
                           int64_t otherwise, int64_t maximum)
{
    json_object *value = json_object_object_get(from, key);
    if (!value)
        return otherwise;
    int64_t number = json_object_get_int64(value);
    if (json_object_is_type(value, json_type_int) && number >= 0 && number <= maximum)
        return number;
    wrong(reader, where, key, SHORT_TEXT(64, "a number from 0 to %" PRId64, maximum));
    return otherwise;
}

/* Reads a required member of a type. */
static json_object *read_part(struct reader *reader, json_object *from, const char *where, const char *key,
                              json_type type)
{
    json_object *value = json_object_object_get(from, key);
    if (value && json_object_is_type(value, type))
        return value;
    wrong(reader, where, key, type == json_type_array ? "a list" : "an object");
    return NULL;
}

static json_object *read_optional(struct reader *reader, json_object *from, const char *where, const char *key,
                                  json_type type)
{
    return json_get(from, key) ? read_part(reader, from, where, key, type) : NULL;
}

static char **read_command(struct reader *reader, json_object *from, const char *where, const char *key)
{
    size_t count = json_count(from);
    char **command = keep(reader, calloc(count + 1, sizeof *command));
    if (!command)
        return NULL;
    for (size_t i = 0; i < count && !reader->failed; i++) {
        json_object *word = json_object_array_get_idx(from, i);
        if (!json_object_is_type(word, json_type_string))
            wrong(reader, where, key, "a list of strings");
        else
            command[i] = keep(reader, strdup(json_object_get_string(word)));
    }
    if (!count || (command[0] && !*command[0]))
        wrong(reader, where, key, "a program and its arguments");
    return command;
}

/* The machine's directories that the node replaces by its own. */
static char **read_directories(struct reader *reader, json_object *from, const char *key)
{
    json_object *list = json_object_object_get(from, key);
    if (!list)
        return NULL;
    char **directories = read_command(reader, list, "bootstrap", key);
    for (char **one = directories; one && *one && !reader->failed; one++)
        if (**one != '/' || !strcmp(*one, "/") || strstr(*one, "/.."))
            wrong(reader, "bootstrap", key, "a list of absolute paths");
    return directories;
}

static char **read_environment(struct reader *reader, json_object *from, const char *where)
{
    json_object *variables = read_optional(reader, from, where, "environment", json_type_object);
    size_t count = variables ? (size_t)json_object_object_length(variables) : 0;
    char **environment = keep(reader, calloc(count + 1, sizeof *environment)), **next = environment;
    json_each_member(variables, name, value) {
        if (!*name || strchr(name, '=') || !json_object_is_type(value, json_type_string))
            wrong(reader, where, "environment", "an object of variables with string values");
        if (!reader->failed)
            *next++ = keep(reader, text_format("%s=%s", name, json_object_get_string(value)));
    }
    return environment;
}

/* Service names are file names too. */
static bool service_name_valid(const char *name)
{
    if (!*name || *name == '.' || strlen(name) > 100 || !strcmp(name, "commands") || !strcmp(name, "supervisor"))
        return false;
    for (; *name; name++)
        if (!isalnum((unsigned char)*name) && !strchr("._-", *name))
            return false;
    return true;
}

static enum restart_policy read_restart(struct reader *reader, json_object *from, const char *where)
{
    static const char *const names[] = { "always", "on-failure", "never" };
    const char *name = read_text(reader, from, where, "restart");
    for (size_t i = 0; name && i < ARRAY_COUNT(names); i++)
        if (!strcmp(name, names[i]))
            return (enum restart_policy)i;
    if (name)
        wrong(reader, where, "restart", "always, on-failure or never");
    return RESTART_ALWAYS;
}

static int read_stop_signal(struct reader *reader, json_object *from, const char *where)
{
    static const struct {
        const char *name;
        int number;
    } signals[] = { { "SIGTERM", SIGTERM }, { "SIGINT", SIGINT },   { "SIGQUIT", SIGQUIT },  { "SIGHUP", SIGHUP },
                    { "SIGUSR1", SIGUSR1 }, { "SIGUSR2", SIGUSR2 }, { "SIGWINCH", SIGWINCH } };
    const char *name = json_get_string(from, "stop_signal");
    for (size_t i = 0; name && i < sizeof signals / sizeof *signals; i++)
        if (!strcmp(name, signals[i].name))
            return signals[i].number;
    if (name)
        wrong(reader, where, "stop_signal", "the name of a signal, such as SIGINT");
    return SIGTERM;
}

/* When all services have their names. No two may wait for each other. */
static void read_stop_order(struct reader *reader, json_object *from, size_t index, struct node_definition *definition)
{
    struct service_definition *service = &definition->services[index];
    const char *name = json_object_get_string(json_object_object_get(from, "stops_before"));
    service->stops_before = ARRAY_FIND(definition->services, definition->service_count, name, name);
    const struct service_definition *later = service->stops_before;
    while (later && later != service)
        later = later->stops_before;
    if (name && (!service->stops_before || later))
        wrong(reader, SHORT_TEXT(64, "bootstrap.services[%zu]", index), "stops_before",
              "the name of another service that does not in turn stop before this service (`stops_before` "
              "can't form a cycle)");
}

static void read_service(struct reader *reader, json_object *from, size_t index, struct node_definition *definition)
{
    struct service_definition *service = &definition->services[index];
    const char *where = SHORT_TEXT(64, "bootstrap.services[%zu]", index);
    service->name = read_text(reader, from, where, "name");
    if (!service->name || !service_name_valid(service->name))
        wrong(reader, where, "name", "a name of letters, digits, '.', '_' and '-'");
    for (size_t i = 0; i < index && !reader->failed; i++)
        if (!strcmp(service->name, definition->services[i].name))
            wrong(reader, where, "name", "different from the other services' names");
    service->command = read_command(reader, json_object_object_get(from, "command"), where, "command");
    service->environment = read_environment(reader, from, where);
    service->user = read_text(reader, from, where, "user");
    if (service->user && (!*service->user || strpbrk(service->user, ":\n")))
        wrong(reader, where, "user", "the name of an account");
    service->is_apart = json_object_get_boolean(json_object_object_get(from, "apart"));
    service->has_low_ports = json_object_get_boolean(json_object_object_get(from, "low_ports"));
    service->starts_as_root = json_object_get_boolean(json_object_object_get(from, "starts_as_root"));
    service->manages_children = json_object_get_boolean(json_object_object_get(from, "manages_children"));
    definition->has_users |= service->user != NULL;
    service->restart = read_restart(reader, from, where);
    service->start_delay_ms = (uint32_t)read_number(reader, from, where, "start_delay_ms", 0, 86400000);
    service->restart_delay_ms = (uint32_t)read_number(reader, from, where, "restart_delay_ms", 100, 86400000);
    service->stop_timeout_ms = (uint32_t)read_number(reader, from, where, "stop_timeout_ms", 5000, 86400000);
    service->stop_signal = read_stop_signal(reader, from, where);
}

static void read_services(struct reader *reader, json_object *bootstrap, struct node_definition *definition)
{
    json_object *list = read_optional(reader, bootstrap, "bootstrap", "services", json_type_array);
    size_t count = json_count(list);
    definition->services = keep(reader, calloc(count + 1, sizeof *definition->services));
    definition->service_count = definition->services ? count : 0;
    for (size_t i = 0; i < count && !reader->failed; i++)
        read_service(reader, json_object_array_get_idx(list, i), i, definition);
    for (size_t i = 0; i < count && !reader->failed; i++)
        read_stop_order(reader, json_object_array_get_idx(list, i), i, definition);
}

static void read_commands(struct reader *reader, json_object *bootstrap, struct node_definition *definition)
{
    json_object *list = read_optional(reader, bootstrap, "bootstrap", "commands", json_type_array);
    size_t count = json_count(list);
    definition->commands = keep(reader, calloc(count + 1, sizeof *definition->commands));
    definition->command_count = definition->commands ? count : 0;
    definition->command_list = list;
    for (size_t i = 0; i < count && !reader->failed; i++)
        definition->commands[i] =
            read_command(reader, json_object_array_get_idx(list, i), "bootstrap", SHORT_TEXT(32, "commands[%zu]", i));
}

static void read_hosts(struct reader *reader, json_object *from, struct node_definition *definition)
{
    definition->hosts = read_optional(reader, from, "", "hosts", json_type_object);
    json_each_member(definition->hosts, name, address)
        if (!json_object_is_type(address, json_type_string))
            wrong(reader, "hosts", name, "an address");
}

static void read_machine(struct reader *reader, json_object *from, struct node_definition *definition)
{
    json_object *machine = read_part(reader, from, "", "machine", json_type_object);
    definition->machine_root = machine ? read_text(reader, machine, "machine", "root") : NULL;
    if (!definition->machine_root || *definition->machine_root != '/')
        wrong(reader, "machine", "root", "an absolute path");
}

static void read_isolation(struct reader *reader, json_object *from, struct node_definition *definition)
{
    const char *isolation = read_text(reader, from, "", "isolation");
    bool is_machine = isolation && !strcmp(isolation, "machine");
    definition->namespaces = is_machine || (isolation && !strcmp(isolation, "namespace"));
    if (isolation && !definition->namespaces && strcmp(isolation, "process"))
        wrong(reader, "", "isolation", "process, namespace or machine");
    if (is_machine)
        read_machine(reader, from, definition);
    definition->network_namespace = read_text(reader, from, "", "network_namespace");
    if (definition->network_namespace &&
        (!definition->namespaces || !*definition->network_namespace || *definition->network_namespace == '.' ||
         strchr(definition->network_namespace, '/')))
        wrong(reader, "", "network_namespace", "a name in /run/netns (this field also requires namespace isolation)");
    definition->holder = read_text(reader, from, "", "holder");
    if (definition->holder && (!definition->namespaces || *definition->holder != '/'))
        wrong(reader, "", "holder", "an absolute path (this field also requires namespace isolation)");
    definition->hostname = read_text(reader, from, "", "hostname");
    if (!definition->hostname)
        definition->hostname = definition->name;
    if (definition->hostname && (!*definition->hostname || strlen(definition->hostname) > 64))
        wrong(reader, "", "hostname", "a host name");
}

static void read_definition(struct reader *reader, json_object *from, struct node_definition *definition)
{
    if (read_number(reader, from, "", "version", 0, INT32_MAX) != DEFINITION_VERSION)
        wrong(reader, "", "version",
              "1, the only version of the node definition file that this memories-node supports");
    definition->deployment = read_text(reader, from, "", "deployment");
    definition->key = read_text(reader, from, "", "key");
    definition->name = read_text(reader, from, "", "name");
    if (!definition->name)
        wrong(reader, "", "name", "a text");
    definition->token = read_text(reader, from, "", "token");
    definition->generation = read_number(reader, from, "", "generation", 0, INT64_MAX);
    read_isolation(reader, from, definition);
    read_hosts(reader, from, definition);
    definition->address = read_text(reader, from, "", "address");
    definition->interface = read_text(reader, from, "", "interface");
    definition->vcpus = (uint32_t)read_number(reader, from, "", "vcpus", 0, 4096);
    definition->cgroup = read_text(reader, from, "", "cgroup");
    if (definition->cgroup && !cgroup_path_valid(definition->cgroup))
        wrong(reader, "", "cgroup", "a relative path");
    definition->metrics_interval_ms = (uint32_t)read_number(reader, from, "", "metrics_interval_ms", 5000, 86400000);
    definition->log_bytes_max = read_number(reader, from, "", "log_bytes_max", 10 << 20, INT64_MAX / 2);
    definition->log_files = (uint32_t)read_number(reader, from, "", "log_files", 3, 100);
    json_object *bootstrap = read_part(reader, from, "", "bootstrap", json_type_object);
    read_commands(reader, bootstrap, definition);
    read_services(reader, bootstrap, definition);
    definition->files = json_get_array(bootstrap, "files");
    definition->has_low_port = json_has_int_below(json_get(bootstrap, "ports"), IPPORT_RESERVED);
    definition->private_directories = read_directories(reader, bootstrap, "private_directories");
}

/* The file names programs that this user will run, so it must belong to this user. */
static char *read_own_file(int directory, const char *path, struct problem *error)
{
    struct stat info;
    if (fstatat(directory, NODE_DEFINITION_FILE, &info, AT_SYMLINK_NOFOLLOW)) {
        problem_set_errno(error, errno, "can't use %s/" NODE_DEFINITION_FILE, path);
        return NULL;
    }
    if (!S_ISREG(info.st_mode) || info.st_uid != geteuid() || (info.st_mode & (S_IWGRP | S_IWOTH))) {
        problem_set(error, MEMORIES_DENIED, "%s/" NODE_DEFINITION_FILE " is writable by other users", path);
        problem_hint(error, "the file must be owned by you and have mode 0600");
        return NULL;
    }
    char *content = fs_read(directory, NODE_DEFINITION_FILE, SIZE_MAX, NULL);
    if (!content)
        problem_set_errno(error, errno, "can't read %s/" NODE_DEFINITION_FILE, path);
    return content;
}

int32_t definition_read(int directory, const char *path, struct node_definition *definition, struct problem *error)
{
    *definition = (struct node_definition){ 0 };
    AUTO_FREE char *content = read_own_file(directory, path, error);
    if (!content)
        return error->code;
    enum json_tokener_error parsed;
    AUTO_JSON json_object *from = json_tokener_parse_verbose(content, &parsed);
    if (!json_object_is_type(from, json_type_object)) {
        problem_set(error, MEMORIES_INVALID, "%s/" NODE_DEFINITION_FILE " is not a JSON object", path);
        if (parsed != json_tokener_success)
            problem_cause(error, "%s", json_tokener_error_desc(parsed));
        return MEMORIES_INVALID;
    }
    definition->document = json_ref(from);
    struct reader reader = { path, error, MEMORIES_OK };
    read_definition(&reader, from, definition);
    if (reader.failed)
        definition_free(definition);
    return reader.failed;
}

void definition_free(struct node_definition *definition)
{
    for (size_t i = 0; i < definition->command_count; i++)
        text_free_list(definition->commands[i]);
    free(definition->commands);
    text_free_list(definition->private_directories);
    for (size_t i = 0; i < definition->service_count; i++) {
        text_free_list(definition->services[i].command);
        text_free_list(definition->services[i].environment);
    }
    free(definition->services);
    json_object_put(definition->document);
    *definition = (struct node_definition){ 0 };
}
