/* entry.c - the rules of a route's first backend, see configuration.h */
#include "node/ingress/configuration.h"

#include "common/base/array.h"
#include "common/base/fnv.h"
#include "node/ingress/site_rules.h"

#define COUNT_VARIABLE "proc.kept_%u" /* of the servers in ENTRY_SERVERS_FILE */
#define TURN_VARIABLE "proc.turn_%u"
#define BUSY_REQUESTS_PER_S 6  /* with fewer, a kept connection has been closed by the time of the next request */
#define CONNECT_TIMEOUT_MS 500 /* also the pause after a failed connection */
#define REFUSAL_MS_MAX (3 * CONNECT_TIMEOUT_MS)
#define TICK_MS 20 /* by which HAProxy's clocks may differ */

/* A socket takes so much even if its program does not read. With more, `tcp-ut` would end the wait for a slow one. */
#define DIRECT_BODY_BYTES_MAX 32768

int entry_write_files(const char *directory, const struct settings *settings, struct problem *problem)
{
    array_each(settings->routes, settings->route_count, route)
        if (haproxy_write_text(directory, SHORT_TEXT(NAME_MAX, ENTRY_SERVERS_FILE, route->id), "", problem))
            return problem->status;
    return 0;
}

/* HAProxy does not tell why it makes a second attempt, but the time does: after a connection that was refused or not
 * answered it pauses, and after one that has ended it does not. A read that may have reached a target goes back to its
 * entry, and gets a new connection there at once. If that fails too, it has had its chance. */
void entry_write_relay(struct buffer *text, unsigned long requests_max)
{
    buffer_printf(text,
                  "\nfrontend relay\n"
                  "    mode http\n"
                  "    maxconn %lu\n"
                  "    bind unix@relay.sock accept-proxy\n"
                  "    option httpclose\n"
                  "    acl was_tried fc_pp_unique_id -m sub target\n"
                  "    acl has_paused date(0,ms),sub(txn.first_ms) %d:%d\n",
                  requests_max, CONNECT_TIMEOUT_MS - TICK_MS, REFUSAL_MS_MAX);
    buffer_add(text, ENTRY_HISTORY ":again\n");
    buffer_add(text, ANSWER(502, "ended") " if was_tried { fc_pp_unique_id -m end :again }\n");
    buffer_add(text, "    http-request set-var(txn.first_ms) fc_pp_unique_id,field(2,:) if was_tried\n"
                     "    use_backend %[fc_pp_unique_id,field(1,:)] if was_tried !has_paused\n"
                     "    use_backend http-%[fc_pp_unique_id,word(2,-:)]\n");
}

/* Begins a rule that puts the next server in turn into the variable. */
static void write_choice(struct buffer *text, const char *variable, unsigned id)
{
    buffer_printf(text,
                  "    http-request set-var(%s) var(" TURN_VARIABLE "),add(1),mod(" COUNT_VARIABLE "),"
                  "set-var(" TURN_VARIABLE "),map_int(" ENTRY_SERVERS_FILE ")",
                  variable, id, id, id, id);
}

/* The targets behind a name come and go by themselves, so there each read needs its second attempt. That goes to
 * another target if there is one. If there is none, a hold may just have begun; but a target that has had the read for
 * long may have been failing of it. */
static void write_reads(struct buffer *text, const struct ingress_route *route, unsigned long requests_max)
{
    write_choice(text, "txn.kept", route->id);
    buffer_printf(text, " if { method GET HEAD OPTIONS } { be_sess_rate ge %d } { be_conn le %lu } || is_repeated\n",
                  route_follows_name(route) ? 0 : BUSY_REQUESTS_PER_S, requests_max);
    if (route->compresses)
        site_policy_write_detour(text);

    /* Most requests of a busy route need no further rule. */
    buffer_add(text, "    acl is_kept var(txn.kept) -m found\n"
                     "    http-request allow if is_kept !is_repeated\n");

    write_choice(text, "txn.kept", route->id);
    buffer_add(text, " if is_repeated { fc_pp_unique_id,field(3,:),strcmp(txn.kept) eq 0 }\n");
    buffer_printf(text, ANSWER(502, "ended") " if !is_kept is_repeated { date(0,ms),sub(txn.first_ms) gt %d }\n",
                  REFUSAL_MS_MAX);
    buffer_add(text, "    retry-on conn-failure empty-response\n"
                     "    acl may_repeat var(txn.kept) -m found\n");
    if (route->compresses && route_follows_name(route))
        site_policy_write_detour_retry(text);
    buffer_add(text, "    http-request disable-l7-retry unless may_repeat !is_repeated\n"
                     "    use-server %[var(txn.kept)] if is_kept\n");
}

/* A pool of its own is empty, so the write gets a new connection. It is not in the history, and write_reads has turned
 * its repetition off: the relay gets it only if that connection can't be made, and takes it for one that was not tried.
 */
static void write_direct_writes(struct buffer *text, const struct ingress_route *route, unsigned long requests_max)
{
    buffer_add(text, IF_WRITES_GO_DIRECTLY);
    write_choice(text, "txn.direct", route->id);
    buffer_printf(text,
                  " if !{ method GET HEAD OPTIONS } { be_sess_rate ge %d } { be_conn le %lu } "
                  "{ req.hdr(content-length) -m int le %d } !{ req.hdr(upgrade) -m found }\n",
                  BUSY_REQUESTS_PER_S, requests_max, DIRECT_BODY_BYTES_MAX);
    buffer_add(text, "    acl is_direct var(txn.direct) -m found\n"
                     "    http-request set-var(" POOL_VARIABLE ") uuid if is_direct\n"
                     "    http-request add-header Connection close if is_direct\n"
                     "    use-server %[var(txn.direct)] if is_direct\n"
                     ".endif\n");
}

/* The relay is the only server that HAProxy chooses by itself, so it takes each second attempt. `safe` gives the first
 * request of a client's connection a new one. */
void entry_write_backend(struct buffer *text, const struct ingress_route *route, const struct settings *settings,
                         unsigned long requests_max)
{
    buffer_printf(text,
                  "\nbackend " BACKEND_NAME "\n"
                  "    mode http\n"
                  "    http-reuse safe\n"
                  "    timeout connect %dms\n"
                  "    retries 1\n"
                  "    acl is_repeated var(txn.first_ms) -m found\n",
                  mode_name(MODE_ENTRY), route->id, CONNECT_TIMEOUT_MS);
    site_policy_write(text, route);
    if (settings->reuses_connections) {
        write_reads(text, route, requests_max);
        write_direct_writes(text, route, requests_max);
    }
    buffer_printf(text,
                  "    server " SERVER_NAME " unix@relay.sock maxconn %lu send-proxy-v2 proxy-v2-options unique-id\n",
                  role_name(ROLE_RELAY), (size_t)0, requests_max);
}

int entry_list_servers(const char *directory, const struct backend *backend, uint64_t *listed, struct problem *problem)
{
    AUTO_BUFFER struct buffer commands = { 0 };
    size_t count = 0;
    buffer_printf(&commands, "experimental-mode on;clear map " ENTRY_SERVERS_FILE, backend->id);
    for (const struct slot *slot = backend->slots; slot < backend->slots + backend->slot_count; slot++)
        if (slot->state == SLOT_WORKING)
            buffer_printf(&commands, ";add map " ENTRY_SERVERS_FILE " %zu " SERVER_NAME, backend->id, count++,
                          role_name(slot->server.role), slot->number);
    buffer_printf(&commands, ";set var " COUNT_VARIABLE " int(%zu);set var " TURN_VARIABLE " int(0)", backend->id,
                  count, backend->id);
    if (commands.failed)
        return problem_no_memory(problem);
    uint64_t digest = fnv1a_64(FNV1A_64_START, commands.data, commands.length);
    if (digest != *listed && runtime_run(directory, NULL, problem, "%s", commands.data))
        return problem->status;
    *listed = digest;
    return 0;
}
