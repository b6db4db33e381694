/* agent.c - Google's Ops Agent on the nodes, see user_data.h */
#include "plugins/providers/gcp/nodes/user_data.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/objects/marks.h"

/* The agent's package brings a configuration, so ours is copied after the installation. */
const char agent_installation[] =
    "if ! dpkg -s google-cloud-ops-agent 2>/dev/null | grep -q 'ok installed'; then\n"
    "    script=$(mktemp) url=https://dl.google.com/cloudagents/add-google-cloud-ops-agent-repo.sh\n"
    "    trap 'rm -f \"$script\"' EXIT\n"
    "    install_agent() {\n"
    "        download \"$script\" $url || return\n"
    "        bash \"$script\"\n"
    "        apt_install google-cloud-ops-agent\n"
    "    }\n"
    "    retry 300 'install the Ops Agent' install_agent || fail \"the Ops Agent can't be installed\"\n"
    "fi\n"
    "cp " AGENT_CONFIGURATION " /etc/google-cloud-ops-agent/config.yaml\n"
    "systemctl restart google-cloud-ops-agent";

/* A file as a log of its own, whose entries tell service and deployment. */
static int add_log(struct memories_call *call, json_object *logging, json_object *agent, const char *service)
{
    const char *name = json_get_string(agent, "logs"), *path;
    const char *id = *name ? plugin_format(call, "%s.%s", name, service) : service;
    json_object *receiver = json_set_new_object(json_get_object(logging, "receivers"), id);
    json_object *processor = json_set_new_object(json_get_object(logging, "processors"), id);
    json_object *fields = json_set_new_object(processor, "fields");
    json_object *pipelines = json_get_object(json_get_object(logging, "service"), "pipelines");
    json_object *pipeline = json_set_new_object(pipelines, id);
    path = plugin_format(call, CLOUD_LOG_DIRECTORY "/%s.log", service);
    if (!id || !path)
        return MEMORIES_NO_MEMORY;
    return json_set_string(receiver, "type", "files") |
           json_add_string(json_set_new_array(receiver, "include_paths"), path) |
           json_set_string(processor, "type", "modify_fields") |
           json_set_string(json_set_new_object(fields, "labels.\"" AGENT_LABEL_SERVICE "\""), "static_value", service) |
           json_set_string(json_set_new_object(fields, "labels.\"" MARK_DEPLOYMENT "\""), "static_value",
                           json_get_string(agent, "deployment")) |
           json_add_string(json_set_new_array(pipeline, "receivers"), id) |
           json_add_string(json_set_new_array(pipeline, "processors"), id);
}

/* By default the agent would send the system log too. */
static int add_logs(struct memories_call *call, json_object *document, json_object *inputs)
{
    json_object *agent = json_get_object(inputs, "agent"), *logging = json_set_new_object(document, "logging");
    json_object *services = json_get_array(json_get_object(inputs, "bootstrap"), "services");
    json_object *pipelines = json_set_new_object(json_set_new_object(logging, "service"), "pipelines");
    int failed = !json_set_new_array(json_set_new_object(pipelines, "default_pipeline"), "receivers");
    if (!json_get_string(agent, "logs"))
        return failed;
    failed |= !json_set_new_object(logging, "receivers") || !json_set_new_object(logging, "processors");
    failed |= failed ? 0 : add_log(call, logging, agent, "bootstrap");
    json_each_while(services, service, !failed)
        failed = add_log(call, logging, agent, json_get_string(service, "name"));
    return failed;
}

/* By default the agent sends many metrics that nobody has asked for, and they are billed. */
static int add_metrics(json_object *document, bool memory)
{
    static const char *const others[] = {
        "cpu", "disk", "gpu", "interface", "network", "pagefile", "processes", "swap"
    };
    json_object *metrics = json_set_new_object(document, "metrics");
    json_object *pipelines = json_set_new_object(json_set_new_object(metrics, "service"), "pipelines");
    json_object *pipeline = json_set_new_object(pipelines, "default_pipeline");
    json_object *receivers = json_set_new_array(pipeline, "receivers");
    if (!memory)
        return !receivers;
    json_object *processor = json_set_new_object(json_set_new_object(metrics, "processors"), "others");
    json_object *patterns = json_set_new_array(processor, "metrics_pattern");
    int failed = json_set_string(processor, "type", "exclude_metrics") | json_add_string(receivers, "hostmetrics") |
                 json_add_string(json_set_new_array(pipeline, "processors"), "others");
    for (size_t i = 0; i < ARRAY_COUNT(others); i++)
        failed |= json_add_string(patterns, SHORT_TEXT(64, "agent.googleapis.com/%s/*", others[i]));
    return failed;
}

/* JSON, which is YAML too. */
const char *agent_configuration(struct memories_call *call, json_object *inputs)
{
    AUTO_JSON json_object *document = json_object_new_object();
    bool memory = json_get_bool(json_get_object(inputs, "agent"), "memory", false);
    int failed = !document || add_logs(call, document, inputs) | add_metrics(document, memory);
    const char *text =
        failed ? NULL
               : json_object_to_json_string_ext(document, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
    return text ? plugin_format(call, "%s\n", text) : NULL;
}
