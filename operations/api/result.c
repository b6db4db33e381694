/* result.c - typed accessors for result documents, see outcome.h */
#include "operations/api/outcome.h"

#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/holder.h"
#include "core/base/json.h"
#include "core/store/resource.h"

/* A document and its text. json-c changes an object when it makes its text, and several threads may read one result. So
 * the text is made at once. */
struct document {
    json_object *json;
    char *text;
};

struct memories_deployment {
    struct document document;
};

struct memories_deployment_list {
    struct document document;
    memories_deployment *items;
};

struct memories_cluster_status {
    struct document document;
};

struct memories_services {
    struct document document;
};

struct memories_metrics {
    struct document document;
    const char **names;
    size_t count;
};

static void document_clear(struct document *document)
{
    json_object_put(document->json);
    free(document->text);
}

/* Allocates an object of `size` bytes that begins with a document. Takes `json` over. */
static void *document_new(size_t size, json_object *json, memories_error **error)
{
    struct document *document = json ? calloc(1, size) : NULL;
    if (document)
        *document = (struct document){ json, json_text(json) };
    if (document && document->text)
        return document;
    json_object_put(json);
    free(document);
    return error_null(error);
}

/* Frees what document_new has returned, or NULL. */
static void document_free(void *result)
{
    if (result)
        document_clear(result);
    free(result);
}

/* The document of any result. NULL has no fields. */
static json_object *json_of(const void *result)
{
    const struct document *document = result;
    return document ? document->json : NULL;
}

static const char *element_string(json_object *object, const char *key, size_t index)
{
    json_object *value = json_at(json_get(object, key), index);
    return json_object_is_type(value, json_type_string) ? json_object_get_string(value) : NULL;
}

static json_object *element_object(json_object *object, const char *key, size_t index)
{
    return json_at(json_get(object, key), index);
}

/* ---- Each of these defines memories_TYPE_NAME for the member NAME; or for one ITEM of the array "ITEMs". ---- */

#define JSON(type)                                                    \
    const char *memories_##type##_json(const memories_##type *result) \
    {                                                                 \
        return result ? result->document.text : NULL;                 \
    }
#define STRING(type, name)                                              \
    const char *memories_##type##_##name(const memories_##type *result) \
    {                                                                   \
        return json_get_string(json_of(result), #name);                 \
    }
#define NUMBER(type, name)                                               \
    uint64_t memories_##type##_##name(const memories_##type *result)     \
    {                                                                    \
        return json_object_get_uint64(json_get(json_of(result), #name)); \
    }
#define COUNT(type, item)                                                  \
    size_t memories_##type##_##item##_count(const memories_##type *result) \
    {                                                                      \
        return json_count(json_get(json_of(result), #item "s"));           \
    }
#define STRINGS(type, item)                                                           \
    COUNT(type, item)                                                                 \
    const char *memories_##type##_##item(const memories_##type *result, size_t index) \
    {                                                                                 \
        return element_string(json_of(result), #item "s", index);                     \
    }
#define ITEM_STRING(type, item, name)                                                          \
    const char *memories_##type##_##item##_##name(const memories_##type *result, size_t index) \
    {                                                                                          \
        return json_get_string(element_object(json_of(result), #item "s", index), #name);      \
    }

/* ---- Deployment ---- */

memories_deployment *deployment_new(json_object *json, memories_error **error)
{
    return document_new(sizeof(memories_deployment), json, error);
}

void memories_deployment_free(memories_deployment *deployment)
{
    document_free(deployment);
}

JSON(deployment)

const char *memories_deployment_id(const memories_deployment *deployment)
{
    const char *id = json_get_string(json_of(deployment), "deployment_id");
    return id ? id : json_get_string(json_of(deployment), "id");
}

STRING(deployment, name)
STRING(deployment, type)
STRING(deployment, provider)
STRING(deployment, status)
STRING(deployment, created_at)
STRING(deployment, instance_id)
STRING(deployment, public_ip)
STRING(deployment, leader_node)

STRINGS(deployment, follower_node)
STRINGS(deployment, manager_node)
STRINGS(deployment, worker_node)
STRINGS(deployment, endpoint)

NUMBER(deployment, worker_count)
NUMBER(deployment, manager_count)

COUNT(deployment, resource)
ITEM_STRING(deployment, resource, key)
ITEM_STRING(deployment, resource, type)
ITEM_STRING(deployment, resource, state)

COUNT(deployment, note)
ITEM_STRING(deployment, note, where)

const char *memories_deployment_note(const memories_deployment *deployment, size_t index)
{
    return json_get_string(element_object(json_of(deployment), "notes", index), "text");
}

#define DEPLOYMENT_FILE(name)                                                            \
    const char *memories_deployment_##name##_file(const memories_deployment *deployment) \
    {                                                                                    \
        return json_get_string(json_get_object(json_of(deployment), "client"), #name);   \
    }
DEPLOYMENT_FILE(ca_certificate)
DEPLOYMENT_FILE(client_certificate)
DEPLOYMENT_FILE(client_key)

int memories_deployment_holder(const memories_deployment *deployment, struct memories_holder *holder)
{
    return holder_read(json_get_object(json_of(deployment), "holder"), holder);
}

/* ---- List ---- */

memories_deployment_list *deployment_list_new(json_object *array, memories_error **error)
{
    memories_deployment_list *list = document_new(sizeof *list, array, error);
    if (!list)
        return NULL;
    size_t count = json_count(array);
    list->items = calloc(count ? count : 1, sizeof *list->items);
    for (size_t i = 0; list->items && i < count; i++) {
        json_object *json = json_object_array_get_idx(array, i);
        list->items[i].document = (struct document){ json_ref(json), json_text(json) };
    }
    if (list->items)
        return list;
    memories_deployment_list_free(list);
    return error_null(error);
}

size_t memories_deployment_list_count(const memories_deployment_list *list)
{
    return json_count(json_of(list));
}

const memories_deployment *memories_deployment_list_at(const memories_deployment_list *list, size_t index)
{
    return index < memories_deployment_list_count(list) ? &list->items[index] : NULL;
}

JSON(deployment_list)

void memories_deployment_list_free(memories_deployment_list *list)
{
    if (!list)
        return;
    for (size_t i = 0; list->items && i < memories_deployment_list_count(list); i++)
        document_clear(&list->items[i].document);
    free(list->items);
    document_free(list);
}

/* ---- Cluster status ---- */

memories_cluster_status *cluster_status_new(json_object *json, memories_error **error)
{
    return document_new(sizeof(memories_cluster_status), json, error);
}

void memories_cluster_status_free(memories_cluster_status *status)
{
    document_free(status);
}

JSON(cluster_status)

STRING(cluster_status, deployment_id)
STRING(cluster_status, status)
STRING(cluster_status, leader)

int memories_cluster_status_holder(const memories_cluster_status *status, struct memories_holder *holder)
{
    return holder_read(json_get_object(json_of(status), "holder"), holder);
}

NUMBER(cluster_status, term)
NUMBER(cluster_status, committed_index)
NUMBER(cluster_status, applied_index)

COUNT(cluster_status, member)
ITEM_STRING(cluster_status, member, name)
ITEM_STRING(cluster_status, member, role)
ITEM_STRING(cluster_status, member, address)

int memories_cluster_status_member_healthy(const memories_cluster_status *status, size_t index)
{
    return json_get_bool(element_object(json_of(status), "members", index), "healthy", false);
}

/* ---- Services ---- */

memories_services *services_new(json_object *array, memories_error **error)
{
    return document_new(sizeof(memories_services), array, error);
}

void memories_services_free(memories_services *services)
{
    document_free(services);
}

JSON(services)

size_t memories_services_count(const memories_services *services)
{
    return json_count(json_of(services));
}

static json_object *service_at(const memories_services *services, size_t index)
{
    return json_at(json_of(services), index);
}

#define SERVICE_STRING(name)                                                              \
    const char *memories_services_##name(const memories_services *services, size_t index) \
    {                                                                                     \
        return json_get_string(service_at(services, index), #name);                       \
    }
SERVICE_STRING(name)
SERVICE_STRING(status)
SERVICE_STRING(message)

#define SERVICE_NUMBER(name)                                                           \
    uint64_t memories_services_##name(const memories_services *services, size_t index) \
    {                                                                                  \
        return json_object_get_uint64(json_get(service_at(services, index), #name));   \
    }
SERVICE_NUMBER(replicas)
SERVICE_NUMBER(running)

size_t memories_services_address_count(const memories_services *services, size_t index)
{
    return json_count(json_get_array(service_at(services, index), "addresses"));
}

const char *memories_services_address(const memories_services *services, size_t index, size_t address)
{
    return element_string(service_at(services, index), "addresses", address);
}

/* ---- Metrics ---- */

memories_metrics *metrics_new(json_object *json, memories_error **error)
{
    memories_metrics *metrics = document_new(sizeof *metrics, json, error);
    if (!metrics)
        return NULL;
    size_t count = (size_t)json_object_object_length(json);
    metrics->names = calloc(count ? count : 1, sizeof *metrics->names);
    if (!metrics->names) {
        memories_metrics_free(metrics);
        return error_null(error);
    }
    json_each_member(json, name, unused)
        metrics->names[metrics->count++] = name;
    return metrics;
}

void memories_metrics_free(memories_metrics *metrics)
{
    if (!metrics)
        return;
    free(metrics->names);
    document_free(metrics);
}

JSON(metrics)

size_t memories_metrics_count(const memories_metrics *metrics)
{
    return metrics ? metrics->count : 0;
}

const char *memories_metrics_name(const memories_metrics *metrics, size_t metric)
{
    return metric < memories_metrics_count(metrics) ? metrics->names[metric] : NULL;
}

size_t memories_metrics_point_count(const memories_metrics *metrics, size_t metric)
{
    return json_count(json_get(json_of(metrics), memories_metrics_name(metrics, metric)));
}

static json_object *metric_point(const memories_metrics *metrics, size_t metric, size_t point)
{
    return element_object(json_of(metrics), memories_metrics_name(metrics, metric), point);
}

const char *memories_metrics_timestamp(const memories_metrics *metrics, size_t metric, size_t point)
{
    return json_get_string(metric_point(metrics, metric, point), "timestamp");
}

double memories_metrics_value(const memories_metrics *metrics, size_t metric, size_t point)
{
    return json_get_double(metric_point(metrics, metric, point), "value");
}

const char *memories_metrics_unit(const memories_metrics *metrics, size_t metric, size_t point)
{
    return json_get_string(metric_point(metrics, metric, point), "unit");
}
