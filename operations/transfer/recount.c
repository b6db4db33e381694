/* recount.c - finds the running server, and counts the transferred notes on it, see transfer.h */
#include "operations/transfer/transfer.h"

#include "common/base/buffer.h"
#include "common/product/transfer.h"
#include "core/base/json.h"
#include "core/http/http.h"
#include "operations/backup/backup_tokens.h"
#include "operations/pki/tokens.h"
#include "operations/session/addresses.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/session/wait.h"

/* A swarm's replica may be a moment behind. */
#define CATCH_UP_MS 30000
#define AGAIN_MS 500

struct count {
    struct census census;
    int64_t revision; /* the server's, at the last page */
};

/* Borrowed; NULL: this machine has none. */
static const char *find_token_of_all_spaces(struct session *session)
{
    AUTO_JSON json_object *granted = backup_tokens_granted(record_config(session->record));
    json_each(granted, token) {
        AUTO_FREE char *reference = text_format(SECRET_TOKEN "%s", json_get_string_or(token, "name", ""));
        bool may_fit = reference && json_get(token, "name") && json_says(token, "space", "*");
        const char *value = may_fit ? secrets_get(session->secrets, reference, NULL, NULL) : NULL;
        if (value)
            return value;
    }
    return NULL;
}

static json_object *fetch_page(struct session *session, const char *url, const char *token, memories_error **error)
{
    const struct http_identity identity = { secrets_get(session->secrets, "secret:ca/certificate", NULL, NULL),
                                            secrets_get(session->secrets, "secret:client/certificate", NULL, NULL),
                                            secrets_get(session->secrets, "secret:client/key", NULL, NULL) };
    char *authorization = text_format("Authorization: Bearer %s", token);
    const struct memories_http_request request = { .size = sizeof request,
                                                   .method = "GET",
                                                   .url = url,
                                                   .headers = (const char *const[]){ authorization, NULL },
                                                   .identity = "deployment" };
    const struct memories_http_request *const requests[] = { &request };
    __attribute__((cleanup(http_responses_free))) struct http_responses responses = { 0 };
    int failed = authorization ? http_send(session->environment.http, session->environment.router, requests, 1,
                                           &identity, session->environment.cancel, &responses, error)
                               : error_no_memory(error);
    text_wipe(&authorization);
    if (failed)
        return NULL;

    const struct memories_http_response *response = responses.items;
    if (response->status == 200)
        return json_parse(response->body, "the server's list of note spaces", error);
    if (response->status)
        error_set(error, response->status == 503 ? MEMORIES_TRANSIENT : MEMORIES_FAILED,
                  "the server responded with status %d", (int)response->status);
    else
        error_set(error, MEMORIES_FAILED, "%s", response->error);
    return NULL;
}

static int count_notes(struct session *session, const char *server, const char *token, struct count *count,
                       memories_error **error)
{
    AUTO_JSON json_object *page = NULL;
    *count = (struct count){ 0 };
    do {
        json_object *spaces = json_get_array(page, "spaces");
        const char *last = page ? json_get_string(json_at(spaces, json_count(spaces) - 1), "name") : NULL;
        AUTO_BUFFER struct buffer url = { 0 };
        buffer_printf(&url, "%s/v1/spaces?limit=1000%s", server, last ? "&after=" : "");
        if (last)
            buffer_add_encoded(&url, last, strlen(last), "");

        json_replace(&page, url.failed ? error_null(error) : fetch_page(session, url.data, token, error));
        if (!page)
            return MEMORIES_FAILED;

        json_each(json_get_array(page, "spaces"), space)
            census_add(&count->census, json_get_string_or(space, "name", ""), json_get_int(space, "count", 0));
        count->revision = json_get_int(page, "revision", 0);
    } while (json_find(json_get_array(page, "links"), "rel", "next"));
    return 0;
}

static int pass_uncounted(struct session *session, const char *why)
{
    session_printf(session, MEMORIES_EVENT_WARNING, "restore",
                   "the notes were counted in the converted backup, but the count could not be verified on the "
                   "server: %s",
                   why);
    return 0;
}

static int refuse_count(const struct session *session, json_object *wanted, const struct census *found,
                        memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "the number of notes in the spaces of %s differs from the backup", session->id);
    error_cause(error, "expected %" PRId64 " notes in %" PRId64 " spaces, found %" PRId64 " in %" PRId64,
                json_get_int(wanted, "notes", 0), json_get_int(wanted, "spaces", 0), found->total, found->names);
    error_deployment_hint(error, "keep the backup, and see: memories logs %s", session->id);
    return MEMORIES_FAILED;
}

static int compare(struct session *session, const char *server, const char *token, json_object *wanted,
                   memories_error **error)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, CATCH_UP_MS);
    for (;;) {
        AUTO_ERROR memories_error *problem = NULL;
        struct count count;
        char digest[CENSUS_DIGEST_BYTES];
        int failed = count_notes(session, server, token, &count, &problem);
        if (failed && !session_can_go_on(session, problem))
            return error_move(error, STEAL(problem));
        if (failed && (memories_error_code(problem) != MEMORIES_TRANSIENT || wait_is_over(&wait)))
            return pass_uncounted(session, memories_error_message(problem));

        if (!failed && json_says(wanted, "digest", census_digest(&count.census, digest))) {
            session_printf(session, MEMORIES_EVENT_PHASE, "restore",
                           "the server has the backup's %" PRId64
                           " notes, and the same number in each space (collection of notes) as in the backup",
                           count.census.total);
            return 0;
        }
        if (!failed && count.revision > json_get_int(wanted, "revision", 0))
            return pass_uncounted(session, "clients have written notes since the restore");
        if (!failed && wait_is_over(&wait))
            return refuse_count(session, wanted, &count.census, error);

        failed = wait_pause(&wait, AGAIN_MS, error);
        if (failed)
            return failed;
    }
}

int transfer_recount(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *wanted = json_ref(json_get(pending_get(session->record, PENDING_RESTORING), "transfer"));
    if (!json_get(wanted, "notes") || !pending_is_restoring(session->record, "check"))
        return 0;

    AUTO_JSON json_object *environment = environment_describe(session, NULL, error);
    if (!environment)
        return MEMORIES_FAILED;

    const char *server = json_get_string(json_get(environment, "variables"), "MEMORIES_SERVER_URL");
    const char *token = find_token_of_all_spaces(session);
    if (!server || !token)
        return pass_uncounted(session, server ? "this computer has no token with access to all spaces"
                                              : "the server has no address");
    return compare(session, server, token, wanted, error);
}

int transfer_name_server(struct session *session, json_object *record)
{
    if (!json_get(record_spec(record), "memories_server"))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    AUTO_JSON json_object *status = resources ? session_topology_glance(session, resources, 0) : NULL;
    const char *url = json_get_string(json_get(status, "environment"), "MEMORIES_SERVER_URL");
    return url ? json_add_string(json_set_new_array(record_result(record), "endpoints"), url) : 0;
}
