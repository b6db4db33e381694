/* post.c - one message on its way to /mcp, see bridge.h */
#include "server/bridge/bridge.h"

#include <memories/version.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/product/bundle.h"
#include "server/mcp/protocol.h"

#define ANSWER_BYTES_MAX ((size_t)64 << 20)
#define CONNECT_TIMEOUT_S 10L
#define TIMEOUT_S 300L
#define STAND_IN_TIMEOUT_S 8L /* for all but calls of tools; the SDKs give a server up after 60 s */
#define START_ADVICE "If \"memories status\" shows the server as stopped, ask the user to run \"memories start\""

static size_t collect(char *bytes, size_t size, size_t count, void *context)
{
    struct buffer *answer = context;
    buffer_add_bytes(answer, bytes, size * count);
    return answer->failed || answer->length > ANSWER_BYTES_MAX ? 0 : size * count;
}

/* A value that is missing or unfit is left out: the server says so if it needs one. */
static bool add_header(struct post *post, const char *beginning, const char *value)
{
    if (!suits_header(value))
        return true;
    AUTO_FREE char *line = text_format("%s %s", beginning, value);
    struct curl_slist *longer = line ? curl_slist_append(post->headers, line) : NULL;
    if (longer)
        post->headers = longer;
    return longer;
}

/* From the revision 2026-07-28 on, each request names its revision, and the headers repeat parts of it. */
static bool add_headers(struct post *post, const char *token, const char *revision)
{
    struct json_span params = json_value_member(post->message, "params");
    const char *own = json_value_member_text(json_value_member(params, "_meta"), META "protocolVersion", &post->arena);
    return add_header(post, "Authorization: Bearer", token) && add_header(post, "Content-Type:", "application/json") &&
           add_header(post, "Accept:", "application/json,text/event-stream") &&
           add_header(post, "MCP-Protocol-Version:", own ? own : revision) &&
           (!own || (add_header(post, "Mcp-Method:", json_value_member_text(post->message, "method", &post->arena)) &&
                     add_header(post, "Mcp-Name:", json_value_member_text(params, "name", &post->arena))));
}

static bool aim(CURL *transfer, const struct target *target)
{
#if CURL_AT_LEAST_VERSION(7, 87, 0)
    curl_easy_setopt(transfer, CURLOPT_CA_CACHE_TIMEOUT, 0L); /* a rotation rewrites the file */
#endif
    AUTO_FREE char *system_file = bundle_ca_file(BUNDLE_CURL_CA_FILE);
    const char *ca_file = target->authority ? target->authority : system_file;
    if (target->authority)
        curl_easy_setopt(transfer, CURLOPT_CAPATH, NULL);

    return !curl_easy_setopt(transfer, CURLOPT_URL, target->url) &&
           !(ca_file && curl_easy_setopt(transfer, CURLOPT_CAINFO, ca_file)) &&
           !(system_file && curl_easy_setopt(transfer, CURLOPT_PROXY_CAINFO, system_file)) &&
           !(target->is_loopback && curl_easy_setopt(transfer, CURLOPT_PROXY, ""));
}

static void end_attempt(struct post *post)
{
    if (post->transfer)
        curl_multi_remove_handle(post->transfers, post->transfer);
    curl_easy_cleanup(STEAL(post->transfer));
    curl_slist_free_all(STEAL(post->headers));
    buffer_clear(&post->answer);
}

int post_send(struct post *post, CURLM *transfers, const struct target *target, const char *revision,
              struct problem *problem)
{
    end_attempt(post);
    post->attempts++;
    post->begun_ms = clock_monotonic_ms();
    post->transfers = transfers;
    CURL *transfer = post->transfer = curl_easy_init();
    if (!transfer || !aim(transfer, target) || !add_headers(post, target->token, revision))
        return problem_no_memory(problem);
    curl_easy_setopt(transfer, CURLOPT_HTTPHEADER, post->headers);
    curl_easy_setopt(transfer, CURLOPT_USERAGENT, "memories-mcp/" MEMORIES_VERSION);
    curl_easy_setopt(transfer, CURLOPT_POSTFIELDS, post->message.bytes);
    curl_easy_setopt(transfer, CURLOPT_POSTFIELDSIZE, (long)post->message.length);
    curl_easy_setopt(transfer, CURLOPT_WRITEFUNCTION, collect);
    curl_easy_setopt(transfer, CURLOPT_WRITEDATA, &post->answer);
    curl_easy_setopt(transfer, CURLOPT_ERRORBUFFER, post->error);
    curl_easy_setopt(transfer, CURLOPT_CONNECTTIMEOUT, CONNECT_TIMEOUT_S);
    /* On a kept connection to a server that has stopped or moved, a message that never arrived would be in doubt. */
    curl_easy_setopt(transfer, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(transfer, CURLOPT_TCP_KEEPALIVE, 1L);
    const char *method = json_value_member_text(post->message, "method", &post->arena);
    curl_easy_setopt(transfer, CURLOPT_TIMEOUT,
                     !method || text_equals(method, "tools/call") ? TIMEOUT_S : STAND_IN_TIMEOUT_S);
    return curl_multi_add_handle(transfers, transfer) ? problem_no_memory(problem) : 0;
}

static long number_of(const struct post *post, CURLINFO which)
{
    long number = 0;
    curl_easy_getinfo(post->transfer, which, &number);
    return number;
}

bool post_is_misdirected(const struct post *post, CURLcode result)
{
    return result ? !number_of(post, CURLINFO_REQUEST_SIZE) : number_of(post, CURLINFO_RESPONSE_CODE) == 401;
}

int post_check(struct post *post, CURLcode result, struct problem *problem)
{
    const char *cause = *post->error ? post->error : curl_easy_strerror(result);
    if (result == CURLE_PEER_FAILED_VERIFICATION || result == CURLE_SSL_CACERT_BADFILE)
        return problem_set(problem, 502, "no_answer",
                           "the Memories Server did not respond (%s); MEMORIES_CA_CERTIFICATE must name the "
                           "deployment's certificate authority",
                           cause);
    if (result)
        return problem_set(problem, SERVER_IS_OFF, "no_answer",
                           "the Memories Server did not respond (%s); %s. " START_ADVICE, cause,
                           post_is_misdirected(post, result) ? "nothing has changed"
                                                             : "the request may already have changed the notes");
    struct json_span answer = { post->answer.data, post->answer.length };
    long status = number_of(post, CURLINFO_RESPONSE_CODE);
    if (status == 202 && !answer.length)
        return 0;
    /* A request that the server could not parse gets an error without its id, for which a client would wait in vain. */
    if (message_is_response(answer) &&
        (json_value_member(answer, "id").length || !json_value_member(post->message, "id").length))
        return 0;
    const char *reason = json_value_member_text(json_value_member(answer, "error"), "message", &post->arena);
    if (status >= 500) /* as of a gateway whose server has yet to start */
        return problem_set(problem, SERVER_IS_OFF, "refused",
                           "the Memories Server responded with status %ld: %s. " START_ADVICE, status,
                           reason ? reason : "the server is not ready");
    return problem_set(
        problem, 502, "refused", "the Memories Server responded with status %ld: %s", status,
        reason ? reason : "the response is not an MCP message; check the URL, and check that the server has started");
}

void post_clear(struct post *post)
{
    end_attempt(post);
    arena_clear(&post->arena);
    *post = (struct post){ 0 };
}
