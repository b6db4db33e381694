/* subject.c - the configuration and the spec of a check, see run.h */
#include "sdk/check/run.h"

#include <stdio.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "core/loader/schemas.h"
#include "operations/blueprint/blueprint.h"
#include "operations/blueprint/used.h"
#include "operations/config/config.h"
#include "sdk/check/rehearsal.h"

#define OWN CHECK_PLANNED_DEPLOYMENT

/* Three nodes that do nothing, in one network. With two, some mistakes with batches would not show. */
static const char *const default_nodes[] = { "node1", "node2", "node3", NULL };
static const char default_spec[] =
    "{\"version\": 1, \"topology\": \"check\","
    " \"network\": {\"name\": \"" OWN "\", \"cidr\": null, \"nat\": false,"
    "   \"subnets\": [{\"name\": \"" OWN "-nodes\", \"cidr\": null, \"public\": true, \"zone\": null}],"
    "   \"firewall\": {\"name\": \"" OWN "-firewall\", \"rules\": [{\"name\": \"allow-ssh\", \"protocol\": \"tcp\","
    "     \"ports\": [\"22\"], \"source_ranges\": [\"0.0.0.0/0\"]}]}},"
    " \"nodes\": [{\"role\": \"member\", \"machine\": {}, \"hardware\": {}, \"subnet\": \"" OWN "-nodes\","
    "   \"public_ip\": true}],"
    " \"monitoring\": {\"enabled\": true}}";

struct planning {
    const struct check_subject *subject;
    const struct check_options *options;
    const memories_config *config;
};

/* There is no context here, so copies of the plugins get schemas of their own. */
static int plan_with(struct plugin topology, struct plugin provider, const memories_config *config,
                     struct blueprint *blueprint, memories_error **error)
{
    struct call_environment environment = { .deployment = CHECK_PLANNED_DEPLOYMENT };
    struct known_schema *schemas = NULL;
    topology.schemas = provider.schemas = &schemas;
    int failed = blueprint_plan(NULL, &topology, &provider, &environment, config, NULL, blueprint, error);
    schemas_free(schemas);
    return failed;
}

/* Calls the topology in a child, because it is a plugin too. Reports the spec or the errors as one line. */
static int plan_in_child(int report, void *data)
{
    struct planning *planning = data;
    memories_error *error = NULL;
    const char *path = planning->options->plugin_path;
    struct blueprint blueprint = { 0 };
    const struct plugin *topology =
        loader_open(MEMORIES_PLUGIN_TOPOLOGY, planning->config->topology, path, NULL, &error);
    const struct plugin *provider = topology ? loader_open_file(planning->subject->file, NULL, &error) : NULL;
    bool good = provider && !plan_with(*topology, *provider, planning->config, &blueprint, &error);
    AUTO_JSON json_object *spec = good ? uses_with_rule(blueprint.spec) : NULL;
    AUTO_FREE char *text = good ? json_text(spec) : memories_error_text(error);
    dprintf(report, "%s", text ? text : "");
    return good ? 0 : 1;
}

static int plan_spec(struct check_subject *subject, const struct check_options *options, const memories_config *config,
                     memories_error **error)
{
    struct planning planning = { subject, options, config };
    AUTO_CHILD_END struct child_end end;
    int failed = child_fork(plan_in_child, &planning, options->timeout_ms, &end, error);
    if (failed)
        return failed;
    if (end.exit_code)
        return error_set(error, MEMORIES_INVALID, "topology %s can't plan %s: %s", config->topology, config->file,
                         *end.report ? end.report : "its process ended");
    subject->spec = json_parse(end.report, "the spec", error);
    return subject->spec ? 0 : MEMORIES_INTERNAL;
}

int subject_read(struct check_subject *subject, const struct check_options *options, memories_error **error)
{
    AUTO_CONFIG memories_config *config = NULL;
    if (!options->config_file)
        subject->config = json_object_new_object();
    else if ((config = memories_config_load(NULL, options->config_file, error)))
        subject->config = json_ref(config->config);
    if (!subject->config)
        return options->config_file ? MEMORIES_INVALID : error_no_memory(error);
    AUTO_JSON json_object *pattern = json_parse(default_spec, "the spec", NULL);
    struct plugin_file_name file;
    bool is_provider = plugin_file_name_parse(subject->file, &file) && file.kind == MEMORIES_PLUGIN_PROVIDER;
    if (is_provider && config && config->topology)
        return plan_spec(subject, options, config, error);
    subject->spec = rehearsal_spec_with(pattern, default_nodes);
    return subject->spec ? 0 : error_no_memory(error);
}
