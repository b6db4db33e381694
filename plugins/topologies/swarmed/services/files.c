/*
 * files.c - files in containers: Docker's configs and secrets
 *
 * Docker can't change either. So each is named after its content: another content is another object, which changes the
 * definitions of just the services that have it. Objects are created before the services that need them, and deleted
 * when all services run without them. A label of the swarm tells that it has ever had one, so that others are not
 * asked.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

/* For how long a deletion that Docker refuses is tried again. After that the next change tries it. */
#define DELETION_MS 30000

static const struct kind {
    const char *key;       /* in a service of the spec */
    const char *path;      /* of the API */
    const char *list;      /* in a ContainerSpec, */
    const char *id, *name; /* and in its entries */
} kinds[] = {
    { "files", "/configs", "Configs", "ConfigID", "ConfigName" },
    { "secrets", "/secrets", "Secrets", "SecretID", "SecretName" },
};

int32_t files_check_size(struct memories_call *call, const char *where, const char *path, uint64_t bytes)
{
    if (!bytes)
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "the file must not be empty: add at least a newline to the file",
                           "%s is empty, and Docker does not accept empty files", path);
    if (bytes > FILE_BYTES_MAX)
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "put the file into the service's image, instead of listing the file in the configuration",
                           "%s has %llu bytes, but Docker accepts at most %d", path, (unsigned long long)bytes,
                           FILE_BYTES_MAX);
    return MEMORIES_OK;
}

/* ---- On this machine ---- */

/* Where the core has the file's source; NULL if it has none, or has lost it. */
static const char *source_path(json_object *request, json_object *file)
{
    return json_get_string(json_get_object(request, "bundle_files"), json_get_string(file, "source"));
}

/* A source that is lost hinders no work as long as the swarm has its content. */
int32_t files_check_sources(struct memories_call *call, json_object *request)
{
    json_object *services = json_get_array(json_get_object(request, "spec"), "services");
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; i < json_count(services); i++) {
        json_each_while(json_get_array(json_at(services, i), "files"), file, !code) {
            const char *path = source_path(request, file);
            struct stat status;
            if (path && !stat(path, &status))
                code = files_check_size(call, plugin_format(call, "config.services[%zu].files", i),
                                        json_get_string(file, "path"), (uint64_t)status.st_size);
        }
    }
    return code;
}

/* Reads one byte more than Docker takes, at most. */
static int32_t read_source(struct swarm *swarm, const char *service, json_object *file, const char **content,
                           size_t *bytes)
{
    const char *path = source_path(swarm->request, file);
    char *buffer = plugin_allocate(swarm->call, FILE_BYTES_MAX + 1);
    if (!buffer)
        return plugin_no_memory(swarm->call);
    AUTO_FD int source = open(path ? path : "", O_RDONLY | O_CLOEXEC);
    ssize_t count = source < 0 ? -1 : read_all_at(source, buffer, FILE_BYTES_MAX + 1, 0);
    *content = buffer;
    *bytes = (size_t)count;
    if (count >= 0)
        return MEMORIES_OK;
    return plugin_fail_errno(
        swarm->call, errno, service,
        "run `memories update` with a configuration that lists the file, so that the file is stored "
        "again",
        "can't read the stored copy of the source file for %s", json_get_string(file, "path"));
}

/* ---- In a definition ---- */

/* The path counts too: a node keeps one copy of an object for each container, with one owner and mode. */
static const char *name_of(const struct swarm *swarm, const char *service, json_object *file)
{
    const char *content = json_get_string(file, "content");
    const char *text =
        plugin_format(swarm->call, "%s\n%s\n%s %s", service, json_get_string(file, "path"),
                      content ? "content" : "source", content ? content : json_get_string(file, "source"));
    const char *fingerprint = encode_fingerprint(swarm, text);
    return fingerprint ? plugin_format(swarm->call, "%.31s-%s", service, fingerprint) : NULL;
}

static int add_reference(const struct swarm *swarm, const struct kind *kind, json_object *reference,
                         const char *service, json_object *file)
{
    const char *name = name_of(swarm, service, file);
    const char *uid = plugin_format(swarm->call, "%lld", (long long)json_get_int(file, "uid", 0));
    const char *gid = plugin_format(swarm->call, "%lld", (long long)json_get_int(file, "gid", 0));
    json_object *target = json_set_new_object(reference, "File");
    return !name || !uid || !gid || json_set_string(reference, kind->name, name) ||
           json_fill(target, JSON_TEXT("Name", json_get_string(file, "path")), JSON_TEXT("UID", uid),
                     JSON_TEXT("GID", gid), JSON_INT("Mode", strtol(json_get_string(file, "mode"), NULL, 8)));
}

int files_refer(const struct swarm *swarm, json_object *service, json_object *container)
{
    int failed = 0;
    for (const struct kind *kind = kinds; kind < kinds + ARRAY_COUNT(kinds); kind++) {
        json_object *files = json_get_array(service, kind->key);
        json_object *list = json_count(files) ? json_set_new_array(container, kind->list) : NULL;
        json_each(files, file)
            failed |= add_reference(swarm, kind, json_add_new_object(list), json_get_string(service, "name"), file);
    }
    return failed;
}

/* ---- In the swarm ---- */

static json_object *labels_of(json_object *cluster)
{
    return json_get_object(json_get_object(cluster, "Spec"), "Labels");
}

/* Gives the swarm its label, or the slot waits. */
static int32_t mark_swarm(struct swarm *swarm)
{
    json_object *cluster = swarm_find_cluster(swarm);
    if (!cluster || json_get(labels_of(cluster), LABEL_FILES))
        return MEMORIES_OK;
    if (json_set_string(json_ensure_object(json_get_object(cluster, "Spec"), "Labels"), LABEL_FILES, "true"))
        return plugin_no_memory(swarm->call);
    const char *problem;
    int32_t code = swarm_update_cluster(swarm, cluster, "", &problem);
    if (!code && problem)
        swarm_wait(swarm, "setting a label on the swarm: %s", problem);
    return code;
}

/* *objects: those with the deployment's label; to be put. Without an answer it stays NULL, and the slot waits. */
static int32_t list_objects(struct swarm *swarm, const struct kind *kind, json_object **objects)
{
    /* {"label":["memories.deployment=ID"]} */
    const char *path = swarm_format(swarm, "%s?filters=%%7B%%22label%%22%%3A%%5B%%22%s%%3D%s%%22%%5D%%7D", kind->path,
                                    LABEL_DEPLOYMENT, swarm->deployment);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "GET", path, NULL), &response);
    if (code)
        return code;
    AUTO_JSON json_object *list = swarm_document(response);
    if (json_object_is_type(list, json_type_array))
        *objects = STEAL(list);
    else
        swarm_wait(swarm, "listing the services' %s: %s", kind->key, http_problem(swarm->call, response));
    return MEMORIES_OK;
}

static const char *find_id(json_object *objects, const char *name)
{
    json_each(objects, object)
        if (text_equals(json_get_string(json_get_object(object, "Spec"), "Name"), name))
            return json_get_string(object, "ID");
    return NULL;
}

/* *data: the content in base64. The size of a secret's value is not known to `plan`. */
static int32_t read_data(struct swarm *swarm, const char *service, json_object *file, const char **data)
{
    const char *content = json_get_string(file, "content");
    size_t bytes = content ? strlen(content) : 0;
    int32_t code = FIRST_FAILURE(content ? MEMORIES_OK : read_source(swarm, service, file, &content, &bytes),
                                 files_check_size(swarm->call, service, json_get_string(file, "path"), bytes));
    if (code)
        return code;
    *data = plugin_base64(swarm->call, content, bytes, 0);
    return *data ? MEMORIES_OK : plugin_no_memory(swarm->call);
}

/* Gives the reference the id of a new object, or the slot waits. If the answer is lost, the next list has it. */
static int32_t create_object(struct swarm *swarm, const struct kind *kind, const char *service, json_object *file,
                             json_object *reference)
{
    const char *data = NULL, *path = plugin_format(swarm->call, "%s/create", kind->path);
    int32_t code = read_data(swarm, service, file, &data);
    if (code)
        return code;
    AUTO_JSON json_object *body =
        json_build(JSON_TEXT("Name", json_get_string(reference, kind->name)),
                   JSON_OBJECT("Labels", JSON_TEXT(LABEL_DEPLOYMENT, swarm->deployment)), JSON_TEXT("Data", data));
    if (!path || !body)
        return plugin_no_memory(swarm->call);
    const struct memories_http_response *response;
    code = swarm_send(swarm, swarm_post(swarm, swarm->manager, path, body), &response);
    if (code)
        return code;
    AUTO_JSON json_object *answer = swarm_accepted(response) ? json_tokener_parse(response->body) : NULL;
    if (json_get_string(answer, "ID"))
        return json_set_string(reference, kind->id, json_get_string(answer, "ID")) ? plugin_no_memory(swarm->call) : 0;
    const char *problem = swarm_keep(swarm, http_problem(swarm->call, response));
    if (response->status == 400)
        return plugin_fail(swarm->call, MEMORIES_INVALID, service, "correct the service's configuration",
                           "Docker rejects %s of service %s: %s", json_get_string(file, "path"), service, problem);
    swarm_wait(swarm, "%s of service %s: %s", json_get_string(file, "path"), service, problem);
    return MEMORIES_OK;
}

static int32_t bring_kind(struct swarm *swarm, const struct kind *kind, json_object *definition)
{
    const char *service = json_get_string(definition, "Name");
    json_object *files = json_get_array(service_of_spec(swarm, service), kind->key);
    json_object *references = json_get_array(service_container(definition), kind->list);
    AUTO_JSON json_object *objects = NULL;
    if (!references)
        return MEMORIES_OK;
    int32_t code = mark_swarm(swarm);
    if (!code && !swarm->waiting)
        code = list_objects(swarm, kind, &objects);
    for (size_t i = 0; !code && !swarm->waiting && i < json_count(references); i++) {
        json_object *reference = json_at(references, i);
        const char *id = find_id(objects, json_get_string(reference, kind->name));
        if (!id)
            code = create_object(swarm, kind, service, json_at(files, i), reference);
        else if (json_set_string(reference, kind->id, id))
            code = plugin_no_memory(swarm->call);
    }
    return code;
}

int32_t files_bring(struct swarm *swarm, json_object *definition)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && !swarm->waiting && i < ARRAY_COUNT(kinds); i++)
        code = bring_kind(swarm, &kinds[i], definition);
    return code;
}

/* Somebody else's service may use it too. */
static bool is_used(const struct swarm *swarm, const struct kind *kind, const char *id)
{
    json_each(swarm->services_listed, listed)
        if (json_find(json_get(service_container(service_listed_spec(listed)), kind->list), kind->id, id))
            return true;
    return false;
}

static int32_t sweep_kind(struct swarm *swarm, const struct kind *kind)
{
    AUTO_JSON json_object *objects = NULL;
    int32_t code = list_objects(swarm, kind, &objects);
    json_each_while(objects, object, !code) {
        const char *id = json_get_string(object, "ID");
        if (!id || is_used(swarm, kind, id))
            continue;
        const char *path = swarm_format(swarm, "%s/%s", kind->path, id);
        const struct memories_http_response *response;
        code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "DELETE", path, NULL), &response);
        if (!code && !swarm_removed(response))
            swarm_wait(swarm, "deleting old %s: %s", kind->key, http_problem(swarm->call, response));
    }
    return code;
}

int32_t files_sweep(struct swarm *swarm)
{
    json_object *cluster = swarm_cluster(swarm);
    if (cluster && !json_get(labels_of(cluster), LABEL_FILES))
        return MEMORIES_OK;
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < ARRAY_COUNT(kinds); i++)
        code = sweep_kind(swarm, &kinds[i]);
    if (swarm_waits_for_ms(swarm) >= DELETION_MS)
        swarm->waiting = NULL;
    return code;
}
