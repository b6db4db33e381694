/* logs.c - where the nodes' logs are kept: a bucket of Cloud Logging, and a sink that leads there */
#include "common/base/json.h"
#include "plugins/providers/gcp/inspect/inspect.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "sdk/kit/plugin.h"

/* ---- Bucket ---- */

static int bucket_fill_change(const struct objects *objects, const struct object *object, json_object *body)
{
    return kind_copy(body, "retentionDays", object, "retention_days");
}

static int bucket_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    return json_set_string(body, "description", marks_of(objects, object)) | bucket_fill_change(objects, object, body);
}

/* Google keeps a deleted one for a week. */
static void bucket_judge(json_object *seen, struct observed *observed)
{
    if (json_says(seen, "lifecycleState", "DELETE_REQUESTED"))
        observed->state = MEMORIES_STATE_ABSENT;
}

static int bucket_compare(const struct object *object, json_object *seen, json_object *names)
{
    int64_t wanted = json_get_int(object->inputs, "retention_days", 0);
    return wanted == json_get_int(seen, "retentionDays", 0) ? 0 : json_add_string(names, "retention_days");
}

const struct kind kind_bucket = {
    .type = GCP_LOG_BUCKET,
    .service = GCP_LOGGING,
    .scope = GCP_LOCATION,
    .collection = "buckets",
    .member = "buckets",
    .id_parameter = "bucketId",
    .changes = "retentionDays",
    .fill = bucket_fill,
    .fill_change = bucket_fill_change,
    .judge = bucket_judge,
    .compare = bucket_compare,
};

/* ---- Sink ---- */

static int sink_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    const char *bucket = json_get_string(object->inputs, "bucket");
    const char *destination = bucket ? plugin_format(objects->call, "logging.googleapis.com/%s", bucket) : NULL;
    return (destination ? json_set_string(body, "destination", destination) : MEMORIES_NO_MEMORY) |
           json_set_string(body, "description", marks_of(objects, object)) | kind_copy(body, "name", object, "name") |
           kind_copy(body, "filter", object, "filter");
}

const struct kind kind_sink = {
    .type = "gcp.log_sink",
    .service = GCP_LOGGING,
    .scope = GCP_PROJECT,
    .collection = "sinks",
    .member = "sinks",
    .fill = sink_fill,
};
