/* watch.c - alerts of Cloud Monitoring: policies, and channels by which people are told */
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "sdk/kit/plugin.h"

/* ---- Channel ---- */

static int channel_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    const char *address = json_get_string(object->inputs, "address");
    return json_set_string(body, "type", "email") | json_set_string(body, "displayName", address) |
           json_set_string(body, "description", marks_of(objects, object)) |
           json_set_string(json_set_new_object(body, "labels"), "email_address", address);
}

const struct kind kind_channel = {
    .type = "gcp.notification_channel",
    .service = GCP_MONITORING,
    .scope = GCP_PROJECT,
    .collection = "notificationChannels",
    .member = "notificationChannels",
    .is_nameless = true,
    .is_forced = true,
    .fill = channel_fill,
    .witness = &kind_policy,
};

/* ---- Policy ---- */

/* What an alert of the configuration watches. A threshold of processors is in per cent, Google's is a share of one. */
static const struct watched {
    const char *name, *metrics[2], *restriction, *aligner;
    double scale;
} watched_things[] = {
    { "cpu", { "compute.googleapis.com/instance/cpu/utilization" }, "", "ALIGN_MEAN", 0.01 },
    { "memory",
      { "agent.googleapis.com/memory/percent_used" },
      " AND metric.labels.state = \"used\"",
      "ALIGN_MEAN",
      1 },
    { "disk",
      { "compute.googleapis.com/instance/disk/read_bytes_count",
        "compute.googleapis.com/instance/disk/write_bytes_count" },
      "",
      "ALIGN_RATE",
      1 },
    { "network",
      { "compute.googleapis.com/instance/network/received_bytes_count",
        "compute.googleapis.com/instance/network/sent_bytes_count" },
      "",
      "ALIGN_RATE",
      1 },
};

static const struct watched *find_watched(const char *name)
{
    return ARRAY_FIND(watched_things, ARRAY_COUNT(watched_things), name, name);
}

/* One policy watches all instances with the deployment's label, each by itself. */
static int add_condition(const struct objects *objects, const struct object *object, const struct watched *watched,
                         const char *metric, json_object *conditions)
{
    double threshold = json_get_double(object->inputs, "threshold");
    const char *duration =
        plugin_format(objects->call, "%llds", (long long)json_get_int(object->inputs, "duration_s", 300));
    const char *filter = plugin_format(objects->call,
                                       "metric.type = \"%s\"%s AND resource.type = \"gce_instance\" AND "
                                       "metadata.user_labels.\"" MARK_DEPLOYMENT "\" = \"%s\"",
                                       metric, watched->restriction, json_get_string(object->inputs, "label"));
    json_object *condition = json_add_new_object(conditions);
    json_object *limit = json_set_new_object(condition, "conditionThreshold");
    json_object *aggregation = json_add_new_object(json_set_new_array(limit, "aggregations"));
    if (!filter || !duration)
        return MEMORIES_NO_MEMORY;
    return json_set_string(condition, "displayName", strrchr(metric, '/') + 1) |
           json_set_string(limit, "filter", filter) | json_set_string(limit, "comparison", "COMPARISON_GT") |
           json_set_new(limit, "thresholdValue", json_object_new_double(threshold * watched->scale)) |
           json_set_string(limit, "duration", duration) | json_set_string(aggregation, "alignmentPeriod", "60s") |
           json_set_string(aggregation, "perSeriesAligner", watched->aligner);
}

static int policy_fill_change(const struct objects *objects, const struct object *object, json_object *body)
{
    const struct watched *watched = find_watched(json_get_string(object->inputs, "watched"));
    json_object *conditions = json_set_new_array(body, "conditions");
    json_object *channels = json_get_array(object->inputs, "channels");
    int failed = (watched ? 0 : MEMORIES_INTERNAL) |
                 json_set_string(body, "displayName", json_get_string(object->inputs, "name")) |
                 json_set_string(body, "combiner", "OR") |
                 json_set_new(body, "notificationChannels", channels ? json_ref(channels) : json_object_new_array());
    for (size_t i = 0; !failed && i < ARRAY_COUNT(watched->metrics) && watched->metrics[i]; i++)
        failed = add_condition(objects, object, watched, watched->metrics[i], conditions);
    return failed;
}

/* An alert policy has no description, so the marks are in its documentation for the recipients. */
static int policy_fill(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *documentation = json_set_new_object(body, "documentation");
    return json_set_string(documentation, "content", marks_of(objects, object)) |
           json_set_string(documentation, "mimeType", "text/markdown") | policy_fill_change(objects, object, body);
}

static int policy_refer(json_object *seen, json_object *referred)
{
    int failed = 0;
    json_each_string(json_get_array(seen, "notificationChannels"), channel)
        failed |= json_set_bool(referred, channel, true);
    return failed;
}

static int policy_compare(const struct object *object, json_object *seen, json_object *names)
{
    const struct watched *watched = find_watched(json_get_string(object->inputs, "watched"));
    json_object *limit = json_get_object(json_at(json_get_array(seen, "conditions"), 0), "conditionThreshold");
    double wanted = json_get_double(object->inputs, "threshold") * (watched ? watched->scale : 1);
    double difference = json_get_double(limit, "thresholdValue") - wanted;
    return difference > 1e-9 || difference < -1e-9 ? json_add_string(names, "threshold") : 0;
}

const struct kind kind_policy = {
    .type = "gcp.alert_policy",
    .service = GCP_MONITORING,
    .scope = GCP_PROJECT,
    .collection = "alertPolicies",
    .member = "alertPolicies",
    .changes = "displayName,conditions,combiner,notificationChannels",
    .is_nameless = true,
    .fill = policy_fill,
    .fill_change = policy_fill_change,
    .compare = policy_compare,
    .refer = policy_refer,
};
