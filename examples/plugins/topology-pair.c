/* topology-pair.c - a whole topology: a primary and a standby that run the same command (docs/sdk/plugins.md) */
#include <json-c/json.h>
#include <memories/plugin.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct memories_host *host;

static int32_t pair_init(const struct memories_host *given, struct memories_call *call)
{
    (void)call;
    host = given;
    return MEMORIES_OK;
}

/* With the key that only this topology knows. The macro lets tools read it without running the plugin. */
MEMORIES_PLUGIN_DESCRIPTION(description,
                            "{\"version\": 1, \"summary\": \"a primary and a standby\", \"schema\": {\"properties\": {"
                            "\"greeting\": {\"type\": \"string\", \"description\": \"what both say\"}}}}")

static int32_t pair_describe(struct memories_call *call)
{
    return host->result(call, description);
}

static int32_t fail(struct memories_call *call, int32_t code, const char *message, const char *hint)
{
    struct memories_error_detail detail = { .size = sizeof detail, .code = code, .message = message, .hint = hint };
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
    return fail(call, MEMORIES_UNSUPPORTED, "the request is of a later version than the topology pair knows",
                "use a newer version of the topology");
}

#define NODE(name)                                                                                  \
    "{\"name\": \"" name "\", \"role\": \"" name "\", \"subnet\": \"main\", \"public_ip\": false, " \
    "\"bootstrap\": {\"services\": [{\"name\": \"greeter\", \"restart\": \"always\", "              \
    "\"command\": [\"sh\", \"-c\", \"echo \\\"$GREETING\\\"; exec sleep infinity\"], "              \
    "\"environment\": {\"GREETING\": %1$s}}]}}"

static const char spec_format[] = "{\"version\": 1, \"topology\": \"pair\", "
                                  "\"network\": {\"name\": \"pair\", \"cidr\": null, "
                                  "\"subnets\": [{\"name\": \"main\", \"cidr\": null, \"public\": true}]}, "
                                  "\"nodes\": [" NODE("primary") ", " NODE("standby") "]}";

/* What is wanted, in words that every provider understands. "%n" is not printf's: each node finds its name there. */
static int32_t pair_plan(struct memories_call *call, const char *request)
{
    json_object *document;
    int32_t code = parse(call, request, &document);
    if (code)
        return code;
    json_object *greeting = json_object_object_get(json_object_object_get(document, "config"), "greeting");
    char *spec;
    int length = asprintf(&spec, spec_format, greeting ? json_object_to_json_string(greeting) : "\"I am %n\"");
    json_object_put(document);
    if (length < 0)
        return fail(call, MEMORIES_NO_MEMORY, "out of memory", NULL);
    code = host->result(call, spec);
    free(spec);
    return code;
}

static size_t length_of(json_object *array)
{
    return json_object_is_type(array, json_type_array) ? json_object_array_length(array) : 0;
}

/* Of an unseen node the core knows only what it once was. */
static int is_in_state(json_object *node, const char *wanted)
{
    const char *state = json_object_get_string(json_object_object_get(node, "state"));
    return state && strcmp(state, wanted) == 0 && !json_object_get_boolean(json_object_object_get(node, "unseen"));
}

/* Nothing to form: nodes that run are all it takes. The result is what `memories deploy` prints. */
static int32_t pair_converge(struct memories_call *call, const char *request)
{
    json_object *document;
    int32_t code = parse(call, request, &document);
    if (code)
        return code;
    json_object *nodes = json_object_object_get(document, "nodes");
    size_t missing = 0;
    for (size_t i = 0; i < length_of(nodes); i++)
        missing += !is_in_state(json_object_array_get_idx(nodes, i), "ready");
    json_object_put(document);
    if (missing)
        return host->result(call, "{\"done\": false, \"message\": \"waiting for the nodes\", \"poll_after_ms\": 200}");
    return host->result(call, "{\"done\": true, \"result\": {\"primary_node\": \"primary\"}}");
}

static json_object *describe_member(json_object *node, int works)
{
    json_object *member = json_object_new_object();
    json_object_object_add(member, "name", json_object_get(json_object_object_get(node, "name")));
    json_object_object_add(member, "role", json_object_get(json_object_object_get(node, "role")));
    json_object_object_add(member, "healthy", json_object_new_boolean(works));
    return member;
}

/* Like converge it is asked again and again, so it answers at once. */
static int32_t pair_status(struct memories_call *call, const char *request)
{
    json_object *document;
    int32_t code = parse(call, request, &document);
    if (code)
        return code;
    json_object *nodes = json_object_object_get(document, "nodes"), *members = json_object_new_array();
    size_t count = length_of(nodes), ready = 0, stopped = 0;
    for (size_t i = 0; i < count; i++) {
        json_object *node = json_object_array_get_idx(nodes, i);
        int works = is_in_state(node, "ready");
        ready += works;
        stopped += is_in_state(node, "stopped");
        json_object_array_add(members, describe_member(node, works));
    }
    const char *status = !ready ? "unavailable" : ready < count ? "degraded" : "running";
    json_object *answer = json_object_new_object();
    json_object_object_add(answer, "status", json_object_new_string(count && stopped == count ? "stopped" : status));
    json_object_object_add(answer, "members", members);
    code = host->result(call, json_object_to_json_string(answer));
    json_object_put(answer);
    json_object_put(document);
    return code;
}

static const struct memories_topology_ops ops = {
    .size = sizeof ops,
    .init = pair_init,
    .describe = pair_describe,
    .plan = pair_plan,
    .converge = pair_converge,
    .status = pair_status,
};

MEMORIES_PLUGIN(topology, pair, "1.0.0", "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 0, &ops, sizeof ops)
