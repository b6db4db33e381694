/* place.c - what all places have in common: batches, repetition, and lost answers; see place.h */
#include "operations/place/place.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "core/base/backoff.h"
#include "core/base/error.h"
#include "operations/place/backend.h"

#define DEFAULT_TIMEOUT_MS 30000
#define PAUSE_MAX_MS 2000
/* The first try of small requests ends early, so that a connection which has died in silence leaves time for others. */
#define FIRST_TRY_MS 10000
#define SMALL_BYTES (256u << 10)

struct place *place_new(const char *address, const struct place_ops *ops, void *backend, memories_error **error)
{
    struct place *place = backend ? malloc(sizeof *place + strlen(address) + 1) : NULL;
    if (!place) {
        if (backend)
            ops->close(backend);
        return error_null(error);
    }
    *place = (struct place){ .ops = ops, .backend = backend };
    memcpy(place->address, address, strlen(address) + 1);
    return place;
}

struct place *place_open(memories_context *context, const char *address, memories_error **error)
{
    AUTO_FREE char *normal = place_normal_address(address, error);
    if (!normal)
        return NULL;
    if (*normal == '/')
        return place_open_directory(normal, error);
    struct place_provider provider = { .environment.http = context_http(context, error) };
    if (!provider.environment.http || !(provider.plugin = scheme_provider(context, normal, error)))
        return NULL;
    provider.state_dir = context->state_dir;
    return place_open_provided(&provider, normal, error);
}

void place_close(struct place *place)
{
    if (place)
        place->ops->close(place->backend);
    free(place);
}

const char *place_address(const struct place *place)
{
    return place->address;
}

int place_check_cancel(const struct place *place, struct place_limits limits, memories_error **error)
{
    if (limits.cancel && atomic_load(limits.cancel))
        return error_set(error, MEMORIES_CANCELLED, "the operation on %s was stopped on request", place->address);
    return 0;
}

/* ---- Answers ---- */

static struct place_request unanswered(const struct place_request *request)
{
    return (struct place_request){ .verb = request->verb,
                                   .name = request->name,
                                   .content = request->content,
                                   .content_bytes = request->content_bytes,
                                   .file = request->file,
                                   .limit = request->limit,
                                   .only = request->only,
                                   .skips_comparison = request->skips_comparison };
}

void place_requests_clear(struct place_request *requests, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        for (size_t j = 0; j < requests[i].object_count; j++)
            free(requests[i].objects[j].name);
        free(requests[i].objects);
        free(requests[i].found);
        requests[i] = unanswered(&requests[i]);
    }
}

int place_add_object(struct place_request *listing, const char *name, int64_t bytes, int64_t modified_ms,
                     memories_error **error)
{
    size_t count = listing->object_count;
    if (count == PLACE_OBJECTS_MAX)
        return error_with_hint(error, MEMORIES_FAILED, "use a path that no program other than memories writes to",
                               "the storage location has more than %zu objects whose names begin with \"%s\"", count,
                               listing->name);
    if (!(count & (count - 1))) { /* the array is full at each power of two */
        struct place_object *grown = reallocarray(listing->objects, count ? 2 * count : 1, sizeof *grown);
        if (!grown)
            return error_no_memory(error);
        listing->objects = grown;
    }
    char *copy = strdup(name);
    if (!copy)
        return error_no_memory(error);
    listing->objects[listing->object_count++] = (struct place_object){ copy, bytes, modified_ms };
    return 0;
}

static int compare_objects(const void *one, const void *other)
{
    return strcmp(((const struct place_object *)one)->name, ((const struct place_object *)other)->name);
}

void place_sort_objects(struct place_request *listing)
{
    if (listing->object_count)
        qsort(listing->objects, listing->object_count, sizeof *listing->objects, compare_objects);
}

/* ---- Sending ---- */

struct batch {
    struct place_request *requests;
    size_t count, content_bytes;
    bool has_files;
};

static bool has_file(const struct place_request *request)
{
    return request->verb == PLACE_UPLOAD || request->verb == PLACE_DOWNLOAD;
}

static bool is_valid(const struct place_request *request)
{
    return (request->verb == PLACE_LIST ? place_is_folder(request->name) : place_is_name(request->name)) &&
           (!request->only || place_is_name(request->only)) && request->content_bytes <= PLACE_CONTENT_MAX &&
           (request->file || !has_file(request));
}

static struct batch next_batch(struct place_request *requests, size_t count)
{
    struct batch batch = { .requests = requests };
    for (; batch.count < count && batch.count < PLACE_BATCH_MAX && batch.content_bytes < PLACE_CONTENT_MAX;
         batch.count++) {
        batch.content_bytes += requests[batch.count].content_bytes;
        batch.has_files |= has_file(&requests[batch.count]);
    }
    return batch;
}

/* A refusal alone proves nothing: the object may stem from an earlier try whose answer was lost. */
static bool needs_comparison(const struct place_request *request)
{
    return request->outcome == PLACE_EXISTS && !request->found && !request->skips_comparison;
}

static bool is_open(const struct place_request *request)
{
    return request->outcome == PLACE_UNKNOWN || needs_comparison(request);
}

static void compare(struct place_request *creation, struct place_request *read)
{
    if (read->outcome == PLACE_ABSENT)
        creation->outcome = PLACE_UNKNOWN; /* deleted meanwhile: it is created again */
    if (read->outcome != PLACE_DONE)
        return;
    if (read->found_bytes == creation->content_bytes &&
        (!read->found_bytes || !memcmp(read->found, creation->content, read->found_bytes))) {
        creation->outcome = PLACE_DONE;
        return;
    }
    creation->found = STEAL(read->found);
    creation->found_bytes = read->found_bytes;
}

/* Takes each open request one step further. */
static int try_batch(struct place *place, struct batch batch, struct place_limits limits, memories_error **error)
{
    struct place_request reads[PLACE_BATCH_MAX], *sent[PLACE_BATCH_MAX] = { NULL };
    size_t count = 0;
    for (size_t i = 0; i < batch.count; i++) {
        struct place_request *request = &batch.requests[i];
        reads[i] = (struct place_request){ .verb = PLACE_GET, .name = request->name };
        if (is_open(request))
            sent[count++] = needs_comparison(request) ? &reads[i] : request;
    }
    int failed = place->ops->try(place, sent, count, limits, error);
    for (size_t i = 0; i < batch.count; i++) {
        compare(&batch.requests[i], &reads[i]);
        if (!failed && reads[i].outcome == PLACE_ABSENT)
            failed =
                error_set(error, MEMORIES_TRANSIENT,
                          "the object %s can't be created because it seems to exist, but a request to read it finds no "
                          "such object",
                          reads[i].name);
        if (batch.requests[i].outcome == PLACE_UNKNOWN)
            place_requests_clear(&batch.requests[i], 1);
    }
    place_requests_clear(reads, batch.count);
    return failed;
}

static bool has_open(struct batch batch)
{
    for (size_t i = 0; i < batch.count; i++)
        if (is_open(&batch.requests[i]))
            return true;
    return false;
}

static int give_up(const struct place *place, const memories_error *last, memories_error **error)
{
    AUTO_FREE char *reason = last ? error_reason(last) : NULL;
    const char *hint = memories_error_hint(last);
    error_set(error, MEMORIES_TRANSIENT, "can't reach %s", place->address);
    error_cause(error, "%s", reason ? reason : "the request timed out");
    error_hint(error, "%s", hint ? hint : "check the address and this machine's network, and try again");
    return MEMORIES_TRANSIENT;
}

static int fail_for_good(const struct place *place, memories_error *problem, memories_error **error)
{
    /* Callers would take it for the deployment or the backup that they have asked for. */
    if (problem->code == MEMORIES_NOT_FOUND)
        problem->code = MEMORIES_FAILED;
    if (!strstr(problem->message, place->address))
        error_where(&problem, "%s", place->address);
    return error_move(error, problem);
}

static int send_batch(struct place *place, struct batch batch, struct place_limits limits, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int64_t deadline_ms = clock_monotonic_ms() + limits.timeout_ms;
    for (uint32_t failures = 0; has_open(batch);) {
        int64_t left_ms = deadline_ms - clock_monotonic_ms();
        if (place_check_cancel(place, limits, error))
            return MEMORIES_CANCELLED;
        if (left_ms <= 0 && (problem || !batch.has_files))
            return give_up(place, problem, error);
        if (!batch.has_files)
            limits.timeout_ms = failures || batch.content_bytes > SMALL_BYTES ? left_ms : MIN(left_ms, FIRST_TRY_MS);
        AUTO_ERROR memories_error *earlier = STEAL(problem);
        int code = try_batch(place, batch, limits, &problem);
        if (!code)
            continue;
        if (code != MEMORIES_TRANSIENT && code != MEMORIES_THROTTLED && code != MEMORIES_TIMEOUT)
            return fail_for_good(place, STEAL(problem), error);
        if (earlier && clock_monotonic_ms() >= deadline_ms) /* this try was cut short, and tells less */
            return give_up(place, earlier, error);
        int64_t pause_ms = backoff_ms(++failures, code, problem->retry_after_ms, arc4random());
        left_ms = deadline_ms - clock_monotonic_ms();
        clock_wait(MIN(MIN(pause_ms, PAUSE_MAX_MS), left_ms), limits.cancel);
    }
    return 0;
}

int place_send(struct place *place, struct place_request *requests, size_t count, struct place_limits limits,
               memories_error **error)
{
    int failed = 0;
    for (size_t i = 0; i < count; i++) {
        requests[i] = unanswered(&requests[i]);
        if (!is_valid(&requests[i]))
            failed = error_set(error, MEMORIES_INVALID,
                               "%s can't store the object \"%.200s\": the object's name or size is not allowed",
                               place->address, requests[i].name);
    }
    if (!limits.timeout_ms)
        limits.timeout_ms = DEFAULT_TIMEOUT_MS;
    for (size_t sent = 0; !failed && sent < count;) {
        struct batch batch = next_batch(requests + sent, count - sent);
        failed = send_batch(place, batch, limits, error);
        sent += batch.count;
    }
    for (size_t i = 0; i < count; i++)
        if (needs_comparison(&requests[i]))
            requests[i].outcome = PLACE_UNKNOWN;
    return failed;
}
