/* recorder.c - records a provider's calls to its cloud, see recorder.h */
#include "operations/tools/trial/recorder.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/product/installation.h"
#include "core/base/json.h"
#include "core/http/http.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "operations/context/context.h"

/* About what json-c takes for an object or array, and for any other value. */
#define CONTAINER_BYTES 800
#define VALUE_BYTES 100
/* A document that takes less is repeated: that is easier to read than a reference. */
#define SHARED_BYTES_MIN 8000
/* How far back an equal document is looked for. */
#define SHARED_ENTRIES_MAX 500

struct recorder {
    struct http_observer observer; /* first, so that it leads to the recorder */
    pthread_mutex_t lock;
    struct anonymous *anonymous;
    int64_t began_ms;
    json_object *calls, *slots;
    json_object *indexes; /* in `slots`, by the address of a running call, or of the instance that a call has opened */
    size_t bytes, limit_bytes;
    int64_t omitted;
};

/* ---- Bounded memory ---- */

static size_t bytes_of(json_object *value)
{
    bool is_object = json_object_is_type(value, json_type_object);
    if (!is_object && !json_object_is_type(value, json_type_array))
        return VALUE_BYTES + (size_t)json_object_get_string_len(value);
    size_t bytes = CONTAINER_BYTES;
    json_each(value, element)
        bytes += bytes_of(element);
    json_each_member(is_object ? value : NULL, name, member)
        bytes += strlen(name) + bytes_of(member);
    return bytes;
}

/* Polls repeat themselves: replaces a member by the index of an earlier entry that has the same. */
static int share(json_object *entries, json_object *entry, const char *name, const char *reference)
{
    json_object *value = json_get(entry, name);
    size_t count = bytes_of(value) < SHARED_BYTES_MIN ? 0 : json_count(entries);
    for (size_t back = 1; back <= count && back <= SHARED_ENTRIES_MAX; back++) {
        int64_t index = json_get_int(json_at(entries, count - back), reference, (int64_t)(count - back));
        if (json_object_equal(value, json_get(json_at(entries, (size_t)index), name))) {
            json_object_object_del(entry, name);
            return json_set_int(entry, reference, index);
        }
    }
    return 0;
}

/* The last quarter is kept for what tells most: refusals, and which calls there were. */
static bool is_tight(const struct recorder *recorder, json_object *entry)
{
    return recorder->bytes + bytes_of(entry) > recorder->limit_bytes / 4 * 3;
}

static int keep(struct recorder *recorder, json_object *entries, json_object *entry)
{
    size_t bytes = recorder->bytes + bytes_of(entry);
    if (bytes > recorder->limit_bytes)
        return MEMORIES_NO_MEMORY;
    recorder->bytes = bytes;
    return json_add(entries, json_ref(entry));
}

/* ---- Calls of slots ---- */

#define KEY_OF(address) SHORT_TEXT(24, "%" PRIxPTR, (uintptr_t)(address))

static int64_t index_of(const struct recorder *recorder, const void *address)
{
    return json_get_int(recorder->indexes, KEY_OF(address), -1);
}

static int set_parsed(json_object *object, const char *name, const char *text)
{
    return text && json_set_new(object, name, json_parse(text, name, NULL));
}

/* The slot's document, or its operations. New reference. */
static json_object *request_of(const struct memories_call *call)
{
    if (!call->operations)
        return call->invocation->request ? json_parse(call->invocation->request, "a request", NULL) : NULL;
    AUTO_JSON json_object *operations = json_object_new_array();
    for (size_t i = 0; i < call->count; i++) {
        const struct memories_operation *operation = call->operations[i];
        json_object *entry = json_add_new_object(operations);
        if (json_fill(entry, JSON_TEXT("key", operation->key), JSON_TEXT("type", operation->type),
                      JSON_TEXT("idempotency_key", operation->token), JSON_INT("generation", operation->generation),
                      JSON_INT("attempt", operation->attempt), JSON_INT("power_on", operation->power_on)) ||
            set_parsed(entry, "inputs", operation->inputs) || set_parsed(entry, "outputs", operation->outputs))
            return NULL;
    }
    return STEAL(operations);
}

/* The index of the call in `slots`, to which it is added at the first time; -1: there is no room. */
static int64_t note_slot(struct recorder *recorder, const struct memories_call *call, int64_t began_ms)
{
    if (index_of(recorder, call) >= 0)
        return index_of(recorder, call);
    int64_t index = (int64_t)json_count(recorder->slots);
    AUTO_JSON json_object *entry = json_object_new_object(), *request = request_of(call);
    int failed =
        json_set_int(entry, "at_ms", began_ms - recorder->began_ms) || json_set_string(entry, "slot", call->slot) ||
        json_set_int(entry, "opened_by",
                     call->invocation->opened ? index : index_of(recorder, call->invocation->instance)) ||
        (request && json_set_new(entry, "request", anonymous_document(recorder->anonymous, request, ANONYMOUS_SENT))) ||
        share(recorder->slots, entry, "request", "same_request_as") || is_tight(recorder, entry) ||
        keep(recorder, recorder->slots, entry) || json_set_int(recorder->indexes, KEY_OF(call), index);
    return failed ? -1 : index;
}

/* Without memory the entry stays without a code, and is not compared in a replay. */
static void note_outcome(struct recorder *recorder, json_object *entry, const struct memories_call *call, int32_t code)
{
    json_object *answers = json_set_new_array(entry, "answers");
    int failed = !answers;
    array_each_while(call->answers, call->count, answer, !failed) {
        int32_t outcome = answer->error ? memories_error_code(answer->error) : (int32_t)answer->state;
        failed = json_add(answers, json_object_new_int(answer->answered ? outcome : code));
    }
    recorder->bytes += bytes_of(answers);
    if (!failed)
        json_set_int(entry, "code", code);
}

static void on_return(struct http_observer *observer, const struct memories_call *call, int32_t code)
{
    struct recorder *recorder = (struct recorder *)observer;
    void **opened = code ? NULL : call->invocation->opened;
    LOCK_SCOPE(&recorder->lock);
    int64_t index = opened ? note_slot(recorder, call, clock_monotonic_ms()) : index_of(recorder, call);
    json_object_object_del(recorder->indexes, KEY_OF(call));
    if (index >= 0)
        note_outcome(recorder, json_at(recorder->slots, (size_t)index), call, code);
    if (opened)
        json_set_int(recorder->indexes, KEY_OF(*opened), index);
}

/* ---- Calls to the cloud ---- */

static int keep_call(struct recorder *recorder, json_object *entry)
{
    if (share(recorder->calls, entry, "reply", "same_reply_as"))
        return MEMORIES_NO_MEMORY;
    if (json_get(entry, "reply") && json_get_int(entry, "status", 0) < 400 && is_tight(recorder, entry)) {
        json_object_object_del(entry, "reply");
        if (json_set_string(entry, "omitted", "size"))
            return MEMORIES_NO_MEMORY;
    }
    return keep(recorder, recorder->calls, entry);
}

static void on_exchange(struct http_observer *observer, const struct memories_call *call,
                        const struct memories_http_request *request, const struct memories_http_response *response,
                        int64_t began_ms)
{
    struct recorder *recorder = (struct recorder *)observer;
    int64_t took_ms = clock_monotonic_ms() - began_ms;
    if (request->identity || request->unix_socket) /* to a node */
        return;
    LOCK_SCOPE(&recorder->lock);
    AUTO_JSON json_object *entry = json_build(JSON_INT("at_ms", began_ms - recorder->began_ms), JSON_INT("ms", took_ms),
                                              JSON_INT("slot", note_slot(recorder, call, began_ms)));
    if (!entry || exchange_describe(entry, recorder->anonymous, request, response) || keep_call(recorder, entry))
        recorder->omitted++;
}

/* ---- The recorder ---- */

struct recorder *recorder_new(json_object *given, size_t limit_bytes)
{
    struct recorder *recorder = malloc(sizeof *recorder);
    if (!recorder)
        return NULL;
    *recorder = (struct recorder){ .observer = { on_exchange, on_return },
                                   .anonymous = anonymous_new(),
                                   .began_ms = clock_monotonic_ms(),
                                   .calls = json_object_new_array(),
                                   .slots = json_object_new_array(),
                                   .indexes = json_object_new_object(),
                                   .limit_bytes = limit_bytes };
    pthread_mutex_init(&recorder->lock, NULL);
    bool is_whole = recorder->anonymous && recorder->calls && recorder->slots && recorder->indexes;
    /* Requests will have these names, which must not pass for memories' own. */
    AUTO_JSON json_object *seen = is_whole ? anonymous_document(recorder->anonymous, given, ANONYMOUS_RECEIVED) : NULL;
    if (is_whole && (seen || !given) && !anonymous_replace_as_stems(recorder->anonymous))
        return recorder;
    recorder_free(recorder);
    return NULL;
}

void recorder_free(struct recorder *recorder)
{
    if (!recorder)
        return;
    anonymous_free(recorder->anonymous);
    json_object_put(recorder->calls);
    json_object_put(recorder->slots);
    json_object_put(recorder->indexes);
    pthread_mutex_destroy(&recorder->lock);
    free(recorder);
}

int recorder_attach(struct recorder *recorder, memories_context *context)
{
    /* Paths on this machine contain the user's name. */
    AUTO_JSON json_object *paths = json_object_new_object();
    const char *home = text_of_variable("HOME");
    if (!context_http(context, NULL) || json_set_string(paths, context->state_dir, "[state directory]") ||
        json_set_string(paths, installed_examples().path, "[examples]") ||
        (home && home[1] && json_set_string(paths, home, "~")) || anonymous_add_fixed(recorder->anonymous, paths))
        return MEMORIES_NO_MEMORY;
    http_set_observer(context->http, &recorder->observer);
    return 0;
}

void recorder_detach(memories_context *context)
{
    if (context->http)
        http_set_observer(context->http, NULL);
}

int recorder_hide_account(struct recorder *recorder, const char *name)
{
    AUTO_FREE char *substitute = anonymous_text(recorder->anonymous, name, ANONYMOUS_ACCOUNT);
    return substitute ? 0 : MEMORIES_NO_MEMORY;
}

json_object *recorder_report(struct recorder *recorder, json_object *report)
{
    AUTO_JSON json_object *copy = anonymous_document(recorder->anonymous, report, ANONYMOUS_PROSE);
    int failed = json_fill(copy, JSON_INT("calls_omitted", recorder->omitted), JSON_REF("calls", recorder->calls),
                           JSON_REF("slots", recorder->slots));
    return failed ? NULL : STEAL(copy);
}
