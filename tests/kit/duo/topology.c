/*
 * topology.c - the topology "duo": a primary and a standby, which run the same command
 *
 * `plan` turns a configuration into a spec. It is pure: the same request gives the same result, and it looks at nothing
 * outside. `converge` and `status` ask the nodes, and `act` runs a command on them. memories-topology(3) says what each
 * slot has to do, and `memories-plugin check` checks it. The functions memories_kit_… are in memories-kit(3).
 * This file is valid C11 and C++20.
 */
#include <stdio.h>

#define MEMORIES_KIT_NO_SHORT_NAMES
#include <memories/kit.h>

#define NODES 2

static const char *const roles[NODES] = { "primary", "standby" };

/* The core has the keys that every topology has (network, hardware, monitoring, …). Here are only the keys of this
 * topology. */
MEMORIES_PLUGIN_DESCRIPTION(
    description,
    "{\"version\": 1,"
    " \"summary\": \"a primary and a standby\","
    " \"schema\": {\"properties\": {"
    "   \"command\": {\"type\": \"array\", \"items\": {\"type\": \"string\"}, \"minItems\": 1,"
    "     \"title\": \"command\", \"description\": \"What both nodes run, word by word."
    " %a stands for the node's address, %n for its name, %{primary} for the primary's address\","
    "     \"examples\": [[\"memories-server\", \"--listen\", \"%a\", \"--port\", \"8000\"]]},"
    "   \"health\": {\"type\": \"object\", \"additionalProperties\": false, \"required\": [\"port\"],"
    "     \"title\": \"health\", \"description\": \"Where the command answers HTTP when it works;"
    " nodes that run are taken as working without it\","
    "     \"properties\": {"
    "       \"port\": {\"type\": \"integer\", \"minimum\": 1, \"maximum\": 65535, \"title\": \"port\"},"
    "       \"path\": {\"type\": \"string\", \"pattern\": \"^/\", \"default\": \"/\", \"title\": \"path\"}}}}},"
    " \"actions\": {\"disk\": {\"summary\": \"show how full a file system is on each node\", \"changes\": false,"
    "   \"schema\": {\"type\": \"object\", \"properties\": {"
    "     \"path\": {\"type\": \"string\", \"default\": \"/\", \"description\": \"A file in it\"}}}}}}")

static int32_t describe(struct memories_call *call)
{
    return memories_kit_plugin_host->result(call, description);
}

/* ---- Plan ---- */

static void add_node(struct memories_kit_spec *spec, const char *role, int port)
{
    json_object *bootstrap = memories_kit_spec_add_node(spec, role, role, NULL);
    json_object *service = memories_kit_json_add_new_object(memories_kit_json_set_new_array(bootstrap, "services"));
    spec->failed |= memories_kit_json_set_string(service, "name", "duo");
    json_object *command = memories_kit_json_set_new_array(service, "command");
    spec->failed |= memories_kit_json_add_all(command, memories_kit_json_get(spec->config, "command"));
    if (!memories_kit_json_count(command)) /* so that an empty configuration works */
        MEMORIES_KIT_SPEC_ADD_WORDS(spec, command, "sleep", "infinity");
    json_object *environment = memories_kit_json_set_new_object(service, "environment");
    spec->failed |= memories_kit_json_set_string(environment, "ROLE", role);
    spec->failed |= memories_kit_json_set_string(service, "restart", "always");
    if (port)
        spec->failed |=
            memories_kit_json_add(memories_kit_json_set_new_array(bootstrap, "ports"), json_object_new_int(port));
}

static int32_t plan(struct memories_call *call, const char *request)
{
    MEMORIES_KIT_AUTO_SPEC struct memories_kit_spec spec;
    int32_t code = memories_kit_spec_begin(&spec, call, request, "duo");
    if (code)
        return code;
    /* The machine that runs memories must reach the port that converge asks. */
    json_object *health = memories_kit_json_get(spec.config, "health");
    int port = (int)memories_kit_json_get_int(health, "port", 0);
    struct memories_kit_spec_opening opening = { "health", "tcp", MEMORIES_KIT_SPEC_OPERATORS, &port, 1 };
    code = memories_kit_spec_network(&spec, &opening, port ? 1 : 0);
    if (code)
        return code;
    for (size_t i = 0; i < NODES; i++)
        add_node(&spec, roles[i], port);
    /* The two nodes are never changed at the same time. */
    json_object *rollout = memories_kit_json_set_new_object(spec.document, "rollout");
    spec.failed |= memories_kit_json_set_int(rollout, "max_unavailable", 1);
    /* The core ignores this member; converge gets it back with the spec. */
    spec.failed |= memories_kit_json_set(spec.document, "health", memories_kit_json_ref(health));
    return memories_kit_spec_finish(&spec);
}

/* ---- Converge and status ---- */

/* The present state of one node. Strings belong to the request, or live until the slot returns. */
struct member {
    const char *name, *role, *state, *address;
    const char *problem; /* NULL: the node is known to work */
};

/* Asks all running nodes at once. No answer is a problem of that node: the slot does not fail. */
static int32_t ask(struct memories_call *call, json_object *health, struct member members[NODES])
{
    struct memories_http_request requests[NODES];
    const struct memories_http_response *responses[NODES];
    struct member *asked[NODES];
    const char *path = memories_kit_json_get_string(health, "path");
    size_t count = 0;
    for (size_t i = 0; i < NODES; i++) {
        if (members[i].problem)
            continue;
        const char *authority =
            memories_kit_http_authority(call, members[i].address, (int)memories_kit_json_get_int(health, "port", 0));
        const char *url =
            authority ? memories_kit_plugin_format(call, "http://%s%s", authority, path ? path : "/") : NULL;
        requests[count] = memories_kit_http_node_request(url, authority, NULL);
        asked[count++] = &members[i];
    }
    int32_t code = count ? memories_kit_http_send_all(call, requests, count, responses) : MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++)
        if (responses[i]->status / 100 != 2)
            asked[i]->problem = memories_kit_http_problem(call, responses[i]);
    return code;
}

/* The state of an "unseen" node is only the last one on record. What is not known is not healthy. */
static const char *problem_of(json_object *node, const struct member *member)
{
    if (memories_kit_json_get_bool(node, "unseen", false))
        return "its provider can't see it";
    if (!memories_kit_text_equals(member->state, "ready"))
        return member->state ? member->state : "absent";
    return member->address ? NULL : "it has no address";
}

static int32_t look(struct memories_call *call, json_object *document, struct member members[NODES])
{
    json_object *health = memories_kit_json_get(memories_kit_json_get(document, "spec"), "health");
    for (size_t i = 0; i < NODES; i++) {
        json_object *node = memories_kit_json_find(memories_kit_json_get(document, "nodes"), "name", roles[i]);
        members[i].name = members[i].role = roles[i];
        members[i].state = memories_kit_json_get_string(node, "state");
        members[i].address = memories_kit_json_get_string(memories_kit_json_get(node, "outputs"), "address");
        members[i].problem = problem_of(node, &members[i]);
    }
    return health ? ask(call, health, members) : MEMORIES_OK;
}

/* result: what the command prints, borrowed; NULL if it could not be built. */
static int32_t done(struct memories_call *call, json_object *result)
{
    MEMORIES_KIT_AUTO_JSON json_object *answer = json_object_new_object();
    int failed = memories_kit_json_set_bool(answer, "done", true);
    failed |= memories_kit_json_set_new(answer, "result", memories_kit_json_ref(result));
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(answer));
}

/* The core calls again later, so that the plugin never waits. */
static int32_t not_yet(struct memories_call *call, const char *message)
{
    MEMORIES_KIT_AUTO_JSON json_object *answer = json_object_new_object();
    int failed = memories_kit_json_set_bool(answer, "done", false);
    failed |= memories_kit_json_set_string(answer, "message", message);
    failed |= memories_kit_json_set_int(answer, "poll_after_ms", 50);
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(answer));
}

static int32_t converge(struct memories_call *call, const char *request)
{
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of converge");
    struct member members[NODES];
    int32_t code = document ? look(call, document, members) : MEMORIES_INTERNAL;
    if (code)
        return code;
    for (size_t i = 0; i < NODES; i++)
        if (members[i].problem)
            return not_yet(call,
                           memories_kit_plugin_format(call, "waiting for %s: %s", members[i].name, members[i].problem));
    MEMORIES_KIT_AUTO_JSON json_object *result = json_object_new_object();
    int failed = memories_kit_json_set_string(result, "primary_node", members[0].name);
    failed |= memories_kit_json_set_string(result, "standby_node", members[1].name);
    return done(call, failed ? NULL : result);
}

static const char *judge(const struct member members[NODES])
{
    size_t working = 0, stopped = 0;
    for (size_t i = 0; i < NODES; i++) {
        working += members[i].problem == NULL;
        stopped += memories_kit_text_equals(members[i].problem, "stopped");
    }
    if (stopped == NODES)
        return "stopped";
    return working == NODES ? "running" : working ? "degraded" : "unavailable";
}

static int add_member(json_object *list, const struct member *member)
{
    json_object *entry = memories_kit_json_add_new_object(list);
    int failed = memories_kit_json_set_string(entry, "name", member->name);
    failed |= memories_kit_json_set_string(entry, "role", member->role);
    failed |= memories_kit_json_set_bool(entry, "healthy", !member->problem);
    failed |= memories_kit_json_set_string(entry, "address", member->address);
    return failed | memories_kit_json_set_string(entry, "message", member->problem);
}

static int32_t status(struct memories_call *call, const char *request)
{
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of status");
    struct member members[NODES];
    int32_t code = document ? look(call, document, members) : MEMORIES_INTERNAL;
    if (code)
        return code;
    MEMORIES_KIT_AUTO_JSON json_object *result = json_object_new_object();
    int failed = memories_kit_json_set_string(result, "status", judge(members));
    json_object *list = memories_kit_json_set_new_array(result, "members");
    for (size_t i = 0; i < NODES; i++)
        failed |= add_member(list, &members[i]);
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(result));
}

/* ---- Actions: memories action ID disk path=/var ---- */

/* The user's path is a word of its own, which no shell reads. */
static int32_t show_disks(struct memories_call *call, const char *path)
{
    const char *const words[] = { "df", "--output=pcent", "--", path ? path : "/", NULL };
    struct memories_command commands[NODES];
    const struct memories_command_result *results[NODES];
    for (size_t i = 0; i < NODES; i++)
        commands[i] = memories_kit_plugin_command(roles[i], words, NULL);
    int32_t code = memories_kit_plugin_run(call, commands, NODES, results);
    if (code)
        return code;
    MEMORIES_KIT_AUTO_JSON json_object *result = json_object_new_object();
    int failed = 0;
    for (size_t i = 0; i < NODES; i++) {
        const char *problem = memories_kit_plugin_run_problem(call, results[i]);
        unsigned percent;
        if (problem || sscanf(results[i]->output, "%*[^\n]%3u", &percent) != 1)
            return memories_kit_plugin_fail(call, MEMORIES_FAILED, roles[i],
                                            "check the path, and see `memories status`", "df has failed on %s (%s)",
                                            roles[i], problem ? problem : "it printed no number");
        failed |=
            memories_kit_json_set_string(result, roles[i], memories_kit_plugin_format(call, "%u%% full", percent));
    }
    return done(call, failed ? NULL : result);
}

static int32_t act(struct memories_call *call, const char *request)
{
    MEMORIES_KIT_AUTO_JSON json_object *document = memories_kit_plugin_parse(call, request, "request of act");
    if (!document)
        return MEMORIES_INTERNAL;
    if (memories_kit_json_says(document, "action", "disk"))
        return show_disks(call, memories_kit_json_get_string(memories_kit_json_get(document, "arguments"), "path"));
    return memories_kit_plugin_fail(call, MEMORIES_UNSUPPORTED, NULL, NULL, "the topology duo has no such action");
}

/* ---- The plugin ---- */

static const struct memories_topology_ops ops = {
    .size = sizeof ops,
    .reserved = 0,
    .init = memories_kit_plugin_init,
    .describe = describe,
    .plan = plan,
    .converge = converge,
    .status = status,
    .act = act,
};

MEMORIES_PLUGIN(topology, duo, "0.1.0", "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 0, &ops, sizeof ops)
