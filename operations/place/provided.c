/* provided.c - a place that a provider serves: asks its slot `objects`, and checks the answers */
#include "operations/place/backend.h"

#include <string.h>

#include "common/base/base64.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/call_object.h"
#include "operations/place/place.h"

#define PAGE_OBJECTS 1000
#define PAGES_MAX (10 * PLACE_OBJECTS_MAX / PAGE_OBJECTS) /* pages may be short, or empty */
/* So many contents of the largest size fit into the document that a slot may return. */
#define CONTENTS_THAT_FIT 5

static const char *const verb_names[] = {
    [PLACE_CREATE] = "create", [PLACE_GET] = "get",       [PLACE_LIST] = "list",
    [PLACE_DELETE] = "delete", [PLACE_UPLOAD] = "upload", [PLACE_DOWNLOAD] = "download",
};

struct provided {
    const struct plugin *plugin;
    struct call_environment environment;
    void *instance;
    size_t page_objects;
};

/* One try. */
struct exchange {
    const struct provided *provided;
    struct place_limits limits;
};

/* ---- Requests ---- */

static size_t page_limit(const struct exchange *exchange, const struct place_request *listing)
{
    size_t left = listing->limit - listing->object_count, most = exchange->provided->page_objects;
    return listing->limit && left < most ? left : most;
}

static int set_content(json_object *operation, const struct place_request *request)
{
    AUTO_BUFFER struct buffer text = { 0 };
    base64_encode(&text, request->content, request->content_bytes, 0);
    return buffer_text(&text) ? json_set_string(operation, "content", buffer_text(&text)) : MEMORIES_NO_MEMORY;
}

/* The process of an isolated plugin has a working directory of its own. */
static int set_file(json_object *operation, const char *file)
{
    AUTO_FREE char *here = *file == '/' ? NULL : getcwd(NULL, 0);
    AUTO_FREE char *path = here ? text_format("%s/%s", here, file) : strdup(file);
    return path ? json_set_string(operation, "file", path) : MEMORIES_NO_MEMORY;
}

static int add_operation(const struct exchange *exchange, json_object *operations, const struct place_request *request,
                         const char *cursor)
{
    json_object *operation = json_add_new_object(operations);
    int failed = json_fill(operation, JSON_TEXT("operation", verb_names[request->verb]),
                           JSON_TEXT(request->verb == PLACE_LIST ? "prefix" : "name", request->name));
    if (request->verb == PLACE_CREATE)
        failed |= set_content(operation, request);
    if (request->verb == PLACE_LIST)
        failed |= json_set_int(operation, "limit", (int64_t)page_limit(exchange, request));
    failed |= json_fill(operation, JSON_OPTIONAL_TEXT("name", request->only), JSON_OPTIONAL_TEXT("cursor", cursor));
    if (request->verb == PLACE_UPLOAD || request->verb == PLACE_DOWNLOAD)
        failed |= set_file(operation, request->file);
    return failed;
}

static int defect(const struct exchange *exchange, const struct place_request *request, const char *fault,
                  memories_error **error)
{
    const struct memories_call call = { .plugin = exchange->provided->plugin, .slot = "objects" };
    return error_move(
        error, call_defect_error(&call, "answered %s \"%s\" %s", verb_names[request->verb], request->name, fault));
}

/* *results: a new reference to an array with one for each request. */
static int ask(const struct exchange *exchange, struct place_request *const *requests, size_t count, const char *cursor,
               json_object **results, memories_error **error)
{
    AUTO_JSON json_object *document = json_object_new_object();
    int failed = json_fill(document, JSON_INT("version", 1), JSON_INT("timeout_ms", exchange->limits.timeout_ms));
    json_object *operations = json_set_new_array(document, "operations");
    for (size_t i = 0; i < count; i++)
        failed |= add_operation(exchange, operations, requests[i], cursor);
    if (failed)
        return error_no_memory(error);

    const struct provided *provided = exchange->provided;
    struct call_environment environment = provided->environment;
    environment.cancel = exchange->limits.cancel;
    AUTO_JSON json_object *answer = NULL;
    failed =
        call_instance_document(provided->plugin, &environment, "objects", provided->instance, document, &answer, error);
    if (failed)
        return failed;
    if (json_count(json_get(answer, "results")) != count)
        return defect(exchange, requests[0],
                      "without exactly one entry in the field \"results\" for each operation of the request", error);
    *results = json_ref(json_get(answer, "results"));
    return 0;
}

/* ---- Answers ---- */

static int read_outcome(const struct exchange *exchange, const struct place_request *request, json_object *result,
                        enum place_outcome *outcome, memories_error **error)
{
    const char *word = json_get_string(result, "outcome"), *cause = json_get_string(result, "cause");
    if (text_equals(word, "unknown"))
        return error_set(error, MEMORIES_TRANSIENT, "%.1000s", cause ? cause : "no response");
    if (text_equals(word, "done"))
        *outcome = PLACE_DONE;
    else if (text_equals(word, "exists") && request->verb == PLACE_CREATE)
        *outcome = PLACE_EXISTS;
    else if (text_equals(word, "absent") && (request->verb == PLACE_GET || request->verb == PLACE_DOWNLOAD))
        *outcome = PLACE_ABSENT;
    else
        return defect(exchange, request,
                      "without a value in the field \"outcome\" that is valid for the requested operation", error);
    return 0;
}

static int take_content(const struct exchange *exchange, struct place_request *request, json_object *result,
                        memories_error **error)
{
    const char *text = json_get_string(result, "content");
    size_t length = text ? strlen(text) : 0;
    if (length > BASE64_LENGTH(PLACE_CONTENT_MAX))
        return error_set(error, MEMORIES_FAILED, "%s is larger than %zu bytes", request->name, PLACE_CONTENT_MAX);
    if (!(request->found = malloc(BASE64_COUNT_MAX(length) + 1)))
        return error_no_memory(error);
    if (!text || !base64_decode(request->found, &request->found_bytes, text, length, 0))
        return defect(exchange, request, "without \"content\" in base64", error);
    request->found[request->found_bytes] = '\0';
    return 0;
}

/* Leaves out what others have put there under names that can't be ours, such as the marks of folders. */
static int take_page(const struct exchange *exchange, struct place_request *listing, json_object *page,
                     memories_error **error)
{
    json_object *objects = json_get_array(page, "objects");
    int64_t now_ms = json_get_int(page, "now_ms", 0);
    if (!objects || now_ms <= 0)
        return defect(exchange, listing, "without \"objects\" and \"now_ms\"", error);
    if (json_count(objects) > page_limit(exchange, listing))
        return defect(exchange, listing, "with more objects than the request's field \"limit\" allows", error);
    if (!listing->now_ms) /* a later time would make the first page's objects look older than they were */
        listing->now_ms = now_ms;
    int failed = 0;
    json_each_while(objects, object, !failed) {
        const char *name = json_get_string(object, "name");
        int64_t bytes = json_get_int(object, "bytes", -1), modified_ms = json_get_int(object, "modified_ms", -1);
        if (!text_begins_with(name, listing->name))
            return defect(exchange, listing, "with an object whose \"name\" does not begin with the requested prefix",
                          error);
        if (bytes < 0 || modified_ms < 0)
            return defect(exchange, listing, "with an object that lacks \"bytes\" or \"modified_ms\"", error);
        if (listing->only ? !strcmp(name, listing->only) : place_is_name(name))
            failed = place_add_object(listing, name, bytes, modified_ms, error);
    }
    return failed;
}

static int take_pages(const struct exchange *exchange, struct place_request *listing, json_object *first,
                      memories_error **error)
{
    AUTO_JSON json_object *page = json_ref(first);
    for (int pages = 1;; pages++) {
        const char *cursor = json_get_string(page, "cursor");
        int failed = take_page(exchange, listing, page, error);
        if (failed || !cursor || !page_limit(exchange, listing) || (listing->only && listing->object_count))
            return failed;
        AUTO_JSON json_object *results = NULL;
        enum place_outcome outcome;
        if ((failed = ask(exchange, &listing, 1, cursor, &results, error)) ||
            (failed = read_outcome(exchange, listing, json_at(results, 0), &outcome, error)))
            return failed;
        if (pages == PAGES_MAX || json_says(json_at(results, 0), "cursor", cursor))
            return defect(exchange, listing, "with result pages that never end (each page refers to a further page)",
                          error);
        json_replace(&page, json_ref(json_at(results, 0)));
    }
}

static int take_result(const struct exchange *exchange, struct place_request *request, json_object *result,
                       memories_error **error)
{
    enum place_outcome outcome = PLACE_UNKNOWN;
    int failed = read_outcome(exchange, request, result, &outcome, error);
    if (outcome == PLACE_DONE && request->verb == PLACE_GET)
        failed = take_content(exchange, request, result, error);
    if (outcome == PLACE_DONE && request->verb == PLACE_LIST) {
        failed = take_pages(exchange, request, result, error);
        place_sort_objects(request); /* services that have real folders sort "/" before "-" */
    }
    if (!failed)
        request->outcome = outcome;
    return failed;
}

static int take_results(const struct exchange *exchange, struct place_request *const *requests, json_object *results,
                        memories_error **error)
{
    AUTO_ERROR memories_error *unknown = NULL;
    for (size_t i = 0; i < json_count(results); i++) {
        memories_error *problem = NULL;
        int failed = take_result(exchange, requests[i], json_at(results, i), &problem);
        if (failed == MEMORIES_TRANSIENT)
            error_move(&unknown, problem);
        else if (failed)
            return error_move(error, problem);
    }
    return unknown ? error_move(error, STEAL(unknown)) : 0;
}

/* ---- The place ---- */

static int try_requests(struct place *place, struct place_request *const *requests, size_t count,
                        struct place_limits limits, memories_error **error)
{
    const struct exchange exchange = { place->backend, limits };
    AUTO_JSON json_object *results = NULL;
    AUTO_ERROR memories_error *problem = NULL;
    int failed = ask(&exchange, requests, count, NULL, &results, &problem);
    if (!failed)
        return take_results(&exchange, requests, results, error);
    if (failed != MEMORIES_INTERNAL || count <= CONTENTS_THAT_FIT)
        return error_move(error, STEAL(problem));
    /* The answer may have been too large, which nobody knows beforehand. Any other defect shows again. */
    size_t half = count / 2;
    failed = try_requests(place, requests, half, limits, error);
    return failed ? failed : try_requests(place, requests + half, count - half, limits, error);
}

static void close_provided(void *backend)
{
    struct provided *provided = backend;
    call_close(provided->plugin, provided->instance);
    free(provided);
}

struct place *place_open_provided(const struct place_provider *provider, const char *address, memories_error **error)
{
    static const struct place_ops ops = { try_requests, close_provided };
    AUTO_FREE struct provided *provided = malloc(sizeof *provided);
    AUTO_JSON json_object *request = json_object_new_object();
    if (!provided || json_set_int(request, "version", 1) || json_set_string(request, "deployment", NULL) ||
        json_set_string(request, "state_dir", provider->state_dir) || !json_set_new_object(request, "config") ||
        json_set_string(request, "place", address))
        return error_null(error);
    *provided = (struct provided){ .plugin = provider->plugin,
                                   .environment = provider->environment,
                                   .page_objects = provider->page_objects ? provider->page_objects : PAGE_OBJECTS };
    if (call_open(provided->plugin, &provided->environment, request, &provided->instance, error))
        return NULL;
    return place_new(address, &ops, STEAL(provided), error);
}
