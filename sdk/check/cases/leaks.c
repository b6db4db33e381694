/* leaks.c - the case that repeats good and refused calls, as the agent does for months, and watches what grows */
#include <malloc.h>

#include "common/base/entries.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/rehearsal.h"
#include "sdk/check/scene.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

/* Caches and ring buffers fill up. A leak grows in each of the doubling rounds, until so many calls were made. */
enum { CALLS_MAX = 256, LEAK_BYTES_MIN = 4 };
/* With real requests, the caches of the host's HTTP client grow too. */
enum { REMOTE_LEAK_BYTES_MIN = 1024 };

size_t __sanitizer_get_current_allocated_bytes(void) __attribute__((weak, visibility("default")));

/* glibc counts the free chunks in a thread's cache as used. A full cache always counts the same. */
static void fill_thread_cache(void)
{
    enum { SMALLEST = 24, LARGEST = 1032, STEP = 16, CHUNKS = 32 };
    void *volatile chunks[CHUNKS];
    for (size_t bytes = SMALLEST; bytes <= LARGEST; bytes += STEP) {
        for (size_t i = 0; i < CHUNKS; i++)
            chunks[i] = malloc(bytes);
        for (size_t i = 0; i < CHUNKS; i++)
            free(chunks[i]);
    }
}

static int64_t heap_bytes(void)
{
    if (__sanitizer_get_current_allocated_bytes)
        return (int64_t)__sanitizer_get_current_allocated_bytes();
    fill_thread_cache();
    struct mallinfo2 heap = mallinfo2();
    return (int64_t)(heap.uordblks + heap.hblkhd);
}

static int64_t open_files(void)
{
    AUTO_DIR DIR *directory = opendir("/proc/self/fd");
    int64_t count = 0;
    while (entries_next(directory))
        count++;
    return count;
}

/* Something that should leave the process as it has found it. */
struct exercise {
    void (*run)(const struct exercise *exercise);
    struct scene *scene;
    const char *slot;
    const char *what; /* "call" */
    json_object *request;
    struct object *node;
};

static void repeat(struct exercise exercise)
{
    struct check *check = exercise.scene->check;
    bool is_remote = probe.is_live || (check->plugin->kind == MEMORIES_PLUGIN_PROVIDER && !watch_is_self_contained());
    int64_t bytes = 0, files = 0, calls = 0;
    if (!is_remote && !check->failed)
        exercise.run(&exercise); /* the first one may free what others have left */
    for (int64_t made = 0; made < CALLS_MAX; made += calls) {
        if (check->failed)
            return;
        calls = made ? made : is_remote ? 1 : 8;
        int64_t files_before = open_files(), bytes_before = heap_bytes();
        for (int64_t i = 0; i < calls && !check->failed; i++)
            exercise.run(&exercise);
        bytes = (heap_bytes() - bytes_before) / calls;
        files = (open_files() - files_before) / calls;
        if (bytes < (is_remote ? REMOTE_LEAK_BYTES_MIN : LEAK_BYTES_MIN) && files <= 0)
            return;
        if (files > 0 && made >= CALLS_MAX / 8) /* before the process has none left */
            break;
    }
    if (files > 0)
        check_fail(check, exercise.slot, "close the file descriptors on every code path",
                   "each %s leaves file descriptors open: %lld per call", exercise.what, (long long)files);
    else
        check_fail(check, exercise.slot, "free the memory on every code path, or use host->allocate",
                   "the heap grows by about %lld bytes with each %s", (long long)bytes, exercise.what);
}

static void ask(const struct exercise *exercise)
{
    check_try(exercise->scene->check, check_slot(exercise->slot), exercise->scene->rehearsal.instance,
              exercise->request);
}

/* Takes the request over. */
static void repeat_request(struct scene *scene, const char *slot, const char *what, json_object *request)
{
    if (request)
        repeat((struct exercise){ .run = ask, .scene = scene, .slot = slot, .what = what, .request = request });
    json_object_put(request);
}

void leaks_in_slot(struct scene *scene, const char *slot)
{
    repeat_request(scene, slot, "call", scene_request(scene, slot));
}

static json_object *with_number(json_object *request, const char *key, int number)
{
    AUTO_JSON json_object *copy = json_copy(request);
    return json_set_int(copy, key, number) ? NULL : STEAL(copy);
}

static void repeat_slot(struct scene *scene, const struct check_document_slot *slot)
{
    AUTO_JSON json_object *request = scene_request(scene, slot->name);
    repeat_request(scene, slot->name, "call", json_ref(request));
    repeat_request(scene, slot->name, "request in a later format version", with_number(request, "version", 99));
    repeat_request(scene, slot->name, "request that is not an object", json_object_new_array());
    if (slot->instance && !watch_is_self_contained())
        return;
    if (json_get(request, "period_s"))
        repeat_request(scene, slot->name, "request with an invalid `period_s`", with_number(request, "period_s", 0));
    AUTO_JSON json_object *bad = json_copy(request);
    if (slot->instance && !json_set_string(json_get(json_get(bad, "spec"), "network"), "cidr", "no network"))
        repeat_request(scene, slot->name, "request with an invalid network", STEAL(bad));
    if (slot->instance || slot->pure)
        return;
    if (json_add_new_object(json_get(bad, "nodes")) && watch_is_self_contained())
        repeat_request(scene, slot->name, "request with an invalid node", STEAL(bad));
    repeat_request(scene, slot->name, "call in which the nodes are stopped", scene_nodes_request(scene, "stopped"));
    for (int i = 0; i < 2 && probe_counts().requests; i++) {
        probe.http = i ? PROBE_HTTP_ERROR : PROBE_HTTP_OK;
        repeat_request(scene, slot->name, "call in which nodes respond", json_ref(request));
    }
    probe.http = PROBE_HTTP_REAL;
}

static void reopen(const struct exercise *exercise)
{
    if (exercise->scene->rehearsal.is_open)
        rehearsal_reopen(&exercise->scene->rehearsal);
}

static void operate_with(const struct exercise *exercise, struct batch_request request)
{
    struct operation_answer answer = { 0 };
    if (rehearsal_can(&exercise->scene->rehearsal, exercise->node, request.slot))
        rehearsal_batch(&exercise->scene->rehearsal, &request, &exercise->node, 1, &answer);
    operation_answer_clear(&answer);
}

static void operate(const struct exercise *exercise)
{
    bool known = !text_equals(exercise->slot, "create");
    operate_with(exercise, (struct batch_request){ .slot = exercise->slot, .known = known, .power_on = true });
}

static void replace(const struct exercise *exercise)
{
    struct rehearsal *rehearsal = &exercise->scene->rehearsal;
    if (!model_change(rehearsal, exercise->node, "destroy", MEMORIES_STATE_ABSENT))
        return;
    rehearsal_next_generation(rehearsal, exercise->node);
    operate_with(exercise, (struct batch_request){ .slot = "create", .record = true, .power_on = true });
}

static void repeat_batches(struct scene *scene, struct object *node)
{
    static const char *const slots[] = { "read", "create", "update", "power" };
    for (size_t i = 0; i < (watch_is_self_contained() ? ARRAY_COUNT(slots) : 1); i++)
        repeat((struct exercise){ .run = operate, .scene = scene, .slot = slots[i], .what = "call", .node = node });
    if (watch_is_self_contained()) {
        repeat((struct exercise){ .run = replace, .scene = scene, .what = "replacement of a node", .node = node });
        json_each_member(node->lowered, input, value) {
            json_object_object_del(node->lowered, input);
        }
        repeat((struct exercise){
            .run = replace, .scene = scene, .what = "call of `create` with invalid inputs", .node = node });
    }
    repeat((struct exercise){ .run = reopen, .scene = scene, .slot = "close", .what = "instance" });
}

void case_leaks(struct check *check)
{
    AUTO_SCENE struct scene scene;
    bool is_provider = check->plugin->kind == MEMORIES_PLUGIN_PROVIDER;
    probe.sends_nonsense = true;
    bool good = scene_begin(&scene, check, "leaks") && (!is_provider || rehearsal_create(&scene.rehearsal));
    for (size_t i = 0; good && i < check_document_slot_count; i++)
        if (check_has_slot(check, &check_document_slots[i]))
            repeat_slot(&scene, &check_document_slots[i]);
    if (good && model_node(&scene.rehearsal, 0))
        repeat_batches(&scene, model_node(&scene.rehearsal, 0));
}
