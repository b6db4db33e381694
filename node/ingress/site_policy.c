/* site_policy.c - the rules for the keys of a site, see site_rules.h */
#include "node/ingress/site_rules.h"

#include <inttypes.h>

#include "common/base/cleanup.h"
#include "common/service/gateway/haproxy.h"
#include "node/ingress/configuration.h"

#define SCRIPT_FILE "sites.lua"
#define VISITORS_MAX "100k"
#define IS_OWN_ANSWER "{ res.hdr(proxy-status) -m beg " ANSWER_SENDER " }"

/* The compressed types: those that clients read while they arrive, and those that they need whole. These are prefixes.
 * Events have to arrive at once, so text/event-stream must not begin with any. */
#define STREAMED_TYPES \
    "text/html text/plain text/csv text/xml text/markdown application/json application/xml application/xhtml+xml"
#define WHOLE_TYPES                                                                                              \
    "text/css text/javascript application/javascript application/ld+json application/geo+json application/wasm " \
    "application/manifest+json application/rss+xml application/atom+xml image/svg+xml font/ttf font/otf"

/* Such a version keeps the last bytes of each compressed piece back until the next one comes, which stalls a stream. */
#define IF_COMPRESSION_LAGS ".if version_before(2.8.1)\n"

/* An answer that ends while a body is on its way resets a stream of HTTP/2, and clients then don't show the answer. */
#define AWAIT_SMALL_BODY "    http-request wait-for-body time 1s"

/* What no rule can do:
 * - "too_large" sends that answer, and then takes the body for some seconds, so that the client can read it.
 * - "counter" ends a body without a length where it passes the limit. */
static const char script[] =
    "local head, text = io.open('too-large.http'):read('a'):match('\\n(.-)\\r\\n\\r\\n(.*)')\n"
    "core.register_service('too_large', 'http', function(applet)\n"
    "    local end_s = core.now().sec + 10\n"
    "    applet:set_status(413)\n"
    "    for name, value in head:gmatch('([%w-]+): ([^\\r]*)') do applet:add_header(name, value) end\n"
    "    applet:start_response()\n"
    "    applet:send(text)\n"
    "    while core.now().sec < end_s and #applet:receive(16384) > 0 do end\n"
    "end)\n"
    "local Counter = {id = 'counter', flags = filter.FLT_CFG_FL_HTX}\n"
    "function Counter:new() return setmetatable({left = self.limit}, {__index = Counter}) end\n"
    "function Counter:http_headers(txn, message)\n"
    "    if not message:is_resp() and not message:get_headers()['content-length'] then\n"
    "        filter.register_data_filter(self, message.channel)\n"
    "    end\n"
    "end\n"
    "function Counter:http_payload(txn, message)\n"
    "    self.left = self.left - #(message:body() or '')\n"
    "    if self.left < 0 then\n"
    "        txn:set_var('txn.refusal', text:sub(1, -2))\n"
    "        error(text)\n"
    "    end\n"
    "end\n"
    "core.register_filter('counter', Counter, function(own, words) own.limit = tonumber(words[1]) return own end)\n";

int site_policy_write_script(const char *directory, struct problem *problem)
{
    return haproxy_write_text(directory, SCRIPT_FILE, script, problem);
}

void site_policy_write_global(struct buffer *text, const struct settings *settings)
{
    bool has_limit = false;
    for (size_t i = 0; i < settings->route_count; i++)
        has_limit |= settings->routes[i].max_body_bytes > 0;
    if (has_limit)
        buffer_add(text, ".if version_atleast(2.6)\n.if feature(LUA)\n"
                         "    lua-load-per-thread " SCRIPT_FILE "\n"
                         "    setenv COUNTS_BODIES yes\n"
                         ".endif\n.endif\n");
}

static void write_redirect(struct buffer *text, const char *name)
{
    buffer_printf(text, "    acl is_at_home var(txn.host) -m str %s\n", name);
    buffer_add(text, AWAIT_SMALL_BODY " if !is_at_home !is_repeated\n");
    buffer_printf(text, "    http-request redirect code 308 location https://%s%%[pathq] if !is_at_home !is_repeated\n",
                  name);
}

static void write_rate_limit(struct buffer *text, unsigned per_minute)
{
    buffer_printf(text,
                  "    stick-table type ipv6 size " VISITORS_MAX " expire 2m store http_req_rate(1m)\n"
                  "    acl is_too_fast sc1_http_req_rate gt %u\n"
                  "    http-request track-sc1 src,ipmask(32,64) unless is_repeated\n",
                  per_minute);
    buffer_add(text, AWAIT_SMALL_BODY " if is_too_fast\n");
    buffer_add(text, ANSWER(429, "too-many") " if is_too_fast\n");
}

/* hdr_val would read only 32 bits of the length. A filter's refusal is a 400 to HAProxy. */
static void write_body_limit(struct buffer *text, int64_t bytes)
{
    buffer_printf(text,
                  "    acl is_too_large req.hdr(content-length) -m int gt %" PRId64 "\n"
                  ".if defined(COUNTS_BODIES)\n"
                  "    http-request use-service lua.too_large if is_too_large !{ req.hdr(expect) -m found }\n"
                  "    filter lua.counter %" PRId64 "\n"
                  "    http-error status 400 content-type text/plain lf-string %%[var(txn.refusal)]\\n\n"
                  "    http-after-response set-status 413 if { var(txn.refusal) -m found }\n"
                  ".else\n",
                  bytes, bytes);
    buffer_add(text, ANSWER(411, "no-length") " if { req.hdr(transfer-encoding) -m found }\n.endif\n");
    buffer_add(text, ANSWER(413, "too-large") " if is_too_large\n");
}

/* HAProxy decides on compression before it runs the rules for answers, so only a backend behind the relay can exempt
 * one. */
void site_policy_write_exemption(struct buffer *text)
{
    buffer_add(text, IF_COMPRESSION_LAGS
               "    http-response add-header Content-Encoding identity if { res.hdr(transfer-encoding) -m found } "
               "{ res.hdr(content-type) -i -m beg " STREAMED_TYPES " } !{ res.hdr(content-encoding) -m found }\n"
               ".endif\n");
}

void site_policy_write_detour(struct buffer *text)
{
    buffer_add(text, IF_COMPRESSION_LAGS
               "    http-request set-var(txn.detour) var(txn.kept) if { req.hdr(accept-encoding) -i -m beg gzip * } "
               "!{ req.hdr(sec-fetch-dest) script style image font }\n"
               "    http-request unset-var(txn.kept) if { var(txn.detour) -m found }\n"
               ".endif\n");
}

/* HAProxy repeats a request by its status alone, and a target's own 502 must not be repeated. So the gateway's 502
 * crosses the relay as 425, which invites a second attempt (RFC 8470). */
void site_policy_write_detour_failure(struct buffer *text)
{
    buffer_add(text, IF_COMPRESSION_LAGS);
    buffer_add(text, "    http-after-response set-status 425 if { status 502 } " IS_OWN_ANSWER "\n.endif\n");
}

void site_policy_write_detour_retry(struct buffer *text)
{
    buffer_add(text, IF_COMPRESSION_LAGS);
    buffer_add(text, "    retry-on conn-failure empty-response 425\n"
                     "    acl may_repeat var(txn.detour) -m found\n"
                     "    http-response set-status 502 if { status 425 } " IS_OWN_ANSWER "\n"
                     ".endif\n");
}

static void write_compression(struct buffer *text)
{
    buffer_add(text,
               "    filter compression\n"
               "    compression algo gzip\n"
               "    compression type " STREAMED_TYPES " " WHOLE_TYPES "\n"
               "    http-response del-header Content-Encoding if { res.hdr(content-encoding) -m str identity }\n");
}

static void write_maintenance(struct buffer *text)
{
    buffer_add(text, "    acl is_in_maintenance var(" MAINTENANCE_VARIABLE ") -m bool\n");
    buffer_add(text, "    http-request set-var(" MAINTENANCE_MARK_VARIABLE ") str(" MAINTENANCE_MARK
                     ") if is_in_maintenance\n");
    buffer_add(text, AWAIT_SMALL_BODY " if is_in_maintenance\n");
    buffer_add(text, ANSWER(503, "maintenance") " if is_in_maintenance\n");
}

void site_policy_write(struct buffer *text, const struct ingress_route *route)
{
    if (route->redirect_to)
        write_redirect(text, route->redirect_to);
    write_maintenance(text);
    if (route->max_requests_per_minute)
        write_rate_limit(text, route->max_requests_per_minute);
    if (route->max_body_bytes)
        write_body_limit(text, route->max_body_bytes);
    if (route->compresses)
        write_compression(text);
    if (route->hsts_s)
        buffer_printf(text, "    http-after-response set-header Strict-Transport-Security max-age=%u\n", route->hsts_s);
}
