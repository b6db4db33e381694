/*
 * topology.c - the topology "@NAME@": notes, of which each node has a copy
 *
 * `plan` turns a configuration into a spec, and looks at nothing outside. The other slots ask the nodes.
 * memories-topology(3) says what each has to do, and `memories-plugin check --live` checks it. The functions
 * memories_kit_… are in memories-kit(3). This file is valid C11 and C++20.
 */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#define MEMORIES_KIT_NO_SHORT_NAMES
#include <memories/kit.h>

#define NODES_MAX 9 /* as in the description */
#define PORT 7400
#define PORT_TEXT MEMORIES_STRINGIFY(PORT)
#define PLACE "%d/notes"
#define TOKEN "secret:token/client"
#define POLL_MS 200

MEMORIES_KIT_EMBED_DESCRIPTION(description, "topology-@NAME@.json");
MEMORIES_KIT_EMBED(server, "topology-@NAME@.server.py");

static int32_t describe(struct memories_call *call)
{
    return memories_kit_plugin_host->result(call, description);
}

/* ---- Plan ---- */

static void add_node(struct memories_kit_spec *spec, int number, int count)
{
    static const char *const words[] = { "python3", "%c/server.py", "%c", "%a", PORT_TEXT, NULL };
    struct memories_call *call = spec->call;
    json_object *bootstrap =
        memories_kit_spec_add_node(spec, memories_kit_plugin_format(call, "node%d", number), "member", NULL);
    spec->failed |= memories_kit_json_set_new(bootstrap, "ports", json_tokener_parse("[" PORT_TEXT "]"));
    memories_kit_spec_add_data(spec, PLACE);
    memories_kit_spec_add_package(spec, "python3", "python3");
    memories_kit_spec_add_file(spec, "%c/server.py", server);
    memories_kit_spec_add_secret_file(spec, "%c/token", TOKEN);
    memories_kit_spec_add_secret_file(spec, "%c/ca.crt", "secret:ca/certificate");
    memories_kit_spec_add_secret_file(spec, "%c/node.crt",
                                      memories_kit_plugin_format(call, "secret:node/node%d/certificate", number));
    memories_kit_spec_add_secret_file(spec, "%c/node.key",
                                      memories_kit_plugin_format(call, "secret:node/node%d/key", number));
    json_object *command = memories_kit_json_get(memories_kit_spec_add_service(spec, "notes", words), "command");
    for (int peer = 1; peer <= count; peer++)
        if (peer != number)
            MEMORIES_KIT_SPEC_ADD_WORDS(spec, command,
                                        memories_kit_plugin_format(call, "https://%%{node%d}:%d", peer, PORT));
}

static int32_t plan(struct memories_call *call, const char *request)
{
    static const int port = PORT;
    static const struct memories_kit_spec_opening openings[] = {
        { "peers", "tcp", "network", &port, 1 },
        { "operators", "tcp", MEMORIES_KIT_SPEC_OPERATORS, &port, 1 },
    };
    MEMORIES_KIT_AUTO_SPEC struct memories_kit_spec spec;
    int32_t code = memories_kit_spec_begin(&spec, call, request, "@NAME@");
    if (code || (code = memories_kit_spec_network(&spec, openings, 2)))
        return code;
    int count = (int)memories_kit_json_get_int(spec.config, "members", 3);
    for (int number = 1; number <= count; number++)
        add_node(&spec, number, count);
    json_object *scaling = memories_kit_json_set_new_object(spec.document, "scaling");
    json_object *group =
        memories_kit_json_set_new_object(memories_kit_json_set_new_object(scaling, "groups"), "member");
    spec.failed |= memories_kit_json_set_string(group, "config", "members");
    spec.failed |= memories_kit_json_set_int(group, "count", count);
    spec.failed |= memories_kit_json_set_new(spec.document, "tokens", json_tokener_parse("[\"client\"]"));
    spec.failed |= memories_kit_json_set_new(spec.document, "client_ports", json_tokener_parse("[" PORT_TEXT "]"));
    spec.failed |= memories_kit_json_set_new(spec.document, "rollout", json_tokener_parse("{\"max_unavailable\": 1}"));
    return memories_kit_spec_finish(&spec);
}

/* ---- Asking the nodes ---- */

/* Its texts live until the slot returns. */
struct member {
    json_object *node;
    const char *name;
    const char *problem; /* NULL: it has answered with `state` */
    const char *state;
    struct memories_kit_answer_copy copy;
};

struct cluster {
    struct member members[NODES_MAX];
    size_t count;
    int port;
    const struct member *best; /* the one with the most notes; NULL if none is seen to have a copy */
};

static void take_answer(struct memories_call *call, struct member *member,
                        const struct memories_http_response *response)
{
    MEMORIES_KIT_AUTO_JSON json_object *state = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    json_object *notes = memories_kit_json_get_array(state, "notes");
    member->problem = notes ? NULL : memories_kit_http_problem(call, response);
    member->state = response->body;
    member->copy.lineage =
        notes ? memories_kit_plugin_copy(call, memories_kit_json_get_string(state, "lineage")) : NULL;
    member->copy.revision = (int64_t)memories_kit_json_count(notes);
}

/* The nodes keep the port that another version of this plugin has given them, until their next update. */
static int port_of(json_object *request)
{
    json_object *nodes = memories_kit_json_get(memories_kit_json_get(request, "spec"), "nodes");
    json_object *bootstrap = memories_kit_json_get(memories_kit_json_at(nodes, 0), "bootstrap");
    return json_object_get_int(memories_kit_json_at(memories_kit_json_get(bootstrap, "ports"), 0));
}

/* Asks all running ones at once. No answer is a problem of that member: the slot does not fail. */
static int32_t ask(struct memories_call *call, struct member *members, size_t count, int port, const char *body)
{
    struct memories_http_request requests[NODES_MAX];
    const struct memories_http_response *responses[NODES_MAX];
    const char *token = memories_kit_plugin_host->secret(call, TOKEN, NULL);
    if (!token)
        return MEMORIES_NOT_FOUND;
    const char *const headers[] = { memories_kit_plugin_format(call, "Authorization: Bearer %s", token), NULL };
    size_t sent = 0;
    for (size_t i = 0; i < count; i++) {
        if (members[i].problem)
            continue;
        const char *address =
            memories_kit_json_get_string(memories_kit_json_get(members[i].node, "outputs"), "address");
        const char *url = memories_kit_plugin_format(call, "https://%s:%d/", members[i].name, port);
        requests[sent] = memories_kit_http_node_request(url, memories_kit_http_authority(call, address, port), body);
        requests[sent++].headers = headers;
    }
    int32_t code = sent ? memories_kit_http_send_all(call, requests, sent, responses) : MEMORIES_OK;
    for (size_t i = 0, answered = 0; !code && i < count; i++)
        if (!members[i].problem)
            take_answer(call, &members[i], responses[answered++]);
    return code;
}

/* request: NULL after an error, which is reported. */
static int32_t look(struct memories_call *call, json_object *request, struct cluster *cluster)
{
    json_object *nodes = memories_kit_json_get(request, "nodes");
    memset(cluster, 0, sizeof *cluster);
    cluster->port = port_of(request);
    for (; cluster->count < memories_kit_json_count(nodes) && cluster->count < NODES_MAX; cluster->count++) {
        struct member *member = &cluster->members[cluster->count];
        member->node = memories_kit_json_at(nodes, cluster->count);
        member->name = memories_kit_json_get_string(member->node, "name");
        member->problem = memories_kit_answer_node_problem(member->node);
    }
    int32_t code = request ? ask(call, cluster->members, cluster->count, cluster->port, NULL) : MEMORIES_INTERNAL;
    /* Below the recorded revision, the best copy that answers may only lag behind a silent one. */
    json_object *recorded = memories_kit_json_get(memories_kit_json_get(request, "data"), "notes");
    int64_t least = 0;
    for (struct member *member = cluster->members; member < cluster->members + cluster->count; member++) {
        if (member->problem)
            least = memories_kit_json_get_int(recorded, "revision", 0);
        if (member->copy.lineage && (!cluster->best || member->copy.revision > cluster->best->copy.revision))
            cluster->best = member;
    }
    for (struct member *member = cluster->members; member < cluster->members + cluster->count; member++)
        member->copy.is_current = member->copy.lineage && member->copy.revision >= least &&
                                  member->copy.revision == cluster->best->copy.revision;
    return code;
}

/* ---- Converge, status and release ---- */

/* The core calls again later, so that the plugin never waits. */
static int32_t wait_for(struct memories_call *call, const char *what, const char *why)
{
    const char *message = memories_kit_plugin_format(call, "waiting for %s: %s", what, why);
    return memories_kit_plugin_result(call, memories_kit_answer_wait(message, POLL_MS));
}

static int32_t converge(struct memories_call *call, const char *text)
{
    MEMORIES_KIT_AUTO_JSON json_object *request = memories_kit_plugin_parse(call, text, "request of converge");
    json_object *recorded = memories_kit_json_get(memories_kit_json_get(request, "data"), "notes");
    struct cluster cluster;
    int32_t code = look(call, request, &cluster);
    if (code)
        return code;
    bool are_copied = cluster.best && !memories_kit_json_get_bool(recorded, "lost", false);
    for (const struct member *member = cluster.members; member < cluster.members + cluster.count; member++)
        if (member->problem || (are_copied && !member->copy.lineage))
            return wait_for(call, member->name,
                            member->problem ? member->problem : "the node has no copy of the notes yet");
    /* Empty nodes get new data only in these two cases. In any other, that would hide a loss. */
    bool may_begin = memories_kit_json_get_bool(request, "never_worked", false) ||
                     memories_kit_json_get_bool(recorded, "given_up", false);
    if (cluster.best || !may_begin)
        return memories_kit_plugin_result(call, memories_kit_answer_done(NULL));
    long long now_ms = memories_kit_plugin_host->now_ms(call);
    code = ask(call, cluster.members, 1, cluster.port,
               memories_kit_plugin_format(call, "{\"lineage\": \"%lld\", \"notes\": []}", now_ms));
    return code ? code : wait_for(call, "the notes", "the notes are being initialized");
}

static int32_t status(struct memories_call *call, const char *text)
{
    MEMORIES_KIT_AUTO_JSON json_object *request = memories_kit_plugin_parse(call, text, "request of status");
    MEMORIES_KIT_AUTO_JSON json_object *answer = json_object_new_object();
    struct cluster cluster;
    int32_t code = look(call, request, &cluster);
    json_object *variables = memories_kit_json_set_new_object(answer, "environment");
    const char *url = memories_kit_plugin_format(call, "https://%%{node1}:%d/", cluster.port);
    int failed = memories_kit_json_set_string(variables, "NOTES_URL", url);
    failed |= memories_kit_json_set_string(variables, "NOTES_CA", "secret:ca/certificate");
    failed |= memories_kit_json_set_string(variables, "NOTES_TOKEN", TOKEN);
    for (const struct member *member = cluster.members; member < cluster.members + cluster.count; member++) {
        const char *problem =
            member->problem || member->copy.lineage ? member->problem : "the node has no copy of the notes";
        failed |= !memories_kit_answer_add_member(answer, member->node, problem);
        failed |= memories_kit_answer_add_copy(answer, "notes", member->name, member->problem ? NULL : &member->copy);
    }
    failed |= memories_kit_answer_set_status(answer, 1);
    return code ? code : memories_kit_plugin_result(call, failed ? NULL : memories_kit_json_ref(answer));
}

static int32_t release(struct memories_call *call, const char *text)
{
    MEMORIES_KIT_AUTO_JSON json_object *request = memories_kit_plugin_parse(call, text, "request of release");
    json_object *leaving = memories_kit_json_get(request, "leaving");
    struct cluster cluster;
    int32_t code = look(call, request, &cluster);
    if (code)
        return code;
    bool may_go = !cluster.best || memories_kit_json_count(leaving) == cluster.count;
    for (const struct member *member = cluster.members; member < cluster.members + cluster.count; member++)
        may_go |= member->copy.is_current && !memories_kit_json_has_string(leaving, member->name);
    if (!may_go && !memories_kit_json_get_bool(request, "check", false))
        return wait_for(call, "the other nodes", "the remaining nodes' copies of the notes are not up to date yet");
    return memories_kit_plugin_result(call, memories_kit_answer_done(NULL));
}

/* ---- Backup and restore ---- */

static int32_t backup(struct memories_call *call, const char *text)
{
    MEMORIES_KIT_AUTO_JSON json_object *request = memories_kit_plugin_parse(call, text, "request of backup");
    struct cluster cluster;
    int32_t code = look(call, request, &cluster);
    if (code)
        return code;
    if (!cluster.best)
        return memories_kit_plugin_fail(call, MEMORIES_TRANSIENT, NULL, "see `memories status`",
                                        "no node has responded with a copy of the notes");
    memories_kit_plugin_host->stream(call, NULL, cluster.best->state, strlen(cluster.best->state));
    return memories_kit_plugin_result(call, json_object_new_object());
}

static int32_t restore(struct memories_call *call, const char *text)
{
    MEMORIES_KIT_AUTO_JSON json_object *request = memories_kit_plugin_parse(call, text, "request of restore");
    const char *file = memories_kit_json_get_string(request, "file");
    MEMORIES_KIT_AUTO_JSON json_object *state = file ? json_object_from_file(file) : NULL;
    json_object *targets = memories_kit_json_get_object(request, "targets");
    if (!targets || !memories_kit_json_get_array(state, "notes"))
        return memories_kit_plugin_fail(call, MEMORIES_INVALID, file, "use another backup",
                                        "the backup contains no notes");
    struct json_object_iter node;
    json_object_object_foreachC(targets, node) {
        const char *directory = memories_kit_json_get_string(node.val, PLACE);
        const char *path = memories_kit_plugin_format(call, "%s/state.json", directory);
        if (!path || mkdir(directory, 0700) || json_object_to_file(path, state))
            return memories_kit_plugin_fail_errno(call, errno, directory, NULL, "can't write the notes of %s",
                                                  node.key);
    }
    return memories_kit_plugin_result(call, json_object_new_object());
}

/* ---- The only action: memories action ID disk ---- */

static int32_t act(struct memories_call *call, const char *text)
{
    static const char *const words[] = { "du", "-sh", "notes", NULL };
    MEMORIES_KIT_AUTO_JSON json_object *request = memories_kit_plugin_parse(call, text, "request of act");
    MEMORIES_KIT_AUTO_JSON json_object *sizes = json_object_new_object();
    struct memories_command commands[NODES_MAX];
    const struct memories_command_result *results[NODES_MAX];
    struct cluster cluster;
    int32_t code = look(call, request, &cluster);
    for (size_t i = 0; i < cluster.count; i++)
        commands[i] = memories_kit_plugin_command(cluster.members[i].name, words, NULL);
    if (code || (code = memories_kit_plugin_run(call, commands, cluster.count, results)))
        return code;
    int failed = 0;
    for (size_t i = 0; i < cluster.count; i++) {
        const char *problem = memories_kit_plugin_run_problem(call, results[i]), *output = results[i]->output;
        const char *size = memories_kit_plugin_format(call, "%.*s", (int)strcspn(output, "\t"), output);
        failed |= memories_kit_json_set_string(sizes, cluster.members[i].name, problem ? problem : size);
    }
    return memories_kit_plugin_result(call, failed ? NULL : memories_kit_answer_done(sizes));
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
    .release = release,
    .backup = backup,
    .restore = restore,
    .act = act,
};

MEMORIES_PLUGIN(topology, @NAME@, "0.1.0", "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 3, &ops, sizeof ops)
