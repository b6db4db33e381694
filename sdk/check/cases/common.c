/* common.c - cases for both providers and topologies */
#include <malloc.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/isolate.h"
#include "core/loader/name.h"
#include "core/validator/schema.h"
#include "sdk/check/rehearsal.h"
#include "sdk/check/scene.h"
#include "sdk/check/watch/guard.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

extern const char schema_config[];

/* ---- describe ---------------------------------------------------------------------------------------------------- */

json_object *check_describe(struct check *check)
{
    memories_error *error = NULL;
    json_object *description = NULL;
    if (!call_describe(check->plugin, &description, &error))
        return description;
    check_fail_error(check, "describe", error);
    return NULL;
}

static void check_properties(struct check *check, json_object *properties)
{
    json_each_member(properties, name, property)
        if (!json_get(property, "description") && !json_get(property, "title") && !json_get(property, "$ref"))
            check_advise(check, "describe",
                         "describe the purpose of the key: messages and editors show the description",
                         "the configuration key %s has no description", name);
}

/* Whether a value can have both types. Each is a name or an array of names; NULL: any type. */
static bool types_meet(json_object *one, json_object *other)
{
    if (!one || !other)
        return true;
    if (json_object_is_type(one, json_type_array)) {
        for (size_t i = 0; i < json_count(one); i++)
            if (types_meet(json_object_array_get_idx(one, i), other))
                return true;
        return false;
    }
    if (json_object_is_type(other, json_type_array))
        return types_meet(other, one);
    const char *a = json_object_get_string(one), *b = json_object_get_string(other);
    return !strcmp(a, b) || (!strcmp(a, "integer") && !strcmp(b, "number")) ||
           (!strcmp(a, "number") && !strcmp(b, "integer"));
}

/* A plugin can allow less for a key of the core, but not another type: then no value would be valid. */
static void check_narrowed(struct check *check, json_object *properties)
{
    AUTO_JSON json_object *core = json_parse(schema_config, "the schema of configurations", NULL);
    json_each_member(core ? properties : NULL, name, property) {
        json_object *known = json_get(json_get(core, "properties"), name);
        const char *reference = json_get_string(known, "$ref"), *slash = reference ? strrchr(reference, '/') : NULL;
        if (slash)
            known = json_get(json_get(core, "$defs"), slash + 1);
        json_object *wanted = json_get(property, "type"), *is = json_get(known, "type");
        if (!types_meet(wanted, is))
            check_fail(check, "describe",
                       "rename the key, or give it a type that allows a subset of the values that the core accepts",
                       "the core defines the configuration key %s with type %s, so no value is valid with the "
                       "plugin's type %s",
                       name, json_object_to_json_string(is), json_object_to_json_string(wanted));
    }
}

void case_describe(struct check *check)
{
    AUTO_JSON json_object *first = check_describe(check);
    AUTO_JSON json_object *again = check_describe(check);
    if (again && !json_equal(again, first))
        check_fail(check, "describe", "return a constant description",
                   "the plugin returned a different description the second time");
    memories_error *error = NULL;
    AUTO_SCHEMA struct schema *schema = check_config_schema(check, &error);
    if (!schema)
        check_fail_error(check, "describe", error);
    check_narrowed(check, json_get_object(json_get_object(check->plugin->description, "schema"), "properties"));
    check_properties(check, json_get_object(json_get_object(check->plugin->description, "schema"), "properties"));
    if (!json_get_string(check->plugin->description, "summary"))
        check_advise(check, "describe", "add a one-line summary, which `memories plugins` shows",
                     "the description has no summary");
}

/* ---- versions, bad requests -------------------------------------------------------------------------------------- */

typedef void slot_visitor(struct check *check, struct scene *scene, const struct check_document_slot *slot);

/* Calls back for each slot of this plugin that takes a document. */
static void for_each_slot(struct check *check, struct scene *scene, slot_visitor *visit)
{
    array_each(check_document_slots, check_document_slot_count, slot)
        if (check_has_slot(check, slot))
            visit(check, scene, slot);
}

static void refuse_version(struct check *check, struct scene *scene, const struct check_document_slot *slot)
{
    AUTO_JSON json_object *right = scene_request(scene, slot->name);
    AUTO_JSON json_object *request = right ? json_copy(right) : NULL;
    AUTO_ERROR memories_error *error = NULL;
    if (!request || json_set_int(request, "version", 2))
        return;
    AUTO_JSON json_object *result = check_call(check, slot, scene->rehearsal.instance, request, &error);
    if (result)
        check_fail(check, slot->name,
                   "check the request's `version` first, and fail with MEMORIES_UNSUPPORTED if it is higher "
                   "than 1",
                   "the plugin accepted a request in format version 2 as if it were in version 1");
    else if (memories_error_code(error) != MEMORIES_UNSUPPORTED)
        check_fail(check, slot->name, "fail with MEMORIES_UNSUPPORTED",
                   "the plugin refused a request in format version 2 with the wrong error code %s: %s",
                   memories_code_name(memories_error_code(error)), memories_error_message(error));
    else
        check_told_error(check, slot->name, error);
}

static void open_later_version(struct check *check)
{
    AUTO_JSON json_object *request = check_plan_request(check, CHECK_PLANNED_DEPLOYMENT);
    AUTO_ERROR memories_error *error = NULL;
    void *instance;
    if (json_set_int(request, "version", 2) || json_set_string(request, "state_dir", check->subject->state_dir) ||
        call_open(check->plugin, &check->environment, request, &instance, &error))
        return;
    check_fail(check, "open", "fail with MEMORIES_UNSUPPORTED",
               "the plugin accepted a request in format version 2, which it should have refused");
    check_close(check, instance);
}

void case_versions(struct check *check)
{
    struct scene scene;
    if (scene_begin(&scene, check, "versions"))
        for_each_slot(check, &scene, refuse_version);
    scene_end(&scene);
    if (check->plugin->kind == MEMORIES_PLUGIN_PROVIDER)
        open_later_version(check);
}

/* Sends requests that the core never sends. A defect elsewhere must not crash the plugin. */
static void send_bad_ones(struct check *check, struct scene *scene, const struct check_document_slot *slot)
{
    AUTO_JSON json_object *right = scene_request(scene, slot->name);
    AUTO_JSON json_object *empty = json_object_new_object();
    AUTO_JSON json_object *text = json_object_new_string("not an object");
    if (!right || !empty || !text)
        return;
    check_try(check, slot, scene->rehearsal.instance, empty);
    check_try(check, slot, scene->rehearsal.instance, text);
    json_each_member(right, key, value) {
        AUTO_JSON json_object *without = json_copy(right);
        AUTO_JSON json_object *other_type = json_copy(right);
        json_object_object_del(without, key);
        check_try(check, slot, scene->rehearsal.instance, without);
        if (!json_set_int(other_type, key, 0))
            check_try(check, slot, scene->rehearsal.instance, other_type);
    }
}

void case_bad_requests(struct check *check)
{
    AUTO_SCENE struct scene scene;
    probe.sends_nonsense = true;
    if (scene_begin(&scene, check, "bad"))
        for_each_slot(check, &scene, send_bad_ones);
}

/* ---- old core ---------------------------------------------------------------------------------------------------- */

void setup_old_core(void)
{
    probe.old_core = true;
}

static void ask_once(struct check *check, struct scene *scene, const struct check_document_slot *slot)
{
    AUTO_JSON json_object *request = scene_request(scene, slot->name);
    if (request)
        json_object_put(check_ask(check, slot->name, scene->rehearsal.instance, request));
}

static void ask_all(struct check *check, struct scene *scene)
{
    for_each_slot(check, scene, ask_once);
}

/* A whole deployment with a core that has plugin ABI 1.0. Reading after the end of that core's table is reported. */
void case_old_core(struct check *check)
{
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, "old"))
        scene_live(&scene, ask_all);
}

/* ---- borrowed ---------------------------------------------------------------------------------------------------- */

/* A whole deployment in which everything that a call gets disappears after it. It is done twice, because the plugin may
 * use later what it has kept. */
void case_borrowed(struct check *check)
{
    probe.lend = true;
    probe.http = check->plugin->kind == MEMORIES_PLUGIN_TOPOLOGY ? PROBE_HTTP_RUBBISH : PROBE_HTTP_REAL;
    for (int i = 0; i < 2; i++) {
        AUTO_SCENE struct scene scene;
        if (scene_begin(&scene, check, "borrowed"))
            scene_live(&scene, ask_all);
    }
}

/* ---- pure -------------------------------------------------------------------------------------------------------- */

/* The answers of the pure slots: {"describe": …, "lower": …}. NULL after a failure, which is reported. */
static json_object *ask_pure(struct check *check, struct scene *scene)
{
    AUTO_JSON json_object *answers = json_object_new_object();
    AUTO_JSON json_object *description = check_describe(check);
    if (!description || json_set(answers, "describe", STEAL(description)))
        return NULL;
    array_each(check_document_slots, check_document_slot_count, slot) {
        if (!slot->pure || slot->kind != check->plugin->kind)
            continue;
        AUTO_JSON json_object *request = scene_request(scene, slot->name);
        AUTO_JSON json_object *answer =
            request ? check_ask(check, slot->name, scene->rehearsal.instance, request) : NULL;
        if (!answer || json_set(answers, slot->name, STEAL(answer)))
            return NULL;
    }
    return STEAL(answers);
}

static void compare_answers(struct check *check, json_object *first, json_object *later, const char *when)
{
    json_each_member(later ? first : NULL, slot, answer)
        if (!json_equal(answer, json_get(later, slot)))
            check_fail(check, slot,
                       "make the result depend only on the request, and move anything that varies into the slot "
                       "`prepare`",
                       "the same request got a different result %s", when);
}

static void change_the_world(void)
{
    setenv("TZ", "Asia/Kathmandu", 1);
    setenv("HOME", "/nonexistent", 1);
    setenv("LANG", "tr_TR.UTF-8", 1);
    setenv("USER", "somebody-else", 1);
    if (chdir("/"))
        return; /* then the other answer has this reason */
    purity_shift_clock(400 * 86400L + 12345);
}

/* In a thread of its own, because forbidden system calls stay so. */
static void *ask_confined(void *argument)
{
    struct scene *scene = argument;
    if (purity_forbid_calls())
        check_advise(scene->check, NULL, NULL,
                     "this kernel can't monitor system calls, so the check can't detect whether the plugin reads "
                     "files");
    else
        json_object_put(ask_pure(scene->check, scene));
    return NULL;
}

void case_pure(struct check *check)
{
    AUTO_SCENE struct scene scene;
    if (!scene_begin(&scene, check, "pure"))
        return;
    probe_reset_counts();
    AUTO_JSON json_object *first = ask_pure(check, &scene);
    if (probe_counts().clock_reads)
        check_fail(check, NULL, "read the time only in the slots `prepare` and `create`",
                   "a pure slot (one whose result may depend only on its request) asked the host for the time");
    AUTO_JSON json_object *again = ask_pure(check, &scene);
    compare_answers(check, first, again, "the second time");
    AUTO_JSON json_object *interleaved = scene_ask_something_else(&scene) ? ask_pure(check, &scene) : NULL;
    compare_answers(check, first, interleaved, "after another request");
    change_the_world();
    isolate_end_unused(check->plugin); /* the next process of a program inherits the changes */
    AUTO_JSON json_object *elsewhere = ask_pure(check, &scene);
    compare_answers(check, first, elsewhere, "at another time, in another directory and with another environment");
    purity_shift_clock(0);
    mallopt(M_ARENA_MAX, 1); /* for further arenas, malloc reads files */
    pthread_t thread;
    if (!check->failed && !plugin_is_program(check->plugin->path) &&
        !pthread_create(&thread, NULL, ask_confined, &scene))
        pthread_join(thread, NULL);
}

/* ---- no memory --------------------------------------------------------------------------------------------------- */

enum { ALLOCATIONS_MAX = 64 };

/* Calls one slot again and again; each time the next allocation fails. The slot must either say that memory ran out, or
 * answer as always. */
static void starve(struct check *check, struct scene *scene, const struct check_document_slot *slot)
{
    AUTO_JSON json_object *request = scene_request(scene, slot->name);
    AUTO_ERROR memories_error *refusal = NULL;
    AUTO_JSON json_object *right =
        request ? check_call(check, slot, scene->rehearsal.instance, request, &refusal) : NULL;
    int refused = slot->may_refuse ? memories_error_code(refusal) : MEMORIES_OK;
    bool reached = right || refused;
    if (!reached && request)
        check_judge_error(check, slot->name, STEAL(refusal));
    for (size_t n = 1; reached && !check->failed && n <= ALLOCATIONS_MAX; n++) {
        AUTO_ERROR memories_error *error = NULL;
        probe.fail_allocation = n;
        AUTO_JSON json_object *result = check_call(check, slot, scene->rehearsal.instance, request, &error);
        reached = probe_counts().allocations >= n;
        probe.fail_allocation = 0;
        if (error && memories_error_code(error) != MEMORIES_NO_MEMORY && memories_error_code(error) != refused)
            check_fail(check, slot->name, "fail with MEMORIES_NO_MEMORY when host->allocate returns NULL",
                       "when allocation %zu failed, the plugin failed with %s: %s", n,
                       memories_code_name(memories_error_code(error)), memories_error_message(error));
        else if (result && slot->pure && !json_equal(result, right))
            check_fail(check, slot->name, "check every result of host->allocate",
                       "when allocation %zu failed, the plugin returned a different result instead of an error", n);
    }
}

void case_no_memory(struct check *check)
{
    AUTO_SCENE struct scene scene;
    probe.http = check->plugin->kind == MEMORIES_PLUGIN_TOPOLOGY ? PROBE_HTTP_RUBBISH : PROBE_HTTP_REAL;
    if (scene_begin(&scene, check, "memory") && scene_starve_life(&scene))
        for_each_slot(check, &scene, starve);
}

/* ---- cancel ------------------------------------------------------------------------------------------------------ */

static void cancel_slot(struct check *check, struct scene *scene, const struct check_document_slot *slot)
{
    AUTO_JSON json_object *request = scene_request(scene, slot->name);
    for (size_t question = 1; request && question <= 2; question++) {
        AUTO_ERROR memories_error *error = NULL;
        atomic_store(&check->cancel, question == 1);
        probe.cancel_at = question;
        probe_reset_counts();
        json_object_put(check_call(check, slot, scene->rehearsal.instance, request, &error));
        atomic_store(&check->cancel, 0);
        probe.cancel_at = 0;
        if (error && memories_error_code(error) != MEMORIES_CANCELLED && !slot->may_refuse)
            check_fail(check, slot->name,
                       "after a cancellation, either return MEMORIES_CANCELLED or finish the call and return its "
                       "result",
                       "when cancelled, the plugin failed with %s: %s", memories_code_name(memories_error_code(error)),
                       memories_error_message(error));
        json_object_put(check_ask(check, slot->name, scene->rehearsal.instance, request));
    }
}

/* Sends a batch, and says "stop" at the plugin's second question. Returns how often it has asked. */
static size_t interrupt_batch(struct rehearsal *rehearsal, const char *slot, struct object *const *nodes, size_t count,
                              bool must_ask)
{
    struct check *check = rehearsal->check;
    struct batch_request request = {
        .slot = slot, .known = strcmp(slot, "create") != 0, .record = true, .power_on = strcmp(slot, "power") != 0
    };
    AUTO_FREE struct operation_answer *answers = calloc(count, sizeof *answers);
    if (!answers) {
        check_no_memory(check);
        return 0;
    }
    probe_reset_counts();
    probe.cancel_at = 2;
    bool called = rehearsal_batch(rehearsal, &request, nodes, count, answers);
    size_t questions = probe_counts().questions;
    probe.cancel_at = 0;
    atomic_store(&check->cancel, 0);
    if (called && !answers[count - 1].error && (questions || must_ask) && watch_is_self_contained())
        check_fail(check, slot, "call host->cancelled before each operation, and return MEMORIES_CANCELLED",
                   "a batch of %zu operations can't be cancelled once it has started", count);
    for (size_t i = 0; i < count; i++)
        operation_answer_clear(&answers[i]);
    rehearsal_wait(rehearsal);
    return questions;
}

/* Not for a provider with a service: it may send a whole batch at once, and the core breaks its requests off. One that
 * never asks was judged by scene_cancel_life. */
static void interrupt_changes(struct rehearsal *rehearsal)
{
    static const char *const slots[] = { "create", "update", "power", "destroy" };
    const struct object *first = model_node(rehearsal, 0);
    AUTO_FREE bool *taken = calloc(rehearsal->count + 1, sizeof *taken);
    AUTO_FREE struct object **nodes = calloc(rehearsal->count + 1, sizeof *nodes);
    if (!taken || !nodes) {
        check_no_memory(rehearsal->check);
        return;
    }
    for (size_t i = 0; i < rehearsal->count; i++)
        taken[i] = !rehearsal->objects[i].is_node;
    size_t count = first ? rehearsal_gather(rehearsal, first->level, taken, nodes) : 0, questions = 0;
    for (size_t i = 0; count > 2 && i < ARRAY_COUNT(slots) && !rehearsal->check->failed; i++)
        if (rehearsal_can(rehearsal, first, slots[i]))
            questions += interrupt_batch(rehearsal, slots[i], nodes, count, questions > 0);
}

void case_cancel(struct check *check)
{
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, "cancel") && scene_cancel_life(&scene)) {
        for_each_slot(check, &scene, cancel_slot);
        if (check->plugin->kind == MEMORIES_PLUGIN_PROVIDER && watch_is_self_contained())
            interrupt_changes(&scene.rehearsal);
    }
}

/* ---- threads ----------------------------------------------------------------------------------------------------- */

enum { THREADS = 4 };

/* The work of one thread: it asks the pure slots the same questions as before, and compares the answers. */
struct thread_work {
    pthread_t thread;
    struct check check; /* its own, because several threads may report something at the same time */
    struct scene scene;
    json_object *right;
    const char *state; /* of a topology's nodes, as for scene_nodes_request */
};

/* The answers of the pure slots, and what a topology says of each member. */
static json_object *ask_in_thread(struct thread_work *work)
{
    static const char *const lasting[] = { "name", "healthy", "address", "message", NULL };
    json_object *answers = ask_pure(&work->check, &work->scene);
    if (!answers || !check_has_slot(&work->check, check_slot("status")))
        return answers;
    AUTO_JSON json_object *request = scene_nodes_request(&work->scene, work->state);
    AUTO_JSON json_object *status = check_call(&work->check, check_slot("status"), NULL, request, NULL);
    json_object *members = json_get(status, "members"), *kept = json_set_new_array(answers, "status");
    json_each(members, member)
        json_take_members(json_add_new_object(kept), member, lasting);
    return answers;
}

static void *work_in_thread(void *argument)
{
    struct thread_work *work = argument;
    for (int i = 0; i < 8 && !work->check.failed; i++) {
        AUTO_JSON json_object *answers = ask_in_thread(work);
        compare_answers(&work->check, work->right, answers, "while other threads made other requests");
    }
    if (!work->check.failed)
        scene_live(&work->scene, NULL);
    return NULL;
}

static bool prepare_work(struct check *check, struct thread_work *work, size_t number)
{
    const char *name = SHORT_TEXT(32, "thread%zu", number);
    work->state = number % 2 ? "ready" : NULL;
    work->check = *check;
    work->check.environment.user_data = &work->check;
    work->check.subject = scene_other_subject(check, (unsigned)number);
    bool good = work->check.subject && scene_begin(&work->scene, &work->check, name);
    work->right = good ? ask_in_thread(work) : NULL;
    return work->right != NULL;
}

static void ask_from_many(struct check *check)
{
    static struct thread_work works[THREADS];
    size_t count = 0;
    while (count < THREADS && prepare_work(check, &works[count], count))
        count++;
    probe.meet = (unsigned)count;
    for (size_t i = 0; count == THREADS && i < count; i++)
        pthread_create(&works[i].thread, NULL, work_in_thread, &works[i]);
    for (size_t i = 0; i < THREADS; i++) {
        if (count == THREADS)
            pthread_join(works[i].thread, NULL);
        check->failed |= works[i].check.failed;
    }
    probe.meet = 0;
    for (size_t i = 0; i < THREADS; i++) {
        json_object_put(works[i].right);
        if (works[i].scene.check)
            scene_end(&works[i].scene);
    }
}

/* Calls the plugin from another thread each time. If it allows several calls at a time, calls it from many threads at
 * once. */
void case_threads(struct check *check)
{
    struct scene scene;
    probe.new_thread = true;
    if (scene_begin(&scene, check, "threads"))
        scene_live(&scene, ask_all);
    scene_end(&scene);
    probe.new_thread = false;
    if (check->plugin->thread_model == MEMORIES_THREADS_CONCURRENT && !check->failed)
        ask_from_many(check);
}
