/*
 * provider-literal.c - a provider that keeps what the pages of its ABI said, and nothing more
 *
 * It is compiled against the headers of each release, without the kit. machine.py, whose path is MACHINE_PROGRAM, runs
 * its nodes. What a released ABI does here never changes: if a topology fails on it, mend the core or the topology.
 */
#include <dirent.h>
#include <fcntl.h>
#include <json-c/json.h>
#include <memories/plugin.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define TEXT_BYTES 1024
#define TYPE "literal.machine"
#define PRIVATE_NETWORK "10.9.0"
#define PUBLIC_NETWORK "198.51.100"

static const struct memories_host *host;

/* ---- Texts and documents ---- */

/* The text lives until the slot returns. */
__attribute__((format(printf, 2, 3))) static const char *format(struct memories_call *call, const char *pattern, ...)
{
    char *text = host->allocate(call, TEXT_BYTES);
    va_list arguments;
    va_start(arguments, pattern);
    if (text)
        vsnprintf(text, TEXT_BYTES, pattern, arguments);
    va_end(arguments);
    return text ? text : "";
}

static json_object *get(json_object *object, const char *key)
{
    return json_object_object_get(object, key);
}

static const char *get_text(json_object *object, const char *key)
{
    return json_object_get_string(get(object, key));
}

static size_t count_of(json_object *array)
{
    return array ? json_object_array_length(array) : 0;
}

static json_object *set(json_object *object, const char *key, json_object *value)
{
    json_object_object_add(object, key, value);
    return value;
}

static void set_text(json_object *object, const char *key, const char *text)
{
    set(object, key, json_object_new_string(text));
}

/* Sends a result, and releases it and its request. */
static int32_t answer(struct memories_call *call, json_object *request, json_object *result)
{
    int32_t code = host->result(call, json_object_to_json_string(result));
    json_object_put(result);
    json_object_put(request);
    return code;
}

/* ---- The plugin and its instances ---- */

struct instance {
    bool is_user;
    char top[TEXT_BYTES], deployment[128];
};

static int32_t init(const struct memories_host *given, struct memories_call *call)
{
    (void)call;
    host = given;
    return MEMORIES_OK;
}

static int32_t describe(struct memories_call *call)
{
    return host->result(call, "{\"version\": 1, \"summary\": \"takes the pages literally\", "
#if MEMORIES_ABI_MINOR >= 2
                              "\"local_data\": true, "
#endif
#if MEMORIES_ABI_MINOR >= 5
                              "\"enforces_firewall\": false, " /* its machines go only by the bootstrap's ports */
#endif
                              "\"schema\": {\"properties\": {}}, \"resource_types\": {\"" TYPE "\": "
                              "{\"title\": \"machine\", \"is_node\": true, \"power\": true, \"timeout_s\": 300}}}");
}

static int32_t open_instance(struct memories_call *call, const char *text, void **opened)
{
    struct instance *instance = *opened = calloc(1, sizeof *instance);
    (void)call;
    if (!instance)
        return MEMORIES_NO_MEMORY;
    json_object *request = json_tokener_parse(text);
    const char *deployment = get_text(request, "deployment");
    instance->is_user = get(get(request, "config"), "uses");
    snprintf(instance->top, sizeof instance->top, "%s/literal", get_text(request, "state_dir"));
    snprintf(instance->deployment, sizeof instance->deployment, "%s", deployment ? deployment : "");
    json_object_put(request);
    return MEMORIES_OK;
}

static void close_instance(void *instance)
{
    free(instance);
}

/* ---- Planning ---- */

/* The last part of a node's addresses follows from its name. One deployment runs at a time, and one that uses it. */
static int number_of(const struct instance *instance, const char *node)
{
    return (*node == 'w' ? 100 : instance->is_user ? 20 : 10) + atoi(node + strcspn(node, "0123456789"));
}

static int32_t prepare(void *instance, struct memories_call *call, const char *text)
{
    json_object *request = json_tokener_parse(text), *nodes = get(get(request, "spec"), "nodes");
    json_object *result = json_object_new_object(), *choices = set(result, "choices", json_object_new_object());
    json_object *chosen = set(choices, "nodes", json_object_new_object());
    for (size_t i = 0; i < count_of(nodes); i++) {
        const char *name = get_text(json_object_array_get_idx(nodes, i), "name");
        const char *private = format(call, PRIVATE_NETWORK ".%d", number_of(instance, name));
        const char *public = format(call, PUBLIC_NETWORK ".%d", number_of(instance, name));
        json_object *choice = set(chosen, name, json_object_new_object());
        set_text(choice, "address", private);
        set(choice, "addresses", json_tokener_parse(format(call, "[\"%s\", \"%s\"]", private, public)));
        if (MEMORIES_ABI_MINOR >= 2)
            set_text(choice, "access_address", public);
    }
    if (MEMORIES_ABI_MINOR >= 2)
        set(choices, "accounts", json_object_new_boolean(true));
    return answer(call, request, result);
}

static int32_t lower(void *instance, struct memories_call *call, const char *text)
{
    json_object *request = json_tokener_parse(text), *spec = get(request, "spec"), *nodes = get(spec, "nodes");
    json_object *result = json_tokener_parse("{\"version\": 1, \"resources\": []}");
    (void)instance;
    for (size_t i = 0; i < count_of(nodes); i++) {
        json_object *node = json_object_array_get_idx(nodes, i);
        json_object *resource = json_tokener_parse("{\"type\": \"" TYPE "\", \"inputs\": {}, \"depends_on\": []}");
        set_text(resource, "key", format(call, "node/%s", get_text(node, "name")));
        set_text(resource, "node", get_text(node, "name"));
        set(get(resource, "inputs"), "bootstrap", json_object_get(get(node, "bootstrap")));
        set(get(resource, "inputs"), "isolated",
            json_object_new_boolean(json_object_get_boolean(get(spec, "isolated"))));
        json_object_array_add(get(result, "resources"), resource);
    }
    return answer(call, request, result);
}

/* ---- Machines ---- */

static const char *name_in(const char *key)
{
    return strchr(key, '/') + 1;
}

static const char *directory_of(const struct instance *instance, struct memories_call *call, const char *key)
{
    return format(call, "%s/%s/%s", instance->top, instance->deployment, name_in(key));
}

static json_object *load(struct memories_call *call, const char *directory)
{
    return json_object_from_file(format(call, "%s/machine.json", directory));
}

/* Returns whether machine.py has done it. */
static bool steer(struct memories_call *call, const char *verb, const char *directory)
{
    const char *const words[] = { "/usr/bin/python3", "-IS", MACHINE_PROGRAM, verb, directory, NULL };
#if MEMORIES_ABI_MINOR >= 3
    const struct memories_command command = { .size = sizeof command, .timeout_ms = 300000, .words = words };
    const struct memories_command *const commands[] = { &command };
    const struct memories_command_result *result;
    if (host->run(call, commands, 1, &result))
        return false;
    if (result->exit_code)
        host->log(call, MEMORIES_LOG_ERROR, result->messages);
    return !result->exit_code;
#else
    pid_t child;
    int status;
    (void)call;
    return !posix_spawn(&child, words[0], NULL, NULL, (char *const *)words, (char *const[]){ NULL }) &&
           waitpid(child, &status, 0) == child && !status;
#endif
}

/* A machine that runs holds the lock of its directory. */
static uint32_t state_of(struct memories_call *call, const char *directory)
{
    int lock = open(directory, O_RDONLY | O_CLOEXEC);
    if (lock < 0)
        return MEMORIES_STATE_ABSENT;
    bool is_off = !flock(lock, LOCK_SH | LOCK_NB);
    close(lock);
    if (!access(format(call, "%s/broken", directory), F_OK))
        return MEMORIES_STATE_BROKEN;
    return is_off ? MEMORIES_STATE_STOPPED : MEMORIES_STATE_READY;
}

static void tell(struct memories_call *call, size_t index, const char *directory, bool has_worked)
{
    const struct memories_error_detail detail = {
        .size = sizeof detail, .code = MEMORIES_FAILED, .message = "machine.py has failed", .where = directory
    };
    json_object *machine = load(call, directory);
    if (has_worked)
        host->operation_result(call, index, state_of(call, directory),
                               machine ? json_object_to_json_string(get(machine, "outputs")) : NULL, 0);
    else
        host->operation_failed(call, index, &detail);
    json_object_put(machine);
}

static json_object *new_outputs(const struct instance *instance, struct memories_call *call, const char *node,
                                const char *directory, const char *token)
{
    json_object *outputs = json_object_new_object();
    set_text(outputs, "instance_id", token);
    set_text(outputs, "private_address", format(call, PRIVATE_NETWORK ".%d", number_of(instance, node)));
    set_text(outputs, "address", format(call, PUBLIC_NETWORK ".%d", number_of(instance, node)));
    set_text(outputs, "public_ip", get_text(outputs, "address"));
    if (MEMORIES_ABI_MINOR >= 2)
        set_text(outputs, "data_directory", format(call, "%s/data", directory));
    return outputs;
}

/* Writes machine.json: the inputs, the secrets that they refer to, and the outputs, which stay. */
static bool store(const struct instance *instance, struct memories_call *call,
                  const struct memories_operation *operation, const char *directory)
{
    json_object *machine = load(call, directory);
    if (!machine) {
        machine = json_object_new_object();
        set(machine, "minor", json_object_new_int(MEMORIES_ABI_MINOR));
        set(machine, "outputs", new_outputs(instance, call, name_in(operation->key), directory, operation->token));
    }
    json_object *inputs = set(machine, "inputs", json_tokener_parse(operation->inputs));
    json_object *secrets = set(machine, "secrets", json_object_new_object());
    json_object *files = get(get(inputs, "bootstrap"), "files");
    bool is_whole = true;
    for (size_t i = 0; is_whole && i < count_of(files); i++) {
        const char *reference = get_text(json_object_array_get_idx(files, i), "secret");
        const char *secret = reference ? host->secret(call, reference, NULL) : NULL;
        if (secret)
            set_text(secrets, reference, secret);
        is_whole = secret || !reference;
    }
    is_whole = is_whole && !json_object_to_file(format(call, "%s/machine.json", directory), machine);
    json_object_put(machine);
    return is_whole;
}

static int32_t create(void *opened, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    const struct instance *instance = opened;
    mkdir(instance->top, 0700);
    mkdir(format(call, "%s/%s", instance->top, instance->deployment), 0700);
    for (size_t i = 0; i < count; i++) {
        const char *directory = directory_of(instance, call, operations[i]->key);
        mkdir(directory, 0700);
        tell(call, i, directory,
             store(instance, call, operations[i], directory) &&
                 (!operations[i]->power_on || steer(call, "start", directory)));
    }
    return MEMORIES_OK;
}

static int32_t read_batch(void *instance, struct memories_call *call,
                          const struct memories_operation *const *operations, size_t count)
{
    for (size_t i = 0; i < count; i++)
        tell(call, i, directory_of(instance, call, operations[i]->key), true);
    return MEMORIES_OK;
}

static int32_t update(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *directory = directory_of(instance, call, operations[i]->key);
        bool is_off = state_of(call, directory) == MEMORIES_STATE_STOPPED;
        tell(call, i, directory,
             store(instance, call, operations[i], directory) &&
                 (is_off || (steer(call, "stop", directory) && steer(call, "start", directory))));
    }
    return MEMORIES_OK;
}

static int32_t power(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *directory = directory_of(instance, call, operations[i]->key);
        tell(call, i, directory, steer(call, operations[i]->power_on ? "start" : "stop", directory));
    }
    return MEMORIES_OK;
}

static int32_t destroy(void *opened, struct memories_call *call, const struct memories_operation *const *operations,
                       size_t count)
{
    const struct instance *instance = opened;
    for (size_t i = 0; i < count; i++) {
        const char *directory = directory_of(instance, call, operations[i]->key);
        tell(call, i, directory, access(directory, F_OK) || steer(call, "destroy", directory));
    }
    rmdir(format(call, "%s/%s", instance->top, instance->deployment));
    return MEMORIES_OK;
}

/* ---- Since 1.1 ---- */

#if MEMORIES_ABI_MINOR >= 1
static void add_found(const struct instance *instance, struct memories_call *call, const char *node, json_object *found)
{
    const char *key = format(call, "node/%s", node), *directory = directory_of(instance, call, key);
    json_object *machine = load(call, directory), *resource = json_tokener_parse("{\"type\": \"" TYPE "\"}");
    set_text(resource, "deployment", instance->deployment);
    set_text(resource, "key", key);
    set_text(resource, "node", node);
    set_text(resource, "state", state_of(call, directory) == MEMORIES_STATE_READY ? "ready" : "stopped");
    set(resource, "outputs", json_object_get(get(machine, "outputs")));
    json_object_array_add(found, resource);
    json_object_put(machine);
}

static void compare(const struct instance *instance, struct memories_call *call, json_object *asked,
                    json_object *changed)
{
    json_object *machine = load(call, directory_of(instance, call, get_text(asked, "key")));
    if (!json_object_equal(get(get(asked, "inputs"), "bootstrap"), get(get(machine, "inputs"), "bootstrap")))
        set(changed, get_text(asked, "key"), json_tokener_parse("[\"bootstrap\"]"));
    json_object_put(machine);
}

/* It finds only the deployment that it is asked for. */
static int32_t discover(void *opened, struct memories_call *call, const char *text)
{
    struct instance instance = *(struct instance *)opened;
    json_object *request = json_tokener_parse(text), *asked = get(request, "resources");
    json_object *result = json_tokener_parse("{\"resources\": [], \"choices\": {}, \"changed\": {}}");
    const char *deployment = get_text(request, "deployment");
    snprintf(instance.deployment, sizeof instance.deployment, "%s", deployment ? deployment : "");
    DIR *nodes = deployment ? opendir(format(call, "%s/%s", instance.top, deployment)) : NULL;
    for (struct dirent *entry; nodes && (entry = readdir(nodes));)
        if (*entry->d_name != '.')
            add_found(&instance, call, entry->d_name, get(result, "resources"));
    if (nodes)
        closedir(nodes);
    for (size_t i = 0; i < count_of(asked); i++)
        compare(&instance, call, json_object_array_get_idx(asked, i), get(result, "changed"));
    return answer(call, request, result);
}
#endif

/* ---- Since 1.2 ---- */

#if MEMORIES_ABI_MINOR >= 2
static int32_t enter(void *instance, struct memories_call *call, const char *text)
{
    json_object *request = json_tokener_parse(text), *command = get(request, "command");
    json_object *result = json_tokener_parse("{\"command\": [\"/usr/bin/python3\", \"-IS\", \"" MACHINE_PROGRAM
                                             "\", \"enter\"], \"failures\": {}}");
    json_object *words = get(result, "command");
    const char *key = get_text(get(request, "resource"), "key"), *service = get_text(request, "service");
    json_object_array_add(words, json_object_new_string(key ? directory_of(instance, call, key) : ""));
    json_object_array_add(words, json_object_new_string(service ? service : ""));
    for (size_t i = 0; i < count_of(command); i++)
        json_object_array_add(words, json_object_get(json_object_array_get_idx(command, i)));
    return answer(call, request, result);
}
#endif

static const struct memories_provider_ops ops = {
    .size = sizeof ops,
    .init = init,
    .describe = describe,
    .open = open_instance,
    .close = close_instance,
    .prepare = prepare,
    .lower = lower,
    .create = create,
    .read = read_batch,
    .update = update,
    .destroy = destroy,
    .power = power,
#if MEMORIES_ABI_MINOR >= 1
    .discover = discover,
#endif
#if MEMORIES_ABI_MINOR >= 2
    .enter = enter,
#endif
};

#if MEMORIES_ABI_MINOR >= 3
MEMORIES_PLUGIN(provider, literal, "1.0.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 3, &ops, sizeof ops)
#else
MEMORIES_PLUGIN(provider, literal, "1.0.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 0, &ops, sizeof ops)
#endif
