/* policy.c - which requests the gateway refuses, and in which words; see configuration.h */
#include <inttypes.h>
#include <microhttpd.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/hex.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "common/service/gateway/configuration.h"
#include "common/service/gateway/haproxy.h"
#include "common/service/http/request.h"

#define BASIC_CHALLENGE "WWW-Authenticate", "Basic realm=\"memories\""
#define BEARER_CHALLENGE "WWW-Authenticate", "Bearer realm=\"memories\""
#define RETRY_AFTER(seconds) "Retry-After", QUOTED(seconds)
#define QUOTED(text) #text
#define NO_HEADER NULL, NULL
#define SMALL_BODY_BYTES 4096 /* comes together with its head */
#define RATE_KEYS_MAX 16384

/* Its texts stand in single quotes, so they must have none. */
struct refusal {
    int status;
    const char *code, *message;
    const char *header, *value;
};

bool gateway_is_path(const char *text)
{
    return *text == '/' && !text[strspn(text, "/0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-._~")];
}

static void write_body(struct buffer *text, struct refusal refusal)
{
    struct problem problem;
    problem_set(&problem, refusal.status, refusal.code, "%s", refusal.message);
    error_write(text, &problem);
}

static void write_answer(struct buffer *text, struct refusal refusal)
{
    AUTO_BUFFER struct buffer body = { 0 };
    write_body(&body, refusal);
    buffer_printf(text, "HTTP/1.1 %d %s\r\nContent-Type: application/json\r\nContent-Length: %zu\r\n", refusal.status,
                  MHD_get_reason_phrase_for((unsigned)refusal.status), body.length);
    if (refusal.header)
        buffer_printf(text, "%s: %s\r\n", refusal.header, refusal.value);
    if (refusal.status == 503) /* HAProxy gives it only for a request that it has not sent to any server. */
        buffer_add(text, "Memories-Unsent: 1\r\n");
    if (refusal.status == 502 || refusal.status == 504)
        buffer_add(text, "Memories-Unanswered: 1\r\n");
    buffer_add(text, "Connection: close\r\n\r\n");
    buffer_add_bytes(text, body.data, body.length);
    text->failed |= body.failed;
}

/* For a request with a large body the answer goes to the refuser, and `allow` ends the rules. */
static void refuse_if(struct buffer *text, const char *condition, struct refusal refusal)
{
    AUTO_BUFFER struct buffer answer = { 0 };
    write_answer(&answer, refusal);
    text->failed |= answer.failed;
    buffer_add(text, "    http-request set-var(txn.refusal) str(");
    for (size_t i = 0; i < answer.length; i++)
        buffer_printf(text, "%02x", (unsigned char)answer.data[i]);
    buffer_printf(text, ") if for_refuser %s\n    http-request allow if refused\n", condition);

    buffer_printf(text, "    http-request return status %d content-type application/json string '", refusal.status);
    write_body(text, refusal);
    if (refusal.header)
        buffer_printf(text, "' hdr %s '%s", refusal.header, refusal.value);
    buffer_printf(text, "' if %s\n", condition);
}

/* While the refuser is busy, HAProxy answers by itself. */
static void write_refusing(struct buffer *text)
{
    buffer_printf(text,
                  "    acl uploads req.fhdr(content-length) -m int gt %d\n"
                  "    acl uploads req.fhdr(transfer-encoding) -m found\n"
                  "    acl for_refuser var(txn.for_refuser) -m found\n"
                  "    acl refused var(txn.refusal) -m found\n"
                  "    http-request set-var(txn.for_refuser) bool(true) if uploads { be_conn(refuser) lt %d }\n",
                  SMALL_BODY_BYTES, REFUSER_CONNECTIONS_MAX);
}

static const struct refusal errors[] = {
    { 400, "bad_request", "the request is not valid HTTP/1.1, or its headers are too large", NO_HEADER },
    { 408, "too_slow", "timed out while receiving the request", NO_HEADER },
    { 413, "too_large", "this request may not have a body", NO_HEADER },
    { 500, "internal_error", "the gateway had an internal error; try again", NO_HEADER },
    { 502, "no_answer", "the server closed the connection; a requested change may or may not have been made",
      NO_HEADER },
    { 503, "unavailable", "the gateway could not reach any server; nothing has changed; try again", RETRY_AFTER(1) },
    { 504, "no_answer", "the server did not respond in time; a requested change may or may not have been made",
      NO_HEADER },
};

int policy_error_status(size_t index)
{
    return index < ARRAY_COUNT(errors) ? errors[index].status : 0;
}

void policy_write_error(struct buffer *text, size_t index)
{
    write_answer(text, errors[index]);
}

void policy_write_head_refusal(struct buffer *text)
{
    write_answer(text,
                 (struct refusal){ 400, "bad_request",
                                   "the request headers are not valid HTTP/1.1, are larger than 15 KiB, or did not "
                                   "arrive in time; in a URL, write a space as %20",
                                   NO_HEADER });
}

/* Lines `SHA256 RIGHT:NAME OF THE RIGHT:SPACE`. */
void policy_write_tokens(struct buffer *text, const struct tokens *tokens)
{
    buffer_add(text, "");
    for (const struct token *token = tokens->items; token && token < tokens->items + tokens->count; token++) {
        char digest[2 * TOKEN_DIGEST_BYTES + 1];
        hex_write(token->digest, sizeof token->digest, digest);
        buffer_printf(text, "%s %d:%s:%s\n", digest, token->right, right_name(token->right),
                      *token->space ? token->space : "*");
    }
}

static void write_rule(struct buffer *text, const struct gateway_rule *rule)
{
    buffer_printf(text, "    http-request set-var(txn.rule) str(%d:%" PRId64 ":%d) if !ruled", rule->right,
                  rule->body_bytes_max, rule->is_abortable);
    if (rule->method)
        buffer_printf(text, " { method %s }", strcmp(rule->method, "GET") ? rule->method : "GET HEAD");
    int fixed = rule->path ? (int)strcspn(rule->path, "*") : 0;
    if (rule->path && rule->path[fixed])
        buffer_printf(text, " { var(txn.path) -m beg %.*s } { var(txn.path),length gt %d }", fixed, rule->path, fixed);
    else if (rule->path)
        buffer_printf(text, " { var(txn.path) -m str %s }", rule->path);
    buffer_add(text, "\n");
}

/* Sets txn.needed and txn.bytes_max. Paths are compared as this process's service will see them: decoded. Another one
 * may decode otherwise, so only the exact spelling of a path is open. */
static void write_classes(struct buffer *text, const struct gateway_settings *settings)
{
    buffer_printf(text,
                  "    acl ruled var(txn.rule) -m found\n"
                  "    acl guarded var(txn.needed) -m int ge %d\n"
                  "    acl writes var(txn.needed) -m int ge %d\n"
                  "    http-request set-var(txn.path) path%s\n",
                  RIGHT_READ, RIGHT_WRITE, settings->server_count ? "" : ",url_dec");
    refuse_if(text, "!{ var(txn.path) -m beg / }",
              (struct refusal){ 400, "invalid_value", "the path is not valid: write % as %25", NO_HEADER });
    for (size_t i = 0; i < settings->rule_count; i++)
        write_rule(text, &settings->rules[i]);
    buffer_add(text, "    http-request set-var(txn.needed) var(txn.rule),field(1,:)\n"
                     "    http-request set-var(txn.bytes_max) var(txn.rule),field(2,:)\n");
}

/* Nobody is asked for a password on a connection that would expose it. */
static void write_exposure(struct buffer *text)
{
    buffer_add(text, "    acl private " IS_BY_TLS "\n"
                     "    acl private src 127.0.0.0/8 ::1\n");
    refuse_if(text, "guarded !private has_token",
              (struct refusal){ 403, "https_required",
                                "tokens are not accepted over plain HTTP from other machines: use https on the same "
                                "port, and replace this token if others may have seen it",
                                NO_HEADER });
    refuse_if(text, "guarded !private",
              (struct refusal){ 401, "missing_token",
                                "this request requires a token: send it over https on the same port",
                                BEARER_CHALLENGE });
}

/* Sets txn.key and txn.grant. The challenges are chosen as in common/service/http/admission.c. http_auth_bearer would
 * end a token at a comma. */
static void write_authentication(struct buffer *text, const struct gateway_settings *settings)
{
    static const char unknown[] = "the token is not recognized";
    static const char missing[] = "this request requires a token: send it as Authorization: Bearer TOKEN, or as the "
                                  "password of Basic authentication";
    buffer_add(text, "    acl has_token req.fhdr(authorization) -m found\n"
                     "    acl known var(txn.grant) -m found\n"
                     "    acl script req.fhdr(authorization) -i -m beg bearer\n"
                     "    acl script req.fhdr(sec-fetch-mode) -m str cors no-cors same-origin\n");
    if (!settings->takes_plain_tokens)
        write_exposure(text);
    buffer_add(text, "    http-request set-var(txn.key) http_auth_pass,sha2(256),hex,lower if guarded\n"
                     "    http-request set-var(txn.key) \"req.fhdr(authorization,1),word(2,' '),sha2(256),hex,lower\" "
                     "if guarded { req.fhdr(authorization,1) -i -m beg 'bearer ' }\n"
                     "    http-request set-var(txn.grant) var(txn.key),map(" TOKENS_FILE ")\n");
    refuse_if(text, "guarded !has_token script", (struct refusal){ 401, "missing_token", missing, BEARER_CHALLENGE });
    refuse_if(text, "guarded !has_token", (struct refusal){ 401, "missing_token", missing, BASIC_CHALLENGE });
    refuse_if(text, "guarded !known script", (struct refusal){ 401, "invalid_token", unknown, BEARER_CHALLENGE });
    refuse_if(text, "guarded !known", (struct refusal){ 401, "invalid_token", unknown, BASIC_CHALLENGE });
}

static void write_authorization(struct buffer *text)
{
    buffer_add(text, "    http-request set-var(txn.right) var(txn.grant),field(1,:)\n"
                     "    http-request set-var(txn.space) var(txn.grant),field(3,:)\n");
    for (enum right right = RIGHT_WRITE; right <= RIGHT_REPLICATE; right++) {
        const char *condition =
            SHORT_TEXT(96, "{ var(txn.needed) -m int eq %d } { var(txn.right) -m int lt %d }", right, right);
        const char *message =
            SHORT_TEXT(64, "this request requires a token with the access right %s", right_name(right));
        refuse_if(text, condition, (struct refusal){ 403, "insufficient_right", message, NO_HEADER });
    }
    refuse_if(text,
              "guarded !{ var(txn.space) -m str * } { url_param(space) -m found } "
              "!{ url_param(space),url_dec,strcmp(txn.space) eq 0 }",
              (struct refusal){ 403, "foreign_space",
                                "this token is not valid for the requested space (a named collection of notes)",
                                NO_HEADER });
}

static void refuse_rate(struct buffer *text, const char *condition, long rate, const char *what)
{
    const char *message =
        SHORT_TEXT(128, "more than %ld %s in %d seconds: wait, or raise the rate limit of the gateway", rate, what,
                   GATEWAY_RATE_PERIOD_S);
    refuse_if(text, SHORT_TEXT(96, "%s ge %ld }", condition, rate),
              (struct refusal){ 429, "rate_limit_exceeded", message, RETRY_AFTER(GATEWAY_RATE_PERIOD_S) });
}

/* Refused requests are not counted, so a client that keeps trying gets its share. One key leaves a quarter of the
 * service's places to the others. */
static void write_rates(struct buffer *text, const struct gateway_settings *settings)
{
    char crowded[64];
    buffer_printf(text,
                  "    stick-table type string len 64 size %d expire %ds store conn_cur,gpc0_rate(%ds),gpc1_rate(%ds)\n"
                  "    http-request track-sc0 var(txn.key) if guarded !{ var(txn.right) -m int eq %d }\n",
                  RATE_KEYS_MAX, 2 * GATEWAY_RATE_PERIOD_S, GATEWAY_RATE_PERIOD_S, GATEWAY_RATE_PERIOD_S,
                  RIGHT_REPLICATE);
    snprintf(crowded, sizeof crowded, "{ sc0_conn_cur gt %zu }",
             (settings->server_count ? settings->server_count : 1) * settings->requests_max * 3 / 4);
    refuse_if(text, crowded,
              (struct refusal){ 429, "rate_limit_exceeded", "too many concurrent requests: wait for their responses",
                                RETRY_AFTER(1) });
    refuse_rate(text, "{ sc0_gpc0_rate", settings->rate, "requests");
    refuse_rate(text, "writes { sc0_gpc1_rate", settings->write_rate, "write requests");
    buffer_add(text, "    http-request sc-inc-gpc0(0)\n"
                     "    http-request sc-inc-gpc1(0) if writes\n");
}

/* Adds the number in an answer's header to a counter. HAProxy 2.4 can only add 1, so each bit of the number has a rule
 * that does this as often as the bit is worth, by fetches whose results are thrown away. */
static void count_by_header(struct buffer *text, const char *header, const char *counter)
{
    buffer_printf(text, "    http-response set-var(txn.%s) res.hdr_val(%s)\n", counter, header);
    for (int bit = 1; bit <= COUNTED_CALLS_MAX; bit *= 2) {
        buffer_printf(text, "    http-response set-header %s ", header);
        for (int i = 0; i < bit; i++)
            buffer_printf(text, "%%[sc0_inc_%s]", counter);
        buffer_printf(text, " if { var(txn.%s),and(%d) -m bool }\n", counter, bit);
    }
    buffer_printf(text, "    http-response del-header %s\n", header);
}

/* A request that needs only the right to read may hold many calls, and changes too. Only the service can tell. */
void policy_write_call_rates(struct buffer *text, const struct gateway_settings *settings)
{
    buffer_printf(
        text,
        "    http-request set-header " WRITE_RATE_HEADER " %ld if { sc0_gpc1_rate ge %ld }\n"
        "    http-request set-header " WRITES_LEFT_HEADER " %%[sc0_gpc1_rate,neg,add(%ld)] if { sc0_tracked }\n"
        "    http-request set-header " CALLS_LEFT_HEADER " %%[sc0_gpc0_rate,neg,add(%ld)] if { sc0_tracked }\n",
        settings->write_rate, settings->write_rate, settings->write_rate,
        settings->rate + 1); /* this request is counted already */
    count_by_header(text, MORE_CALLS_HEADER, "gpc0");
    count_by_header(text, WROTE_HEADER, "gpc1");
}

/* One refusal for each limit that occurs, so that its message can name it. */
static void refuse_sizes(struct buffer *text, const struct gateway_settings *settings, const char *size)
{
    for (const struct gateway_rule *rule = settings->rules; rule < settings->rules + settings->rule_count; rule++) {
        const struct gateway_rule *first = settings->rules;
        while (first->body_bytes_max != rule->body_bytes_max)
            first++;
        if (first != rule)
            continue;
        const char *condition = SHORT_TEXT(128, "{ var(txn.bytes_max) -m int eq %" PRId64 " } { %s gt %" PRId64 " }",
                                           rule->body_bytes_max, size, rule->body_bytes_max);
        const char *message = SHORT_TEXT(96, "the body has more than %" PRId64 " bytes: send less data in each request",
                                         rule->body_bytes_max);
        refuse_if(text, condition, (struct refusal){ 413, "too_large", message, NO_HEADER });
    }
}

/* A request waits here until its body is whole or fills a buffer, so that a slow one takes no place of the service.
 * Chunks beyond that buffer are for the service to count. */
static void write_sizes(struct buffer *text, const struct gateway_settings *settings)
{
    refuse_sizes(text, settings, "req.fhdr(content-length) -m int"); /* req.hdr_val has only 32 bits */
    buffer_printf(text, "    http-request wait-for-body time %lds if ruled\n", settings->timeout_s);
    refuse_sizes(text, settings, "req.body_len");
}

static void write_scheme(struct buffer *text)
{
    buffer_add(text, "    http-request set-header X-Forwarded-Proto https if { " IS_BY_TLS " }\n"
                     "    http-request set-header X-Forwarded-Proto http unless { " IS_BY_TLS " }\n");
}

/* Another service learns what the token may do, and not the token. CGI and its heirs take "_" in a header's name for
 * "-", so such headers are dropped. */
void policy_write_forwarding(struct buffer *text, const struct gateway_settings *settings)
{
    forwarding_write_rules(text);
    write_scheme(text);
    buffer_add(text, "    option http-restrict-req-hdr-names delete\n"
                     "    http-request del-header Memories-Right\n"
                     "    http-request del-header Memories-Space\n");
    if (settings->tokens->count)
        buffer_add(text, "    acl known var(txn.grant) -m found\n"
                         "    http-request del-header Authorization\n"
                         "    http-request set-header Memories-Right %[var(txn.grant),field(2,:)] if known\n"
                         "    http-request set-header Memories-Space %[var(txn.space)] if known\n");
}

/* A client that stops sending or reading keeps its place at the service for a while. So those without a token have
 * places of their own, and can't keep out the others, or a check of health. */
static void write_backends(struct buffer *text, const struct gateway_settings *settings)
{
    buffer_add(text, "    use_backend refuser if refused\n");
    if (!settings->server_count)
        buffer_printf(text,
                      "    use_backend anonymous unless guarded || ruled !uploads { req.body_size eq 0 } "
                      "{ var(txn.path) -m str %s " SERVER_READY_PATH " }\n"
                      "    use_backend abortable if { var(txn.rule),field(3,:) -m str 1 }\n",
                      settings->health_path);
}

void policy_write_rules(struct buffer *text, const struct gateway_settings *settings)
{
    write_refusing(text);
    write_classes(text, settings);
    if (settings->tokens->count) {
        write_authentication(text, settings);
        write_authorization(text);
    } else {
        buffer_add(text, "    http-request set-var(txn.key) src\n");
    }
    write_rates(text, settings);
    write_sizes(text, settings);
    write_scheme(text);
    write_backends(text, settings);
}
