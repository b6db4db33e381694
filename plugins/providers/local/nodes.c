/* nodes.c - the resource local.node: a supervised directory, with a network namespace where there is a fabric */
#include "plugins/providers/local/joins.h"

#include <stdlib.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/definition.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/legacy.h"
#include "plugins/providers/local/node/node_client.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"
#include "plugins/providers/local/rootless/holder.h"
#include "sdk/kit/plugin.h"

/* How often the core asks whether the commands of a node's bootstrap are done. */
#define COMMANDS_POLL_MS 100
/* How long a node may take to stop when it is deleted. It is short, because its data are deleted, too. */
#define REMOVE_TIMEOUT_MS 1000
/* The time that the supervisor may need in addition to its services' own time. */
#define STOP_MARGIN_MS 5000

/* ---- what is there ---- */

/* Without root a node ends with the holder of its namespaces, even if its supervisor has not ended yet. */
static bool has_lost_holder(json_object *definition)
{
    const char *holder = json_get_string(definition, "holder");
    return holder && !holder_pid(holder);
}

/* Whether the node's data directory is missing. The node must not start with an empty one, because a member of a
 * cluster would have forgotten what it agreed to. */
static bool has_lost_data(const char *directory, struct problem *problem)
{
    AUTO_FREE char *data = text_format("%s/data", directory);
    if (!data || local_exists(data))
        return false;
    problem_set(problem, MEMORIES_FAILED, "the node's data is missing");
    problem_cause(problem, "there is no %s", data);
    return true;
}

/* *problem: why the node is broken; *definition is the caller's. */
static uint32_t find_state(const struct local *local, const char *node, json_object **definition,
                           struct problem *problem)
{
    *definition = NULL;
    AUTO_FREE char *directory = local_node_directory(local, node);
    if (!directory || !local_exists(directory))
        return MEMORIES_STATE_ABSENT;
    *definition = definition_read(local, node, problem);
    if (!*definition || has_lost_data(directory, problem))
        return MEMORIES_STATE_BROKEN;
    /* Asked first: a node that ends between the two questions must not count as one that goes on running. */
    bool is_stopping = node_is_stopping(directory);
    if (!node_is_running(directory) || has_lost_holder(*definition))
        return MEMORIES_STATE_STOPPED;
    if (is_stopping)
        return MEMORIES_STATE_PENDING;
    return setup_state(directory, *definition, problem);
}

uint32_t node_state(const struct local *local, const char *node, json_object **definition)
{
    struct problem ignored;
    return find_state(local, node, definition, &ignored);
}

json_object *node_outputs(const struct local *local, json_object *definition)
{
    json_object *inputs = json_get_object(definition, "inputs");
    const char *private_address = json_get_string(definition, "address");
    const char *address = json_get_string_or(inputs, "access_address", private_address);
    const char *name = json_get_string(definition, "name");
    AUTO_FREE char *directory = name ? local_node_directory(local, name) : NULL;
    AUTO_FREE char *data = directory ? text_format("%s/data", directory) : NULL;
    if (name && !data)
        return NULL;
    return json_build(JSON_TEXT("data_directory", data),
                      JSON_TEXT("instance_id", json_get_string(definition, "instance_id")),
                      JSON_TEXT("address", address), JSON_TEXT("private_address", private_address),
                      JSON_TEXT("public_ip", json_get_bool(inputs, "public_ip", false) ? address : NULL),
                      JSON_TEXT("zone", json_get_string(inputs, "zone")),
                      JSON_TEXT("machine_type", json_get_string(inputs, "machine_type")),
                      JSON_TEXT("isolation", json_get_string(definition, "isolation")));
}

int32_t plugged_nodes_read(const struct local *local, struct plugged_nodes *nodes, struct problem *problem)
{
    *nodes = (struct plugged_nodes){ 0 };
    AUTO_LOCAL_NAMES struct local_names names = { 0 };
    if (local_nodes_list(local, &names, problem))
        return problem->code;
    nodes->plugs = calloc(names.count + 1, sizeof *nodes->plugs);
    nodes->definitions = calloc(names.count + 1, sizeof *nodes->definitions);
    int32_t failed = nodes->plugs && nodes->definitions ? 0 : problem_no_memory(problem);
    for (size_t i = 0; !failed && i < names.count; i++) {
        struct problem ignored; /* nodes that can't be read are left out */
        json_object *definition = definition_read(local, names.names[i], &ignored);
        if (definition && definition_plug(definition, &nodes->plugs[nodes->count]))
            nodes->definitions[nodes->count++] = definition;
        else
            json_object_put(definition);
    }
    if (failed)
        plugged_nodes_clear(nodes);
    return failed;
}

void plugged_nodes_clear(struct plugged_nodes *nodes)
{
    for (size_t i = 0; i < nodes->count; i++)
        json_object_put(nodes->definitions[i]);
    free(nodes->definitions);
    free(nodes->plugs);
    *nodes = (struct plugged_nodes){ 0 };
}

/* ---- removing ---- */

static void blame(struct problem *problem, const struct node_job *job)
{
    if (job->result && !problem->code)
        *problem = job->error;
}

/* Disconnects nodes that are deleted, also those of which only a namespace is left. */
static void unplug(const struct local *local, const char *const *names, size_t count, struct problem *problems)
{
    struct fabric_names fabric;
    fabric_names(local, &fabric);
    AUTO_FREE struct fabric_plug *plugs = calloc(count + 1, sizeof *plugs);
    AUTO_FREE json_object **definitions = calloc(count + 1, sizeof *definitions);
    AUTO_FREE char **spaces = calloc(count + 1, sizeof *spaces);
    struct problem problem = { 0 };
    if (!plugs || !definitions || !spaces)
        problem_no_memory(&problem);
    for (size_t i = 0; !problem.code && i < count; i++) {
        struct problem ignored;
        definitions[i] = definition_read_retired(local, names[i], &ignored);
        spaces[i] = fabric_node_space(&fabric, names[i]);
        if (!spaces[i])
            problem_no_memory(&problem);
        if (!definition_plug(definitions[i], &plugs[i]))
            plugs[i] = (struct fabric_plug){ .space = spaces[i] };
        plugs[i].node = names[i];
    }
    if (!problem.code)
        fabric_unplug(local, plugs, count, &problem);
    for (size_t i = 0; i < count; i++) {
        if (problem.code && !problems[i].code)
            problems[i] = problem;
        if (definitions)
            json_object_put(definitions[i]);
        if (spaces)
            free(spaces[i]);
    }
}

/* Each step is done for all nodes at once. If a step fails for a node, the later ones are left for the next try. */
void nodes_remove(const struct local *local, const char *const *names, size_t count, struct problem *problems)
{
    AUTO_FREE struct node_job *jobs = calloc(count + 1, sizeof *jobs);
    AUTO_FREE char **directories = calloc(count + 1, sizeof *directories);
    AUTO_FREE size_t *positions = calloc(count + 1, sizeof *positions);
    size_t present = 0;
    for (size_t i = 0; i < count; i++) {
        char *directory = jobs && directories && positions ? local_node_directory(local, names[i]) : NULL;
        if (!directory) {
            problem_no_memory(&problems[i]);
        } else if (!local_exists(directory)) {
            free(directory);
        } else {
            jobs[present].directory = directories[present] = directory;
            positions[present++] = i;
        }
    }
    for (size_t i = 0; i < present; i++)
        definition_retire(local, names[positions[i]], &problems[positions[i]]);
    /* A node that is just starting has either read its definition, and is stopped here, or will not find it. */
    node_stop_all(jobs, present, REMOVE_TIMEOUT_MS);
    for (size_t i = 0; i < present; i++)
        blame(&problems[positions[i]], &jobs[i]);
    if (fabric_may_exist(local))
        unplug(local, names, count, problems);
    for (size_t i = 0; i < present; i++) {
        if (!problems[positions[i]].code)
            rootless_directory_remove(directories[i], &problems[positions[i]]);
        free(directories[i]);
    }
}

/* ---- batches ---- */

/* One operation on its way through a batch. */
struct work {
    const char *node;
    char *directory;
    json_object *definition;
    bool stops;  /* it is switched off, or runs with an old definition */
    bool starts; /* it has to run at the end of the batch */
    struct problem problem;
};

static struct work *works_new(const struct batch *batch)
{
    struct work *works = calloc(batch->count, sizeof *works);
    for (size_t i = 0; works && i < batch->count; i++) {
        const char *key = batch->operations[i]->key;
        works[i].node = local_node_of_key(key);
        /* A key names one node here. Its "stray" is the same node, and is deleted under that key. */
        if (!works[i].node && batch->verb == VERB_DESTROY)
            continue;
        if (!works[i].node)
            problem_set(&works[i].problem, MEMORIES_INTERNAL,
                        "the node's resource key \"%s\" is not valid: the local provider expects node/NAME, where "
                        "NAME is a valid node name",
                        key);
        else if (!(works[i].directory = local_node_directory(batch->local, works[i].node)))
            problem_no_memory(&works[i].problem);
    }
    return works;
}

/* Connects all nodes of the batch that have to run and have a namespace. This is one step, so they fail together. */
static void plug_works(const struct batch *batch, struct work *works)
{
    AUTO_FREE struct fabric_plug *plugs = calloc(batch->count, sizeof *plugs);
    size_t count = 0;
    struct problem problem = { 0 };
    if (!plugs)
        problem_no_memory(&problem);
    for (size_t i = 0; plugs && i < batch->count; i++)
        if (!works[i].problem.code && works[i].starts)
            count += definition_plug(works[i].definition, &plugs[count]);
    if (count)
        fabric_plug(batch->local, plugs, count, &problem);
    if (!problem.code)
        return;
    for (size_t i = 0; i < batch->count; i++)
        if (!works[i].problem.code && works[i].starts && json_get(works[i].definition, "network_namespace"))
            works[i].problem = problem;
}

/* Starts the nodes that have to run, with this supervisor; or, with NULL, stops those that have to stop, and gives them
 * the time of their slowest service. Nodes that have failed are left out. */
static void switch_all(const struct batch *batch, struct work *works, const char *supervisor)
{
    AUTO_FREE struct node_job *jobs = calloc(batch->count, sizeof *jobs);
    AUTO_FREE size_t *positions = calloc(batch->count, sizeof *positions);
    uint32_t timeout_ms = 0;
    size_t count = 0;
    for (size_t i = 0; i < batch->count; i++) {
        if (works[i].problem.code || !(supervisor ? works[i].starts : works[i].stops))
            continue;
        if (!jobs || !positions) {
            problem_no_memory(&works[i].problem);
            continue;
        }
        timeout_ms = MAX(timeout_ms, definition_stop_timeout_ms(works[i].definition));
        jobs[count].directory = works[i].directory;
        positions[count++] = i;
    }
    if (supervisor)
        node_start_all(jobs, count, supervisor);
    else
        node_stop_all(jobs, count, timeout_ms + STOP_MARGIN_MS);
    for (size_t i = 0; i < count; i++)
        blame(&works[positions[i]].problem, &jobs[i]);
}

static void stop_all(const struct batch *batch, struct work *works)
{
    switch_all(batch, works, NULL);
}

/* Connects and starts the nodes that have to run. */
static void start_works(const struct batch *batch, struct work *works)
{
    struct problem problem = { 0 };
    AUTO_FREE char *supervisor = local_supervisor(&problem);
    for (size_t i = 0; i < batch->count; i++) {
        if (!works[i].starts || works[i].problem.code)
            continue;
        plugin_host->progress(batch->call, i, "starts");
        works[i].problem = problem;
    }
    if (!supervisor)
        return;
    plug_works(batch, works);
    switch_all(batch, works, supervisor);
}

static void answer(const struct batch *batch, struct work *works)
{
    for (size_t i = 0; i < batch->count; i++) {
        AUTO_JSON json_object *found = NULL;
        struct problem *problem = &works[i].problem;
        uint32_t state = MEMORIES_STATE_BROKEN;
        if (!problem->code && batch->verb != VERB_DESTROY)
            state = find_state(batch->local, works[i].node, &found, problem);
        if (problem->code)
            problem_fail_operation(batch->call, i, problem);
        else if (batch->verb == VERB_DESTROY)
            plugin_operation_result(batch->call, i, MEMORIES_STATE_ABSENT, NULL, 0);
        else
            plugin_operation_result(batch->call, i, state, node_outputs(batch->local, works[i].definition),
                                    COMMANDS_POLL_MS);
    }
}

/* Updates the nodes' names in joined deployments. */
static void tell_names(const struct batch *batch)
{
    if (fabric_may_exist(batch->local))
        joins_tell(batch);
}

/* Deletes the nodes for which `is_meant` holds, or all. Those that have failed are left out. */
static void remove_all(const struct batch *batch, struct work *works,
                       bool (*is_meant)(const struct batch *batch, size_t index, const struct work *work))
{
    AUTO_FREE const char **names = calloc(batch->count, sizeof *names);
    AUTO_FREE struct problem *problems = calloc(batch->count, sizeof *problems);
    AUTO_FREE size_t *positions = calloc(batch->count, sizeof *positions);
    size_t count = 0;
    for (size_t i = 0; i < batch->count; i++) {
        if (!names || !problems || !positions) {
            problem_no_memory(&works[i].problem);
        } else if (works[i].node && !works[i].problem.code && (!is_meant || is_meant(batch, i, &works[i]))) {
            names[count] = works[i].node;
            positions[count++] = i;
        }
    }
    if (count)
        nodes_remove(batch->local, names, count, problems);
    for (size_t i = 0; i < count; i++)
        works[positions[i]].problem = problems[i];
}

/* Whether the directory is the rest of an earlier node of the same name, whose files the new node must not get. */
static bool is_earlier_node(const struct batch *batch, size_t index, const struct work *work)
{
    struct problem ignored;
    if (!local_exists(work->directory))
        return false;
    AUTO_JSON json_object *existing = definition_read(batch->local, work->node, &ignored);
    return !json_says(existing, "token", batch->operations[index]->token);
}

static void nodes_create(const struct batch *batch, struct work *works)
{
    remove_all(batch, works, is_earlier_node);
    for (size_t i = 0; i < batch->count; i++) {
        struct work *work = &works[i];
        bool changed = false;
        if (work->problem.code)
            continue;
        work->starts = batch->operations[i]->power_on;
        work->definition = definition_make(batch->local, batch->operations[i], &work->problem);
        if (work->definition)
            definition_write(batch->local, batch->call, work->definition, &changed, &work->problem);
    }
    start_works(batch, works);
    tell_names(batch);
}

/* The state of a node without node.json. If its data exist, nodes_power writes the definition again. */
static uint32_t state_without_definition(const struct local *local, const char *node)
{
    AUTO_FREE char *directory = local_node_directory(local, node);
    return directory && node_is_running(directory) ? MEMORIES_STATE_READY : MEMORIES_STATE_STOPPED;
}

static int32_t nodes_read(const struct batch *batch)
{
    for (size_t i = 0; i < batch->count; i++) {
        const char *node = local_node_of_key(batch->operations[i]->key);
        AUTO_JSON json_object *definition = NULL;
        struct problem problem = { 0 };
        uint32_t state = node ? find_state(batch->local, node, &definition, &problem) : MEMORIES_STATE_ABSENT;
        if (state == MEMORIES_STATE_BROKEN && batch->operations[i]->outputs &&
            definition_is_replaceable(batch->local, node))
            state = state_without_definition(batch->local, node);
        /* The answer has no member for the reason, so it is logged. */
        if (state == MEMORIES_STATE_BROKEN)
            problem_log(batch->call, MEMORIES_LOG_ERROR, batch->operations[i]->key, &problem);
        plugin_operation_result(batch->call, i, state, definition ? node_outputs(batch->local, definition) : NULL,
                                COMMANDS_POLL_MS);
    }
    return MEMORIES_OK;
}

/* Replaces the definition. The node is restarted if its programs have changed. */
static void redefine(const struct batch *batch, size_t index, struct work *work)
{
    struct problem ignored;
    AUTO_JSON json_object *old = definition_read(batch->local, work->node, &ignored);
    bool changed = false, runs = node_is_running(work->directory);
    work->definition = definition_make(batch->local, batch->operations[index], &work->problem);
    if (work->problem.code)
        return;
    /* The mark lasts until the next start, so that an update which is killed before the stop still restarts the node.
     */
    bool is_outdated = setup_is_outdated(work->directory) || !definition_runs_alike(old, work->definition);
    if ((is_outdated && setup_prepare_change(work->directory, old, work->definition, &work->problem)) ||
        definition_write(batch->local, batch->call, work->definition, &changed, &work->problem))
        return;
    work->stops = work->starts = runs && (changed || is_outdated);
}

static void nodes_update(const struct batch *batch, struct work *works)
{
    for (size_t i = 0; i < batch->count; i++)
        if (!works[i].problem.code)
            redefine(batch, i, &works[i]);
    stop_all(batch, works);
    for (size_t i = 0; i < batch->count; i++) /* for their secrets */
        if (works[i].stops && !works[i].problem.code)
            definition_write(batch->local, batch->call, works[i].definition, &(bool){ false }, &works[i].problem);
    start_works(batch, works);
}

static void nodes_destroy(const struct batch *batch, struct work *works)
{
    for (size_t i = 0; i < batch->count; i++)
        plugin_host->progress(batch->call, i, "deleting the node");
    remove_all(batch, works, NULL);
    tell_names(batch);
}

/* Writes the node's files again before a start, because names of nodes or secrets may have changed. */
static void refresh(const struct batch *batch, struct work *work)
{
    bool changed = false;
    if (work->starts && !definition_set_hosts(batch->local, work->definition, &work->problem))
        definition_write(batch->local, batch->call, work->definition, &changed, &work->problem);
}

/* Reads the node's definition. If it is missing or damaged, it is written again from the core's record. */
static void read_or_restore(const struct batch *batch, size_t index, struct work *work)
{
    const struct memories_operation *operation = batch->operations[index];
    bool changed = false;
    work->definition = definition_read(batch->local, work->node, &work->problem);
    if (work->definition || !operation->inputs || !definition_is_replaceable(batch->local, work->node))
        return;
    plugin_log(batch->call, MEMORIES_LOG_WARNING, "%s: rewriting the node's definition file: %s", operation->key,
               work->problem.message);
    work->problem = (struct problem){ 0 };
    work->definition = definition_make(batch->local, operation, &work->problem);
    if (work->definition)
        definition_write(batch->local, batch->call, work->definition, &changed, &work->problem);
}

static void nodes_power(const struct batch *batch, struct work *works)
{
    for (size_t i = 0; i < batch->count; i++) {
        struct work *work = &works[i];
        if (work->problem.code)
            continue;
        read_or_restore(batch, i, work);
        if (!work->problem.code)
            legacy_complete_definition(batch->local, work->definition, batch->operations[i]->inputs, &work->problem);
        if (work->problem.code)
            continue;
        work->starts = batch->operations[i]->power_on;
        work->stops = !work->starts;
        refresh(batch, work);
        if (work->stops)
            plugin_host->progress(batch->call, i, "stops");
    }
    stop_all(batch, works);
    start_works(batch, works);
}

int32_t nodes_batch(const struct batch *batch)
{
    static void (*const changes[])(const struct batch *batch, struct work *works) = {
        [VERB_CREATE] = nodes_create,
        [VERB_UPDATE] = nodes_update,
        [VERB_DESTROY] = nodes_destroy,
        [VERB_POWER] = nodes_power,
    };
    if (batch->verb == VERB_READ)
        return nodes_read(batch);
    AUTO_FREE struct work *works = works_new(batch);
    if (!works)
        return plugin_no_memory(batch->call);
    changes[batch->verb](batch, works);
    answer(batch, works);
    for (size_t i = 0; i < batch->count; i++) {
        free(works[i].directory);
        json_object_put(works[i].definition);
    }
    return MEMORIES_OK;
}
