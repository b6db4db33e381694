/* scene.c - a plugin with everything that it needs to be called, see scene.h */
#include "sdk/check/scene.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/blueprint/blueprint.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/pki/pki.h"
#include "sdk/check/driver/driver.h"
#include "sdk/check/watch/probe.h"

extern const char schema_spec[];

static bool is_provider(const struct scene *scene)
{
    return scene->check->plugin->kind == MEMORIES_PLUGIN_PROVIDER;
}

/* ---- A topology's plan ------------------------------------------------------------------------------------------- */

/* The addresses of the nodes, which do not exist. They are addresses of this machine, because a topology may open
 * connections of its own, which must not reach anybody else. */
static void node_address(size_t number, char address[16])
{
    snprintf(address, 16, "127.%u.%u.%u", 1 + (unsigned)(number / 62500 % 250), (unsigned)(number / 250 % 250),
             1 + (unsigned)(number % 250));
}

json_object *scene_invent_choices(json_object *spec)
{
    AUTO_JSON json_object *choices = json_object_new_object();
    json_object *chosen = json_set_new_object(choices, "nodes"), *nodes = json_get_array(spec, "nodes");
    if (!chosen)
        return NULL;
    for (size_t i = 0; i < json_count(nodes); i++) {
        char address[16];
        node_address(i, address);
        if (json_fill(chosen, JSON_OBJECT(json_get_string(json_at(nodes, i), "name"), JSON_TEXT("address", address))))
            return NULL;
    }
    return STEAL(choices);
}

/* Any variable of a service may be a secret, and later requests have them all in their spec. */
static int add_secret_variables(json_object *spec)
{
    int failed = 0;
    json_each(json_get(spec, "nodes"), node)
        json_each(json_get(json_get(node, "bootstrap"), "services"), service)
            failed |= json_set_string(json_ensure_object(service, "environment"), "CHECK_PASSWORD", CHECK_CANARY);
    return failed;
}

static bool plan(struct scene *scene)
{
    struct check *check = scene->check;
    AUTO_JSON json_object *request = check_plan_request(check, scene->deployment);
    memories_error *error = NULL;
    AUTO_JSON json_object *spec = request ? check_call(check, check_slot("plan"), NULL, request, &error) : NULL;
    if (error && memories_error_code(error) == MEMORIES_INVALID) {
        check_told_error(check, "plan", error);
        check_skip(check,
                   "the slot `plan` refuses this configuration (%s): pass a valid configuration with --config "
                   "FILE",
                   memories_error_message(error));
        memories_error_free(error);
        return false;
    }
    if (error)
        check_judge_error(check, "plan", error);
    AUTO_JSON json_object *known = blueprint_known_members(check->plugin, spec);
    if (!spec || !check_schema(check, "plan", schema_spec, "the spec", known))
        return false;
    AUTO_JSON json_object *choices = scene_invent_choices(spec);
    error = NULL;
    scene->spec = choices ? bootstrap_resolve(spec, choices, &error) : NULL;
    if (!scene->spec)
        return check_fail_error(check, "plan", error);
    if (add_secret_variables(scene->spec))
        return check_no_memory(check);
    scene->secrets = check_secrets(check, scene->deployment, scene->spec, choices);
    check->environment.secrets = scene->secrets;
    check->environment.get_secret = secrets_get;
    return scene->secrets;
}

/* ---- Something else ---------------------------------------------------------------------------------------------- */

/* Changes the bootstrap of each node, because every provider uses it. */
static int change_nodes(json_object *spec, unsigned number)
{
    json_each(json_get_array(spec, "nodes"), node)
        if (json_add_object(json_ensure_array(json_get_object(node, "bootstrap"), "files"),
                            JSON_TEXT("path", "%c/number"), JSON_TEXT("content", SHORT_TEXT(32, "number %u", number)),
                            JSON_TEXT("mode", "0644")))
            return MEMORIES_NO_MEMORY;
    return 0;
}

/* Changes a key that every topology has. */
static int change_hardware(json_object *config, unsigned number)
{
    return json_fill(config, JSON_OBJECT("hardware", JSON_OBJECT("cpu", JSON_INT("vcpus", number + 1))));
}

const struct check_subject *scene_other_subject(const struct check *check, unsigned number)
{
    static struct check_subject subjects[8];
    struct check_subject *other = &subjects[number % ARRAY_COUNT(subjects)];
    *other = *check->subject;
    other->config = json_copy(check->subject->config);
    other->spec = json_copy(check->subject->spec);
    bool provider = check->plugin->kind == MEMORIES_PLUGIN_PROVIDER;
    if (!other->config || !other->spec ||
        (provider ? change_nodes(other->spec, number) : change_hardware(other->config, number)))
        return NULL;
    return other;
}

/* ---- Begin and end ----------------------------------------------------------------------------------------------- */

bool scene_begin(struct scene *scene, struct check *check, const char *name)
{
    *scene = (struct scene){ .check = check };
    if (is_provider(scene))
        return rehearsal_begin(&scene->rehearsal, check, name);
    scene->deployment = text_format("check-%s-20260225-123456", name);
    check->environment.deployment = scene->deployment;
    return scene->deployment && plan(scene);
}

void scene_end(struct scene *scene)
{
    if (is_provider(scene))
        rehearsal_end(&scene->rehearsal);
    json_object_put(scene->spec);
    secrets_free(scene->secrets);
    scene->check->environment.deployment = NULL;
    scene->check->environment.secrets = NULL;
    free(scene->deployment);
    *scene = (struct scene){ .check = scene->check };
}

/* ---- Requests ---------------------------------------------------------------------------------------------------- */

static const char *nth_state(size_t n)
{
    static const char *const states[] = { "ready", "stopped", "absent", "pending", "broken" };
    return states[n % ARRAY_COUNT(states)];
}

/* The outputs as a provider would return them. A node that does not exist has none. */
static json_object *node_outputs(size_t number, const char *state)
{
    if (!strcmp(state, "absent"))
        return json_object_new_object();
    char address[16];
    node_address(number, address);
    return json_build(JSON_TEXT("instance_id", SHORT_TEXT(32, "machine-%zu", number)), JSON_TEXT("address", address),
                      JSON_TEXT("private_address", address), JSON_TEXT("public_ip", NULL), JSON_TEXT("zone", NULL),
                      JSON_TEXT("machine_type", "small"));
}

static int add_node(json_object *list, json_object *node, size_t number, const char *state)
{
    AUTO_FREE char *key = text_format("node/%s", json_get_string(node, "name"));
    return json_add_object(list, JSON_TEXT("name", json_get_string(node, "name")),
                           JSON_TEXT("role", json_get_string(node, "role")), JSON_TEXT("state", state),
                           JSON_TEXT("key", key), JSON_NEW("outputs", node_outputs(number, state)));
}

json_object *scene_nodes_request(struct scene *scene, const char *state)
{
    if (scene->real) {
        AUTO_JSON json_object *copy = json_copy(scene->real);
        return json_set_string(copy, "reason", "resume") ? NULL : STEAL(copy);
    }
    AUTO_JSON json_object *request = check_request(scene->check, scene->deployment);
    json_object *nodes = json_get_array(scene->spec, "nodes"), *list = json_object_new_array();
    if (json_set(request, "nodes", list) || json_set_string(request, "reason", "deploy") ||
        json_set(request, "spec", json_ref(scene->spec)) || json_set_int(request, "elapsed_ms", 120) ||
        json_set_string(request, "waiting_for", "waiting for the nodes") || json_set_int(request, "waiting_ms", 80))
        return NULL;
    for (size_t i = 0; i < json_count(nodes); i++)
        if (add_node(list, json_object_array_get_idx(nodes, i), i, state ? state : nth_state(i)))
            return NULL;
    return STEAL(request);
}

json_object *scene_release_request(struct scene *scene, const char *state)
{
    AUTO_JSON json_object *request = scene_nodes_request(scene, state);
    json_object *nodes = json_get_array(request, "nodes"), *leaving = json_object_new_array();
    if (json_set(request, "leaving", leaving) || json_set_string(request, "reason", "scale"))
        return NULL;
    json_object *last = json_object_array_get_idx(nodes, json_count(nodes) - 1);
    return json_add_string(leaving, json_get_string(last, "name")) ? NULL : STEAL(request);
}

json_object *scene_action_request(struct scene *scene, const char *action, const char *state)
{
    json_object *actions = json_get(scene->check->plugin->description, "actions");
    AUTO_JSON json_object *request = scene_nodes_request(scene, state);
    if (!action)
        action = json_first_entry(actions) ? lh_entry_k(json_first_entry(actions)) : "none";
    json_object *schema = json_get(json_get(actions, action), "schema"), *arguments = sample_value(schema);
    json_each_member(json_get(schema, "properties"), name, property) {
        bool is_free = json_says(property, "type", "string") && !json_get(property, "pattern") && !scene->real;
        if (json_get(property, "default") && !json_get(arguments, name))
            json_set(arguments, name,
                     is_free && !json_get(property, "format") ? sample_value(property)
                                                              : json_copy(json_get(property, "default")));
    }
    if (json_set_new(request, "arguments", arguments ? arguments : json_object_new_object()) ||
        json_set_string(request, "action", action) || json_set_string(request, "reason", "action") ||
        json_set_string(request, "token", "0123456789abcdef0123456789abcdef"))
        return NULL;
    return STEAL(request);
}

static json_object *metrics_request(struct scene *scene)
{
    static const char *const names[] = { "cpu_utilization", "memory_usage", "disk_io", "network_traffic" };
    AUTO_JSON json_object *request = check_request(scene->check, scene->rehearsal.deployment);
    json_object *metrics = json_set_new_array(request, "metrics");
    int64_t now_ms = clock_now_ms();
    int failed = 0;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(names); i++)
        failed = json_add_string(metrics, names[i]);
    if (failed || json_set_int(request, "start_ms", now_ms - 60000) ||
        json_set_int(request, "end_ms", now_ms + 60000) || json_set_int(request, "period_s", 1) ||
        json_set(request, "resources", rehearsal_resources(&scene->rehearsal)))
        return NULL;
    return STEAL(request);
}

static json_object *logs_request(struct scene *scene)
{
    AUTO_JSON json_object *request = check_request(scene->check, scene->rehearsal.deployment);
    if (json_fill(request, JSON_TEXT("node", NULL), JSON_INT("lines", 10), JSON_BOOL("follow", false)) ||
        json_set(request, "resources", rehearsal_resources(&scene->rehearsal)))
        return NULL;
    return STEAL(request);
}

json_object *scene_request(struct scene *scene, const char *slot)
{
    json_object *request = !strcmp(slot, "prepare")
                               ? rehearsal_prepare_request(&scene->rehearsal, scene->rehearsal.choices)
                           : !strcmp(slot, "lower")    ? rehearsal_lower_request(&scene->rehearsal)
                           : !strcmp(slot, "discover") ? check_request(scene->check, scene->rehearsal.deployment)
                           : !strcmp(slot, "metrics")  ? metrics_request(scene)
                           : !strcmp(slot, "logs")     ? logs_request(scene)
                           : !strcmp(slot, "plan")     ? check_plan_request(scene->check, scene->deployment)
                           : !strcmp(slot, "act")      ? scene_action_request(scene, NULL, "ready")
                           : !strcmp(slot, "release")  ? scene_release_request(scene, "ready")
                                                       : scene_nodes_request(scene, "ready");
    if (!request)
        check_fail(scene->check, slot, NULL, "the check itself ran out of memory");
    return request;
}

bool scene_ask_something_else(struct scene *scene)
{
    struct check *check = scene->check;
    const struct check_subject *own = check->subject, *other = scene_other_subject(check, 0);
    const struct call_environment environment = check->environment;
    struct scene second;
    if (!other)
        return false;
    check->subject = other;
    bool good = scene_begin(&second, check, "other");
    scene_end(&second);
    check->subject = own;
    check->environment = environment;
    return good;
}

/* ---- A provider's life ------------------------------------------------------------------------------------------- */

bool scene_live(struct scene *scene, scene_fn *meanwhile)
{
    struct rehearsal *rehearsal = &scene->rehearsal;
    bool provider = is_provider(scene);
    if (provider &&
        (!rehearsal_create(rehearsal) || !rehearsal_expect(rehearsal, "create", MEMORIES_STATE_READY, false)))
        return false;
    if (meanwhile)
        meanwhile(scene->check, scene);
    return !provider || (rehearsal_apply(rehearsal, "update", true) && rehearsal_apply(rehearsal, "power", false) &&
                         rehearsal_apply(rehearsal, "power", true) && rehearsal_destroy(rehearsal) &&
                         rehearsal_expect(rehearsal, "destroy", MEMORIES_STATE_ABSENT, false));
}

/* ---- A life under difficulties ----------------------------------------------------------------------------------- */

enum { TRIES_MAX = 64 };

/* Calls a batch in a difficult situation. Returns false when the situation did not come up any more. */
typedef bool hardship_fn(struct check *check, size_t number, bool begin);

static bool starving(struct check *check, size_t number, bool begin)
{
    bool met = probe_counts().allocations >= number;
    probe.fail_allocation = begin ? number : 0;
    return met;
}

static bool cancelling(struct check *check, size_t number, bool begin)
{
    if (begin)
        probe_reset_counts();
    bool met = number <= 2 && probe_counts().questions >= number - 1;
    atomic_store(&check->cancel, begin && number == 1);
    probe.cancel_at = begin ? number : 0;
    return met;
}

static bool judge(struct check *check, const char *slot, const struct operation_answer *answer, int allowed,
                  const char *when)
{
    /* after a try that was interrupted, the provider may have to wait until it can see the result */
    bool waits = memories_error_retryable(answer->error) && answer->error->retry_after_ms;
    if (!answer->error || waits || memories_error_code(answer->error) == allowed)
        return true;
    return check_fail(check, slot, NULL, "%s, the plugin failed with %s: %s", when,
                      memories_code_name(memories_error_code(answer->error)), memories_error_message(answer->error));
}

/* A batch that was cancelled before it began may be finished at once, but must not set more and more going. */
static void judge_cancelled_creation(struct check *check, const struct operation_answer *answers, size_t count)
{
    static const char hint[] = "call host->cancelled before each operation, and return MEMORIES_CANCELLED";
    if (count < 2 || answers[count - 1].error)
        return;
    if (answers[count - 1].state == MEMORIES_STATE_PENDING || probe_counts().questions)
        check_fail(check, "create", hint, "although cancelled, the plugin started all %zu operations of a batch",
                   count);
    else
        check_advise(check, "create", hint, "the plugin never checks for cancellation");
}

/* Tries a batch again and again in difficult situations, then once without. The tokens stay the same. */
static bool try_batch(struct rehearsal *rehearsal, struct batch_request request, struct object *const *objects,
                      size_t count, hardship_fn *hardship)
{
    struct check *check = rehearsal->check;
    bool starves = hardship == starving, met = true, good = true;
    AUTO_FREE struct operation_answer *answers = calloc(count + 1, sizeof *answers);
    request.record = false;
    for (size_t number = 1; answers && good && met && number <= TRIES_MAX; number++) {
        hardship(check, number, true);
        good = rehearsal_batch(rehearsal, &request, objects, count, answers);
        met = hardship(check, number, false);
        if (good && !starves && number == 1 && !strcmp(request.slot, "create"))
            judge_cancelled_creation(check, answers, count);
        for (size_t i = 0; i < count; i++) {
            good = good && judge(check, request.slot, &answers[i], starves ? MEMORIES_NO_MEMORY : MEMORIES_CANCELLED,
                                 starves ? "when the host is out of memory" : "when cancelled");
            operation_answer_clear(&answers[i]);
        }
    }
    request.record = true;
    return answers && good && rehearsal_batch(rehearsal, &request, objects, count, NULL);
}

static bool try_level(struct rehearsal *rehearsal, struct batch_request request, size_t level, hardship_fn *hardship)
{
    AUTO_FREE bool *taken = calloc(rehearsal->count + 1, sizeof *taken);
    AUTO_FREE struct object **objects = calloc(rehearsal->count + 1, sizeof *objects);
    bool good = taken && objects;
    for (size_t count; good && (count = rehearsal_gather(rehearsal, level, taken, objects));)
        good = try_batch(rehearsal, request, objects, count, hardship);
    return good && rehearsal_wait(rehearsal);
}

/* Whether each object exists exactly once, however often its creation was begun. */
static bool count_found(struct rehearsal *rehearsal)
{
    size_t count = 0;
    if (!rehearsal->check->plugin->ops.provider.discover)
        return true;
    AUTO_JSON json_object *found = rehearsal_discover(rehearsal, rehearsal->deployment, &count);
    if (found && count != rehearsal->count)
        check_fail(rehearsal->check, "create",
                   "two `create` operations with the same token must never create two objects",
                   "%zu objects exist, but %zu were created", count, rehearsal->count);
    return found && count == rehearsal->count;
}

static bool live_under(struct scene *scene, hardship_fn *hardship)
{
    struct rehearsal *rehearsal = &scene->rehearsal;
    /* Each disturbed order would leave a driver's machine in doubt. Its list is disturbed in the other slots. */
    if (!is_provider(scene) || driver_is(scene->check->plugin))
        return true;
    if (!rehearsal_assign(rehearsal))
        return false;
    for (size_t level = 0; level < rehearsal->levels; level++)
        if (!try_level(rehearsal, (struct batch_request){ .slot = "create", .power_on = true }, level, hardship) ||
            !try_level(rehearsal, (struct batch_request){ .slot = "read", .known = true }, level, hardship))
            return false;
    return rehearsal_expect(rehearsal, "create", MEMORIES_STATE_READY, false) && count_found(rehearsal);
}

bool scene_starve_life(struct scene *scene)
{
    return live_under(scene, starving);
}

bool scene_cancel_life(struct scene *scene)
{
    probe.cancel = &scene->check->cancel;
    return live_under(scene, cancelling);
}
