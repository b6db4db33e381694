/* provider-paper.c - a whole provider, whose machines are files (docs/sdk/plugins.md)
 *
 * It shows a provider's duties without a cloud: batches, tokens, marks and power. It has no `update`, so every change
 * replaces a machine.
 */
#include <dirent.h>
#include <errno.h>
#include <json-c/json.h>
#include <memories/plugin.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const struct memories_host *host;

/* One deployment's machines: DIRECTORY/DEPLOYMENT/NAME is a machine's sheet. */
struct paper {
    char directory[512];
    char deployment[128]; /* "": none */
};

static int32_t paper_init(const struct memories_host *given, struct memories_call *call)
{
    (void)call;
    host = given;
    return MEMORIES_OK;
}

MEMORIES_PLUGIN_DESCRIPTION(description,
                            "{\"version\": 1, \"summary\": \"machines on paper\", \"schema\": {\"properties\": {}}, "
                            "\"cheap_read\": true, \"enforces_firewall\": false, "
                            "\"resource_types\": {\"paper.machine\": {\"title\": \"machine\", "
                            "\"is_node\": true, \"power\": true, \"timeout_s\": 10}}}")

static int32_t paper_describe(struct memories_call *call)
{
    return host->result(call, description);
}

static int32_t fail(struct memories_call *call, int32_t code, const char *message, const char *where)
{
    struct memories_error_detail detail = { .size = sizeof detail, .code = code, .message = message, .where = where };
    return host->fail(call, &detail);
}

/* Reads a request. One of a later version may mean something else: better to refuse it than to misread it. */
static int32_t parse(struct memories_call *call, const char *request, json_object **document)
{
    *document = json_tokener_parse(request);
    if (!json_object_is_type(*document, json_type_object)) {
        json_object_put(*document);
        return fail(call, MEMORIES_INTERNAL, "the request is not a JSON object", NULL);
    }
    if (json_object_get_int(json_object_object_get(*document, "version")) <= 1)
        return MEMORIES_OK;
    json_object_put(*document);
    return fail(call, MEMORIES_UNSUPPORTED, "the request is of a later version than the provider paper knows", NULL);
}

/* NULL when it is not there, or no string. */
static const char *text_of(json_object *object, const char *name)
{
    json_object *value = json_object_object_get(object, name);
    return json_object_is_type(value, json_type_string) ? json_object_get_string(value) : NULL;
}

/* An instance is opened for each deployment that is worked on, and without one for looking at all of them. */
static int32_t paper_open(struct memories_call *call, const char *request, void **instance)
{
    json_object *document;
    int32_t code = parse(call, request, &document);
    if (code)
        return code;
    const char *state_dir = text_of(document, "state_dir"), *deployment = text_of(document, "deployment");
    struct paper *paper = state_dir ? calloc(1, sizeof *paper) : NULL;
    if (paper) {
        snprintf(paper->directory, sizeof paper->directory, "%s/paper", state_dir);
        snprintf(paper->deployment, sizeof paper->deployment, "%s", deployment ? deployment : "");
    }
    json_object_put(document);
    if (!paper)
        return fail(call, MEMORIES_INVALID, "paper needs a state directory", "state_dir");
    *instance = paper;
    return MEMORIES_OK;
}

static void paper_close(void *instance)
{
    free(instance);
}

static int is_taken(json_object *chosen, const char *address)
{
    json_object_object_foreach(chosen, name, node) {
        const char *other = text_of(node, "address");
        (void)name;
        if (other && strcmp(other, address) == 0)
            return 1;
    }
    return 0;
}

/* Each node gets an address before its machine exists, since certificates need it. It keeps one that it got earlier. */
static int32_t paper_prepare(void *instance, struct memories_call *call, const char *request)
{
    (void)instance;
    json_object *document, *chosen = NULL;
    int32_t code = parse(call, request, &document);
    if (code)
        return code;
    json_object_deep_copy(json_object_object_get(json_object_object_get(document, "choices"), "nodes"), &chosen, NULL);
    if (!chosen)
        chosen = json_object_new_object();
    json_object *nodes = json_object_object_get(json_object_object_get(document, "spec"), "nodes");
    size_t count = json_object_is_type(nodes, json_type_array) ? json_object_array_length(nodes) : 0;
    for (size_t i = 0; i < count; i++) {
        const char *name = text_of(json_object_array_get_idx(nodes, i), "name");
        char address[16] = "192.0.2.1";
        for (int last = 2; last < 255 && is_taken(chosen, address); last++)
            snprintf(address, sizeof address, "192.0.2.%d", last);
        if (!name || json_object_object_get(chosen, name))
            continue;
        json_object *node = json_object_new_object();
        json_object_object_add(node, "address", json_object_new_string(address));
        json_object_object_add(chosen, name, node);
    }
    json_object *choices = json_object_new_object(), *answer = json_object_new_object();
    json_object_object_add(choices, "nodes", chosen);
    json_object_object_add(answer, "choices", choices);
    json_object_object_add(answer, "notes", json_object_new_array());
    code = host->result(call, json_object_to_json_string(answer));
    json_object_put(answer);
    json_object_put(document);
    return code;
}

static json_object *lower_node(const char *name, json_object *chosen)
{
    char key[128];
    snprintf(key, sizeof key, "node/%s", name);
    json_object *inputs = json_object_new_object(), *resource = json_object_new_object();
    json_object *address = json_object_object_get(json_object_object_get(chosen, name), "address");
    json_object_object_add(inputs, "address", json_object_get(address));
    json_object_object_add(resource, "key", json_object_new_string(key));
    json_object_object_add(resource, "type", json_object_new_string("paper.machine"));
    json_object_object_add(resource, "node", json_object_new_string(name));
    json_object_object_add(resource, "inputs", inputs);
    json_object_object_add(resource, "depends_on", json_object_new_array());
    return resource;
}

/* Turns the spec into resources, without looking at anything. */
static int32_t paper_lower(void *instance, struct memories_call *call, const char *request)
{
    (void)instance;
    json_object *document;
    int32_t code = parse(call, request, &document);
    if (code)
        return code;
    json_object *nodes = json_object_object_get(json_object_object_get(document, "spec"), "nodes");
    json_object *chosen = json_object_object_get(json_object_object_get(document, "choices"), "nodes");
    json_object *answer = json_object_new_object(), *resources = json_object_new_array();
    size_t count = json_object_is_type(nodes, json_type_array) ? json_object_array_length(nodes) : 0;
    for (size_t i = 0; i < count; i++) {
        const char *name = text_of(json_object_array_get_idx(nodes, i), "name");
        if (name)
            json_object_array_add(resources, lower_node(name, chosen));
    }
    json_object_object_add(answer, "version", json_object_new_int(1));
    json_object_object_add(answer, "resources", resources);
    code = host->result(call, json_object_to_json_string(answer));
    json_object_put(answer);
    json_object_put(document);
    return code;
}

/* "node/primary" -> DIRECTORY/DEPLOYMENT/primary: the mark by which a machine is found again, whatever got lost. */
static void path_of(const struct paper *paper, const char *key, char path[1024])
{
    const char *slash = strrchr(key, '/');
    snprintf(path, 1024, "%s/%s/%s", paper->directory, paper->deployment, slash ? slash + 1 : key);
}

/* What a sheet says: its machine's state, and its outputs to json_object_put. */
static uint32_t look(const char *path, json_object **outputs)
{
    *outputs = NULL;
    if (access(path, F_OK))
        return MEMORIES_STATE_ABSENT;
    json_object *sheet = json_object_from_file(path);
    const char *power = text_of(sheet, "power");
    *outputs = json_object_get(json_object_object_get(sheet, "outputs"));
    uint32_t state = MEMORIES_STATE_BROKEN;
    if (power && *outputs)
        state = strcmp(power, "on") == 0 ? MEMORIES_STATE_READY : MEMORIES_STATE_STOPPED;
    json_object_put(sheet); /* and with it what `power` points at */
    return state;
}

/* Written beside and renamed: whenever the process dies, there is a whole sheet or none. */
static int write_sheet(const char *path, json_object *outputs, int power_on)
{
    char draft[1100];
    snprintf(draft, sizeof draft, "%s~", path);
    json_object *sheet = json_object_new_object();
    json_object_object_add(sheet, "power", json_object_new_string(power_on ? "on" : "off"));
    json_object_object_add(sheet, "outputs", json_object_get(outputs));
    int failed = json_object_to_file(draft, sheet);
    json_object_put(sheet);
    return failed ? failed : rename(draft, path);
}

/* Whether the operation is about another machine than the sheet, such as one that was replaced. */
static int is_another(const struct memories_operation *operation, const char *path)
{
    json_object *present, *recorded = operation->outputs ? json_tokener_parse(operation->outputs) : NULL;
    look(path, &present);
    const char *id = text_of(present, "instance_id");
    const char *wanted = recorded ? text_of(recorded, "instance_id") : operation->token;
    int differs = id && wanted && *wanted && strcmp(id, wanted) != 0;
    json_object_put(present);
    json_object_put(recorded);
    return differs;
}

static void answer(struct memories_call *call, size_t index, const char *path)
{
    json_object *outputs;
    uint32_t state = look(path, &outputs);
    host->operation_result(call, index, state, outputs ? json_object_to_json_string(outputs) : NULL, 0);
    json_object_put(outputs);
}

static void answer_failed(struct memories_call *call, size_t index, int32_t code, const char *message, const char *path)
{
    char cause[128] = "";
    struct memories_error_detail detail = { .size = sizeof detail,
                                            .code = code,
                                            .message = message,
                                            .where = path,
                                            .cause = strerror_r(errno, cause, sizeof cause),
                                            .hint = "check the file's owner and the free disk space" };
    host->operation_failed(call, index, &detail);
}

/* The same key and token again find the sheet that is there: nothing is made twice. Every operation of
 * a batch gets its answer, also if others fail. */
static int32_t paper_create(void *instance, struct memories_call *call,
                            const struct memories_operation *const *operations, size_t count)
{
    struct paper *paper = instance;
    char path[1024];
    snprintf(path, sizeof path, "%s/%s", paper->directory, paper->deployment);
    mkdir(paper->directory, 0700);
    mkdir(path, 0700);
    for (size_t i = 0; i < count; i++) {
        if (host->cancelled(call))
            return fail(call, MEMORIES_CANCELLED, "stopped on request", NULL);
        path_of(paper, operations[i]->key, path);
        json_object *inputs = json_tokener_parse(operations[i]->inputs), *outputs = json_object_new_object();
        json_object *address = json_object_object_get(inputs, "address");
        json_object_object_add(outputs, "instance_id", json_object_new_string(operations[i]->token));
        json_object_object_add(outputs, "address", json_object_get(address));
        json_object_object_add(outputs, "private_address", json_object_get(address));
        json_object_object_add(outputs, "public_ip", NULL);
        if (is_another(operations[i], path)) {
            errno = EEXIST;
            answer_failed(call, i, MEMORIES_CONFLICT, "another machine has this name", path);
        } else if (access(path, F_OK) && write_sheet(path, outputs, operations[i]->power_on != 0)) {
            answer_failed(call, i, MEMORIES_FAILED, "can't write the machine down", path);
        } else {
            answer(call, i, path);
        }
        json_object_put(outputs);
        json_object_put(inputs);
    }
    return MEMORIES_OK;
}

static int32_t paper_read(void *instance, struct memories_call *call,
                          const struct memories_operation *const *operations, size_t count)
{
    char path[1024];
    for (size_t i = 0; i < count; i++) {
        if (host->cancelled(call))
            return fail(call, MEMORIES_CANCELLED, "stopped on request", NULL);
        path_of(instance, operations[i]->key, path);
        if (is_another(operations[i], path))
            host->operation_result(call, i, MEMORIES_STATE_ABSENT, NULL, 0);
        else
            answer(call, i, path);
    }
    return MEMORIES_OK;
}

static int32_t paper_power(void *instance, struct memories_call *call,
                           const struct memories_operation *const *operations, size_t count)
{
    char path[1024];
    for (size_t i = 0; i < count; i++) {
        if (host->cancelled(call))
            return fail(call, MEMORIES_CANCELLED, "stopped on request", NULL);
        json_object *outputs;
        path_of(instance, operations[i]->key, path);
        uint32_t state = look(path, &outputs);
        if (state == MEMORIES_STATE_ABSENT || is_another(operations[i], path))
            host->operation_result(call, i, MEMORIES_STATE_ABSENT, NULL, 0);
        else if (write_sheet(path, outputs, operations[i]->power_on != 0))
            answer_failed(call, i, MEMORIES_FAILED, "can't write down that the machine is switched", path);
        else
            answer(call, i, path);
        json_object_put(outputs);
    }
    return MEMORIES_OK;
}

static int32_t paper_destroy(void *instance, struct memories_call *call,
                             const struct memories_operation *const *operations, size_t count)
{
    struct paper *paper = instance;
    char path[1024];
    for (size_t i = 0; i < count; i++) {
        if (host->cancelled(call))
            return fail(call, MEMORIES_CANCELLED, "stopped on request", NULL);
        path_of(paper, operations[i]->key, path);
        if (!is_another(operations[i], path) && remove(path) && errno != ENOENT) /* gone already is as good */
            answer_failed(call, i, MEMORIES_FAILED, "can't remove the machine's sheet", path);
        else
            host->operation_result(call, i, MEMORIES_STATE_ABSENT, NULL, 0);
    }
    snprintf(path, sizeof path, "%s/%s", paper->directory, paper->deployment);
    rmdir(path); /* succeeds after the last machine */
    return MEMORIES_OK;
}

static void discover_deployment(const struct paper *paper, const char *deployment, json_object *resources)
{
    struct paper at = *paper;
    char path[1024], key[300];
    snprintf(at.deployment, sizeof at.deployment, "%s", deployment);
    snprintf(path, sizeof path, "%s/%s", at.directory, at.deployment);
    DIR *directory = opendir(path);
    for (struct dirent *entry; directory && (entry = readdir(directory));) {
        if (entry->d_name[0] == '.' || strchr(entry->d_name, '~')) /* itself, its parent, a draft */
            continue;
        json_object *outputs, *resource = json_object_new_object();
        snprintf(key, sizeof key, "node/%s", entry->d_name);
        path_of(&at, key, path);
        uint32_t state = look(path, &outputs);
        json_object_object_add(resource, "deployment", json_object_new_string(deployment));
        json_object_object_add(resource, "key", json_object_new_string(key));
        json_object_object_add(resource, "type", json_object_new_string("paper.machine"));
        json_object_object_add(resource, "state",
                               json_object_new_string(state == MEMORIES_STATE_READY     ? "ready"
                                                      : state == MEMORIES_STATE_STOPPED ? "stopped"
                                                                                        : "broken"));
        json_object_object_add(resource, "token", json_object_get(json_object_object_get(outputs, "instance_id")));
        json_object_object_add(resource, "outputs", outputs ? outputs : json_object_new_object());
        json_object_array_add(resources, resource);
    }
    if (directory)
        closedir(directory);
}

/* Finds what runs by its marks alone, for when the records are lost. */
static int32_t paper_discover(void *instance, struct memories_call *call, const char *request)
{
    struct paper *paper = instance;
    json_object *document;
    int32_t code = parse(call, request, &document);
    if (code)
        return code;
    const char *deployment = text_of(document, "deployment");
    json_object *answer = json_object_new_object(), *resources = json_object_new_array();
    DIR *directory = deployment ? NULL : opendir(paper->directory);
    if (deployment)
        discover_deployment(paper, deployment, resources);
    for (struct dirent *entry; directory && (entry = readdir(directory));)
        if (entry->d_name[0] != '.')
            discover_deployment(paper, entry->d_name, resources);
    if (directory)
        closedir(directory);
    json_object_object_add(answer, "resources", resources);
    code = host->result(call, json_object_to_json_string(answer));
    json_object_put(answer);
    json_object_put(document);
    return code;
}

static const struct memories_provider_ops ops = {
    .size = sizeof ops,
    .init = paper_init,
    .describe = paper_describe,
    .open = paper_open,
    .close = paper_close,
    .prepare = paper_prepare,
    .lower = paper_lower,
    .create = paper_create,
    .read = paper_read,
    .destroy = paper_destroy,
    .power = paper_power,
    .discover = paper_discover,
};

MEMORIES_PLUGIN(provider, paper, "1.0.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 0, &ops, sizeof ops)
