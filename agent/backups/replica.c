/* replica.c - deploys a backup on this machine, see replica.h */
#include "agent/backups/replica.h"

#include <string.h>

#include <memories/backups.h>

#include "agent/visit/visit.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

#define PROVIDER "local"
/* More would crowd this machine, on which deployments of the user's may run. */
#define NODES_MAX 12

/* Keys that lead to others, or that would keep this machine from checking the nodes. */
static const char *const left_out[] = {
    "backup",
    "notify",
    "protect",
    "network.acme",
    "network.domain",
    "network.http2",
    "network.join",
    "network.load_balancer",
    "network.operators",
    "network.request_log",
    "network.reuse_connections",
    "network.security",
    "network.sites",
    "network.trusted_proxies",
    "uses",
};

DEFINE_CLEANUP(cleanup_config, memories_config, memories_config_free)
#define AUTO_CONFIG __attribute__((cleanup(cleanup_config)))

/* ---- Its configuration ---- */

/* A workload's programs can do anything, so they get no way out of their network. If it was written for a machine of
 * its own, its commands must not reach the files of this one either. Other programs are the topology's own, or are in
 * containers, whose nodes always have namespaces. */
const char *replica_isolation(json_object *original)
{
    json_object *config = json_get(original, "config");
    if (!json_get(config, "workload"))
        return NULL;
    bool shares_files = json_says(original, "provider", PROVIDER) && !json_says(config, "isolation", "machine");
    return shares_files ? "namespace" : "machine";
}

/* The functions up to load_config return false after a failure, which has no error if memory has run out. */

static bool set_key(memories_config *config, const char *path, const char *value, memories_error **error)
{
    AUTO_FREE char *assignment = text_format("%s=%s", path, value);
    return assignment && memories_config_set(config, assignment, error) == 0;
}

/* Those of the original's provider: its images, keys and subnets. */
static bool drop_unknown_keys(memories_context *context, memories_config *config, json_object *original,
                              memories_error **error)
{
    AUTO_JSON json_object *schema =
        document_take(memories_schema(context, memories_config_topology(config), PROVIDER, error));
    json_object *known = json_get(json_get(json_get(schema, "properties"), "config"), "properties");
    json_object *keys = json_get_object(original, "config");
    if (!known || !keys)
        return false;
    json_each_member(keys, key, value)
        if (!json_get(known, key) && !set_key(config, key, "null", error))
            return false;
    return true;
}

/* A runtime comes from the internet, which an isolated copy does not reach, and is in no backup. */
static bool needs_runtime(json_object *workload)
{
    static const char *const languages[] = { "deno", "dotnet", "elixir", "gleam", "java", "ruby", NULL };
    json_object *build = json_get_object(workload, "build");
    const char *language = build ? json_get_string(build, "language") : json_get_string(workload, "build");
    bool runs_code = !json_get(workload, "static") || json_get(workload, "services") || json_get(workload, "jobs") ||
                     json_get(workload, "release");
    return runs_code && (json_get(build, "tools") || (language && text_is_listed(language, languages)));
}

/* So does an image from a registry. */
static bool needs_registry(json_object *workload)
{
    json_each_member(json_get_object(workload, "services"), name, service)
        if (json_get(service, "image"))
            return true;
    return json_get(workload, "image") || json_find_having(json_get_array(workload, "services"), "image");
}

/* Its files are still restored, and its database is loaded. */
static bool drop_application(memories_config *config, memories_error **error)
{
    static const char *const keys[] = {
        "registries",       "update.overlap",         "workload.backup",      "workload.build",
        "workload.command", "workload.commands",      "workload.entrypoint",  "workload.health",
        "workload.image",   "workload.image_archive", "workload.image_user",  "workload.jobs",
        "workload.keep",    "workload.port",          "workload.ports",       "workload.release",
        "workload.static",  "workload.volumes",       "workload.working_dir", "workload.disposable",
    };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (!set_key(config, keys[i], "null", error))
            return false;
    return set_key(config, "workload.services", "{idle: sleep infinity}", error);
}

static bool adapt(struct replica *replica, memories_context *context, memories_config *config, memories_error **error)
{
    AUTO_JSON json_object *original = document_take(memories_config_json(config));
    if (!original || memories_config_set_provider(config, PROVIDER, error) ||
        !drop_unknown_keys(context, config, original, error))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(left_out); i++)
        if (!set_key(config, left_out[i], "null", error))
            return false;
    json_object *workload = json_get(json_get(original, "config"), "workload");
    if (json_get(workload, "jobs") && !set_key(config, "workload.jobs_paused", "true", error))
        return false;
    const char *isolation = replica->isolation ? replica->isolation : replica_isolation(original);
    replica->has_only_data =
        !text_equals(isolation, "process") && (needs_runtime(workload) || needs_registry(workload));
    return (!replica->has_only_data || drop_application(config, error)) &&
           (!isolation || set_key(config, "isolation", isolation, error));
}

/* The copy has no sites, but its programs may answer only to the name of one. */
static bool keep_health_host(memories_config *config, const memories_backup_file *file, memories_error **error)
{
    AUTO_JSON json_object *description = json_tokener_parse(memories_backup_file_json(file));
    json_object *host = json_says(description, "topology", "standalone") ? json_get(description, "health_host") : NULL;
    return !host || set_key(config, "workload.health.host", json_object_to_json_string(host), error);
}

static memories_config *load_config(struct replica *replica, memories_context *context, memories_error **error)
{
    memories_backup_file *file =
        replica->archived
            ? memories_archive_open(replica->opener, replica->archived, NULL, NULL, error)
            : memories_backup_file_open(replica->opener ? replica->opener : context, replica->path, error);
    bool is_open =
        file && !(replica->passphrase && memories_backup_file_unseal(context, file, replica->passphrase, error));
    AUTO_CONFIG memories_config *config = is_open ? memories_config_load_backup_file(context, file, error) : NULL;
    bool is_loaded = config && keep_health_host(config, file, error);
    memories_backup_file_free(file);
    return is_loaded && adapt(replica, context, config, error) ? STEAL(config) : NULL;
}

/* ---- Deploying it ---- */

/* Without the hint, which is about a deployment that will be gone. */
static char *reason_of(const memories_error *error)
{
    const char *cause = memories_error_cause(error);
    return text_format("%s%s%s", memories_error_message(error), cause && *cause ? ": " : "", cause ? cause : "");
}

static const char *what_is_known(const struct replica *replica)
{
    return replica->archived ? "" : "the backup file is intact, but ";
}

static void explain_unplanned(struct replica *replica, const memories_error *error)
{
    if (!text_equals(memories_error_where(error), "config.isolation")) {
        replica->why = text_of_error(error);
        return;
    }
    AUTO_FREE char *reason = reason_of(error);
    if (reason)
        replica->why =
            text_format("%sthis machine can't isolate the restore test's programs: %s (fix the cause; or choose a "
                        "weaker backup.prove_isolation, if running the application twice is harmless; or set "
                        "backup.prove_every to false)",
                        what_is_known(replica), reason);
}

/* The plan reads the whole file, so a damaged one is told as that even if it could not run here. */
static bool can_run_here(struct replica *replica, memories_context *context, const memories_config *config)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *plan = document_take(memories_plan(context, config, &error));
    size_t count = json_count(json_get(json_get(plan, "spec"), "nodes"));
    if (error)
        explain_unplanned(replica, error);
    if (count > NODES_MAX)
        replica->why = text_format("%sthe deployment has %zu nodes, and a restore test starts at most %d (test "
                                   "restores manually from time to time, and set backup.prove_every to false)",
                                   what_is_known(replica), count, NODES_MAX);
    return plan && count <= NODES_MAX;
}

bool replica_deploy(struct replica *replica, memories_context *context)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = load_config(replica, context, &error);
    if (error)
        replica->why = text_of_error(error);
    if (!config || !can_run_here(replica, context, config))
        return false;
    memories_deployment_free(memories_deploy(context, config, MEMORIES_KEEP_ON_FAILURE, &error));
    if (!error)
        return true;
    AUTO_FREE char *reason = reason_of(error);
    if (reason)
        replica->why = text_format("the restored deployment does not work on this machine: %s (to investigate, see "
                                   "\"Restore tests\" in docs/operating/backup.md)",
                                   reason);
    const char *output = memories_error_output(error);
    replica->output = output ? strdup(output) : NULL;
    return false;
}

void replica_clear(struct replica *replica)
{
    free(STEAL(replica->why));
    free(STEAL(replica->output));
}
