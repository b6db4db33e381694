/* metrics.c - /metrics, see routes.h. docs/operating/agent-page.md has their list. */
#include "agent/web/routes.h"

#include <inttypes.h>
#include <string.h>

#include "agent/base/clock.h"
#include "agent/notices/incidents.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/utf8.h"

/* A gauge for all deployments. */
struct family {
    const char *name, *help;
    void (*add)(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents);
    const char *path; /* where `add` serves several: a JSON pointer into the entry, */
    const char *key;  /* and the member there that has the value */
};

/* ---- The format ---- */

static void add_heading(struct buffer *text, const char *name, const char *help)
{
    buffer_printf(text, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name);
}

static void add_label(struct buffer *text, char before, const char *name, const char *value)
{
    AUTO_FREE char *valid = utf8_repair(value ? value : "");
    text->failed |= !valid;
    buffer_printf(text, "%c%s=\"", before, name);
    for (const char *at = valid; at && *at; at++) {
        if (strchr("\\\"\n", *at))
            buffer_add(text, "\\");
        buffer_add_bytes(text, *at == '\n' ? "n" : at, 1);
    }
    buffer_add(text, "\"");
}

/* Leaves the braces open. */
static void begin_sample(const struct family *family, struct buffer *text, json_object *entry)
{
    buffer_add(text, family->name);
    add_label(text, '{', "deployment", json_get_string(entry, "id"));
    add_label(text, ',', "name", json_get_string(entry, "name"));
}

static void end_sample(struct buffer *text, int64_t value)
{
    buffer_printf(text, "} %" PRId64 "\n", value);
}

/* A value that is not known is negative, and has no sample. */
static void add_sample(const struct family *family, struct buffer *text, json_object *entry, int64_t value)
{
    if (value < 0)
        return;
    begin_sample(family, text, entry);
    end_sample(text, value);
}

/* ---- The samples of one deployment ---- */

static json_object *part_of(const struct family *family, json_object *entry)
{
    json_object *part = NULL;
    return json_pointer_get(entry, family->path, &part) ? NULL : part;
}

/* id: NULL for those of the agent as a whole. */
static int64_t count_incidents(json_object *incidents, const char *id)
{
    int64_t count = 0;
    json_each(incidents, incident)
        count += id ? json_says(incident, "deployment_id", id) : !json_get(incident, "deployment_id");
    return count;
}

static void add_info(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    begin_sample(family, text, entry);
    add_label(text, ',', "topology", json_get_string(entry, "topology"));
    add_label(text, ',', "provider", json_get_string(entry, "provider"));
    end_sample(text, 1);
}

static void add_status(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    begin_sample(family, text, entry);
    add_label(text, ',', "status", json_get_string(entry, "status"));
    end_sample(text, 1);
}

static void add_up(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    bool is_up = json_says(json_get(entry, "seen"), "status", "running");
    bool is_known = json_get(entry, "seen") || json_get(entry, "error");
    add_sample(family, text, entry, is_known ? is_up : -1);
}

static void add_busy(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    add_sample(family, text, entry, json_get(entry, "holder") != NULL);
}

static void add_count(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    add_sample(family, text, entry, json_get_int(part_of(family, entry), family->key, -1));
}

static void add_time(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    int64_t ms = json_get_int(part_of(family, entry), family->key, -1);
    add_sample(family, text, entry, ms < 0 ? -1 : ms / 1000);
}

static void add_incidents(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    add_sample(family, text, entry, count_incidents(incidents, json_get_string(entry, "id")));
}

static void add_expiry(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    const char *until = json_get_string(json_get(json_get(entry, "seen"), "certificates"), "valid_until");
    add_sample(family, text, entry, clock_time_parse(until));
}

static void add_attempts(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    json_each_member(json_get_object(entry, "duties"), duty, state) {
        if (!json_get(state, "attempts"))
            continue;
        begin_sample(family, text, entry);
        add_label(text, ',', "duty", duty);
        end_sample(text, json_get_int(state, "attempts", 0));
    }
}

/* A sample for each node or service of an array. */
static void add_each(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    const char *label = text_begins_with(family->name, "memories_node_") ? "node" : "service";
    json_each(part_of(family, entry), element) {
        json_object *value = json_get(element, family->key);
        if (!value)
            continue;
        begin_sample(family, text, entry);
        add_label(text, ',', label, json_get_string(element, json_get(element, "name") ? "name" : label));
        if (json_get(element, "path"))
            add_label(text, ',', "mountpoint", json_get_string(element, "path"));
        end_sample(text, json_object_get_int64(value));
    }
}

/* With a key its time; without, whether all is well. */
static void add_sites(const struct family *family, struct buffer *text, json_object *entry, json_object *incidents)
{
    json_each(json_get_array(json_get(entry, "seen"), "sites"), site) {
        int64_t value =
            family->key ? clock_time_parse(json_get_string(site, family->key)) : json_says(site, "status", "valid");
        if (value < 0)
            continue;
        begin_sample(family, text, entry);
        add_label(text, ',', "site", json_get_string(site, "name"));
        end_sample(text, value);
    }
}

static const struct family families[] = {
    { "memories_deployment_info", "Always 1; the labels give the topology and the provider of the deployment.",
      .add = add_info },
    { "memories_deployment_status", "Always 1; a label of this metric gives the status of the deployment.",
      .add = add_status },
    { "memories_deployment_up",
      "1 if the deployment was healthy at the agent's last check, else 0; only for deployments that should be running.",
      .add = add_up },
    { "memories_deployment_busy", "1 while the agent or another process works on the deployment, else 0.",
      .add = add_busy },
    { "memories_deployment_visited_timestamp_seconds", "Time at which the agent last checked the deployment.", add_time,
      "", "seen_ms" },
    { "memories_deployment_nodes", "Number of nodes in the deployment.", add_count, "", "member_count" },
    { "memories_deployment_healthy_nodes", "Number of healthy nodes in the deployment.", add_count, "",
      "healthy_count" },
    { "memories_deployment_incidents", "Number of open incidents of the deployment, including alerts.",
      .add = add_incidents },
    { "memories_deployment_attempts", "Number of unsuccessful attempts by the agent at a task such as healing.",
      .add = add_attempts },
    { "memories_node_healthy", "1 if the node is healthy, else 0.", add_each, "/seen/members", "healthy" },
    { "memories_node_disk_free_bytes", "Disk space that services can still use on a file system.", add_each,
      "/seen/space", "free_bytes" },
    { "memories_node_disk_used_percent",
      "Percentage of the bytes or inodes of a file system that are in use, whichever "
      "is higher.",
      add_each, "/seen/space", "used_percent" },
    { "memories_service_replicas", "Desired number of tasks of the service.", add_each, "/seen/services", "replicas" },
    { "memories_service_running_replicas", "Number of running tasks of the service.", add_each, "/seen/services",
      "running" },
    { "memories_certificates_expiry_timestamp_seconds",
      "Time at which the first of the deployment's certificates expires.", .add = add_expiry },
    { "memories_site_certificate_healthy",
      "1 if the site has a valid certificate and its renewal is not failing, else 0.", .add = add_sites },
    { "memories_site_certificate_expiry_timestamp_seconds", "Time at which the site's certificate expires.", add_sites,
      .key = "valid_until" },
    { "memories_backup_timestamp_seconds", "Time of the agent's last backup.", add_time, "/duties/backup", "last_ms" },
    { "memories_backup_size_bytes", "Size of the agent's last backup.", add_count, "/duties/backup", "last_bytes" },
    { "memories_backup_proven_timestamp_seconds", "Time of the last restore test that passed.", add_time,
      "/duties/backup", "proven_ms" },
    { "memories_backup_copied_timestamp_seconds", "Time at which a backup was last copied to another location.",
      add_time, "/duties/backup", "copied_ms" },
    { "memories_archive_at_risk_seconds", "How far the backup archive is behind the latest writes.", add_count,
      "/seen/archive", "at_risk_s" },
    { "memories_archive_proven_timestamp_seconds", "Time of the archive's last restore test that passed.", add_time,
      "/duties/archive_proof", "proven_ms" },
};

/* ---- All of them ---- */

static void add_gauge(struct buffer *text, const char *name, const char *help, int64_t value)
{
    add_heading(text, name, help);
    buffer_printf(text, "%s %" PRId64 "\n", name, value);
}

void metrics_write(struct buffer *text, json_object *entries, json_object *incidents)
{
    add_heading(text, "memories_agent_info", "Always 1; a label of this metric gives the version of the agent.");
    buffer_printf(text, "memories_agent_info{version=\"%s\"} 1\n", memories_version());
    add_gauge(text, "memories_agent_deployments", "Number of deployments in the state directory.",
              (int64_t)json_count(entries));
    add_gauge(text, "memories_agent_incidents", "Number of open incidents that are not about one deployment.",
              count_incidents(incidents, NULL));
    add_gauge(text, "memories_agent_log_followers", "Number of open status pages for which logs are being followed.",
              (int64_t)contexts_count_lent(CONTEXT_FOR_LOGS));
    for (const struct family *family = families; family < families + ARRAY_COUNT(families); family++) {
        add_heading(text, family->name, family->help);
        json_each(entries, entry)
            family->add(family, text, entry, incidents);
    }
}

static int answer_metrics(struct request *request)
{
    AUTO_JSON json_object *entries = overview_read(NULL, &request->problem);
    if (!entries)
        return request->problem.status;
    AUTO_JSON json_object *incidents = incidents_list();
    if (!incidents)
        return problem_no_memory(&request->problem);
    request->content_type = "text/plain; version=0.0.4; charset=utf-8";
    metrics_write(&request->answer, entries, incidents);
    return 0;
}

const struct route metrics_routes[] = {
    { .method = "GET", .path = "/metrics", .right = RIGHT_READ, .answer = answer_metrics },
    { 0 },
};
