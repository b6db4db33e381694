/* failures.c - cases that lead a plugin down its error paths, where the watch sees what it tells and does */
#include <string.h>

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/rehearsal.h"
#include "sdk/check/scene.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

enum { NODES = 3 };
static const char *const node_names[NODES + 1] = { "node1", "node2", "node3", NULL };

/* One call for the nodes of a rehearsal. */
struct attempt {
    struct object *nodes[NODES];
    struct operation_answer answers[NODES];
    size_t count;
};

static void attempt_clear(struct attempt *attempt)
{
    for (size_t i = 0; i < attempt->count; i++)
        operation_answer_clear(&attempt->answers[i]);
}
#define AUTO_ATTEMPT __attribute__((cleanup(attempt_clear)))

static struct attempt attempt(struct rehearsal *rehearsal, struct batch_request request)
{
    struct attempt made = { 0 };
    struct object *first = model_node(rehearsal, 0), *node;
    if (!first || !rehearsal_can(rehearsal, first, request.slot))
        return made;
    json_object *type = json_get(json_get(rehearsal->check->plugin->description, "resource_types"), first->type);
    size_t limit = (size_t)json_get_int(type, "batch_max", 0);
    while (made.count < NODES && (!limit || made.count < limit) && (node = model_node(rehearsal, made.count)) &&
           node->level == first->level)
        made.nodes[made.count++] = node;
    if (!rehearsal_batch(rehearsal, &request, made.nodes, made.count, made.answers))
        made.count = 0;
    for (size_t i = 0; i < made.count; i++)
        check_refusal(rehearsal->check, request.slot, made.answers[i].error);
    return made;
}

/* Creates what the nodes depend on. */
static bool begin_without_nodes(struct rehearsal *rehearsal, struct check *check)
{
    return rehearsal_begin_with(rehearsal, check, "refused", NULL, node_names) && model_node(rehearsal, NODES - 1) &&
           rehearsal_create_below(rehearsal, model_node(rehearsal, 0)->level);
}

static const struct batch_request create = { .slot = "create", .record = true, .power_on = true };

/* What was accepted exists, and what was refused for good does not. */
static void judge_creation(struct rehearsal *rehearsal, const struct attempt *made, const char *when)
{
    bool is_certain = true;
    for (size_t i = 0; i < made->count; i++) {
        const memories_error *error = made->answers[i].error;
        is_certain &= !error || (!error->effect && !memories_error_retryable(error));
        if (!error && made->answers[i].state == MEMORIES_STATE_ABSENT)
            check_fail(rehearsal->check, "create", "report the reason with host->operation_failed",
                       "%s, the resource %s is neither created nor refused with an error", when, made->nodes[i]->key);
    }
    if (rehearsal_wait(rehearsal) && is_certain)
        model_holds(rehearsal, when);
}

/* ---- refusals ---------------------------------------------------------------------------------------------------- */

static void create_with_bad_operation(struct check *check, const char *input)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    if (begin_without_nodes(&rehearsal, check)) {
        struct object *bad = model_node(&rehearsal, 1);
        json_object_object_del(bad->lowered, input);
        AUTO_ATTEMPT struct attempt made = attempt(&rehearsal, create);
        for (size_t i = 0; i < made.count; i++) {
            const memories_error *error = made.answers[i].error;
            if (error && made.nodes[i] != bad)
                check_break(check, RULE_BATCHES, "create",
                            "fail only the invalid operation, and continue with the other operations of the batch",
                            "the operation on %s fails because another resource of the batch, %s, lacks the input %s",
                            made.nodes[i]->key, bad->key, input);
            else if (memories_error_retryable(error))
                check_break(
                    check, RULE_ERRORS, "create", "fail with MEMORIES_INVALID",
                    "the input %s is missing, but the plugin reports a retryable error, so the core would retry "
                    "in vain",
                    input);
        }
        bad->is_node = false; /* if it was accepted, it need not have a node's outputs */
        judge_creation(&rehearsal, &made, "after a batch that contained an invalid operation");
    }
}

/* The limits come after prepare, which would have refused them. */
static void create_at_limits(struct check *check)
{
    const struct check_subject *own = check->subject;
    AUTO_JSON json_object *config = sample_config(check, true);
    struct check_subject limited = *own;
    struct rehearsal rehearsal;
    if (!(limited.config = config))
        return;
    bool good = begin_without_nodes(&rehearsal, check);
    check->subject = &limited;
    if (good && rehearsal_reopen(&rehearsal)) {
        AUTO_JSON json_object *request = rehearsal_prepare_request(&rehearsal, NULL);
        check_try(check, check_slot("prepare"), rehearsal.instance, request);
        AUTO_ATTEMPT struct attempt first = attempt(&rehearsal, create);
        AUTO_ATTEMPT struct attempt again = attempt(&rehearsal, create);
        for (size_t i = 0; i < again.count; i++)
            if (!first.answers[i].error && again.answers[i].error)
                check_break(check, RULE_TOKENS, "create",
                            "before checking any limit, look for an existing object with the operation's token",
                            "%s was created, but a second create with the same token is refused: %s",
                            again.nodes[i]->key, memories_error_message(again.answers[i].error));
        judge_creation(&rehearsal, &again, "with the numeric configuration keys set to their minimum");
    }
    rehearsal_end(&rehearsal);
    check->subject = own;
}

static void create_without_files(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    if (begin_without_nodes(&rehearsal, check)) {
        probe.no_files = true;
        AUTO_ATTEMPT struct attempt made = attempt(&rehearsal, create);
        probe.no_files = false;
        judge_creation(&rehearsal, &made, "after a call during which no file could be opened");
    }
}

void case_refusals(struct check *check)
{
    struct rehearsal rehearsal;
    bool good = rehearsal_begin_with(&rehearsal, check, "inputs", NULL, node_names) && rehearsal_is_free(&rehearsal) &&
                model_node(&rehearsal, 1);
    AUTO_JSON json_object *inputs = good ? json_keys(model_node(&rehearsal, 1)->lowered) : NULL;
    rehearsal_end(&rehearsal);
    json_each_string_while(inputs, input, !check->failed)
        create_with_bad_operation(check, input);
    if (good && !check->failed)
        create_at_limits(check);
    if (good && !check->failed)
        create_without_files(check);
}

/* ---- outage ------------------------------------------------------------------------------------------------------ */

static void attempt_in_outage(struct rehearsal *rehearsal, const char *slot)
{
    struct batch_request request = { .slot = slot, .known = strcmp(slot, "create"), .power_on = true };
    AUTO_ATTEMPT struct attempt made = attempt(rehearsal, request);
    for (size_t i = 0; i < made.count; i++)
        if (!made.answers[i].error && made.answers[i].state == MEMORIES_STATE_ABSENT)
            check_fail(rehearsal->check, slot,
                       "return an error instead of the state \"absent\", because the core replaces or forgets "
                       "absent resources",
                       "%s is reported as absent while %s", made.nodes[i]->key, probe_http_text(probe.http));
}

static bool asks_service(struct rehearsal *rehearsal)
{
    probe_reset_counts();
    return rehearsal_all(rehearsal, &(struct batch_request){ .slot = "read", .known = true }, false) &&
           probe_counts().requests;
}

void case_outage(struct check *check)
{
    static const enum probe_http ways[] = { PROBE_HTTP_UNREACHABLE, PROBE_HTTP_TIMEOUT, PROBE_HTTP_ERROR,
                                            PROBE_HTTP_DENIED };
    static const char *const slots[] = { "read", "create", "power", "destroy" };
    AUTO_REHEARSAL struct rehearsal rehearsal;
    bool good =
        rehearsal_begin_with(&rehearsal, check, "outage", NULL, node_names + NODES - 1) && rehearsal_create(&rehearsal);
    if (good && !(good = asks_service(&rehearsal)))
        check_not_applicable(check, "the plugin's slot `read` sends no requests and runs no commands");
    for (size_t i = 0; good && i < ARRAY_COUNT(ways); i++) {
        probe.http = ways[i];
        for (size_t n = 0; n < ARRAY_COUNT(slots); n++)
            attempt_in_outage(&rehearsal, slots[n]);
        probe.http = PROBE_HTTP_REAL;
    }
    if (good)
        rehearsal_reopen(&rehearsal);
}

/* ---- secrets ----------------------------------------------------------------------------------------------------- */

static void try_slots(struct check *check, struct scene *scene)
{
    array_each(check_document_slots, check_document_slot_count, slot) {
        AUTO_JSON json_object *request = check_has_slot(check, slot) ? scene_request(scene, slot->name) : NULL;
        if (request)
            check_try(check, slot, scene->rehearsal.instance, request);
    }
}

/* Returns how many secrets the plugin has fetched. */
static size_t live(struct check *check)
{
    struct scene scene;
    probe_reset_counts();
    if (scene_begin(&scene, check, "secrets") && scene_live(&scene, try_slots)) {
        probe.no_secrets = true;
        try_slots(check, &scene);
        probe.no_secrets = false;
    }
    scene_end(&scene);
    return probe_counts().secrets;
}

static void create_without_secrets(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    if (begin_without_nodes(&rehearsal, check)) {
        probe_reset_counts();
        probe.no_secrets = true;
        AUTO_ATTEMPT struct attempt made = attempt(&rehearsal, create);
        probe.no_secrets = false;
        if (made.count && !made.answers[0].error && probe_counts().secrets)
            check_advise(check, "create", "return MEMORIES_NOT_FOUND",
                         "%s is created although its secret is not available", made.nodes[0]->key);
        rehearsal_wait(&rehearsal);
    }
}

void case_secrets(struct check *check)
{
    size_t fetched = live(check);
    if (check->failed || check->plugin->kind != MEMORIES_PLUGIN_PROVIDER || !watch_is_self_contained())
        return;
    if (fetched && !live(check))
        check_fail(check, NULL, "call host->secret each time a secret is needed, instead of caching the value",
                   "the plugin called host->secret for the first deployment, but not for a second deployment");
    if (fetched)
        create_without_secrets(check);
}
