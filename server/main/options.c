/* options.c - the command line of memories-server, see options.h */
#include "server/main/options.h"

#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/product/gateway.h"
#include "common/product/notes.h"
#include "common/product/shipped_version.h"
#include "common/service/gateway/gateway.h"
#include "server/budget/budget.h"

#define RATE_MAX 1000000000
#define HOLD_MAX_S 3600
#define DEFAULT_PORT 8000
#define NOT_GIVEN (-1)

static const char usage[] =
    "Usage: memories-server [OPTION]…\nStore and search notes with text, place and time, over HTTP, until SIGTERM or "
    "SIGINT.\nWithout a token, only GET /healthz, /readyz and /v1/info are allowed.\n\n  --listen ADDRESS     IP "
    "address to listen on (default: 127.0.0.1)\n  --port N             TCP port, 0 for any free port (default: "
    "8000)\n  --deployment ID      the deployment this server belongs to\n  --node NAME          the node it runs on "
    "(default: $MEMORIES_NODE_NAME)\n  --role ROLE          the node's role\n  --data DIRECTORY     where notes are "
    "stored; /healthz fails while it is not writable\n  --expect-notes       if there is no store, wait for a "
    "restore or for --begin\n  --witness FILE       like --expect-notes, unless FILE can be created (first start)\n  "
    "--request-timeout SECONDS\n                       how long a request may take to arrive (default: 10)\n  "
    "--memory-mib N       memory limit (default: the limit of the server's cgroup)\n  "
    "--approximate-search\n                       make vector search approximate unless it sets \"exact\": "
    "true\n\nTokens ($MEMORIES_SERVER_TOKEN is an additional token that can write in all spaces):\n  --tokens "
    "FILE        lines NAME read|write|replicate SPACE|* [SHA256]\n  --digests FILE       lines SHA256 NAME, for "
    "tokens that have no hash in --tokens\n  --plain              accept tokens over plain HTTP from any address, "
    "not only loopback\n\nThe gateway:\n  --gateway            run HAProxy in front: TLS and plain HTTP on one port, "
    "rate limits\n  --certificate FILE   the gateway's certificate (PEM), and its key unless --key FILE is set\n  "
    "--site-certificate FILE\n                       a certificate chain and key for clients that request its host "
    "names\n  --rate N             requests allowed per token in 10 s (default: 20000)\n  --write-rate N       write "
    "requests allowed per token in 10 s (default: 10000)\n  --gateway-for HOST:PORT\n                       run only "
    "the gateway, in front of this HTTP service; may be repeated\n  --health-path PATH   the health check path of "
    "that service\n\nBehind a load balancer (with either option, SIGTERM waits for the gateway's clients):\n  "
    "--proxy-port N       a second port, whose connections begin with the PROXY protocol\n  --hold SECONDS       how "
    "long requests wait while the primary or etcd is unavailable\n\nReplicas:\n  --primary HOST:PORT  replicate from "
    "this server, with the token in --primary-token FILE\n  --etcd HOST:PORT     keep the log in etcd, whose quota "
    "is --etcd-quota-mib N (default: 2048)\n  --authority FILE     connect to the primary or etcd by TLS, through "
    "the gateway,\n                       and trust this certificate authority\n  --upstream-name "
    "NAME\n                       the name required in the upstream's certificate (default: HOST)\n  "
    "--client-certificate FILE, --client-key FILE\n                       the client certificate and key to present "
    "to the primary or etcd\n\nSources and models:\n  --worker HOST:PORT   use this memories-worker, with the token "
    "in --worker-token FILE\n  --worker-authority FILE\n                       connect to the worker by TLS, through "
    "the gateway,\n                       and trust this certificate authority\n\nRunning as memories-gateway "
    "instead of as the server (--port is then 8436):\n" INGRESS_USAGE
    "\nOther actions, instead of serving:\n  --check              exit with 0 if the "
    "server at --listen and --port is healthy\n  --probe              like --check, "
    "and print \"ready\" or why the notes are unavailable\n  --lineage            "
    "with --probe: also print the store's lineage and revision\n  "
    "--begin              let the server of DIRECTORY create a store if it has none, "
    "and\n                       let its replicas replace their notes with this "
    "server's notes\n  --count              print the number of notes in "
    "DIRECTORY\n  --snapshot           copy the notes to DIRECTORY/notes.snapshot, "
    "and print their number\n  --drop-snapshot      remove the snapshot, unless it "
    "is the only copy of the notes\n  --output DIRECTORY   with --snapshot or "
    "--drop-snapshot: the snapshot's directory\n  --help               print this "
    "text\n  --version            print the version\n";

static void read_arguments(int count, char **arguments, struct options *options)
{
    const struct option_rule rules[] = {
        { "listen", .text = &options->address, .abbreviation = "l" },
        { "li", .text = &options->address }, /* an abbreviation too */
        { "port", .number = &options->port, .least = 0, .most = 65535, .abbreviation = "p" },
        { "expect-notes", .flag = &options->expect_notes },
        { "witness", .text = &options->witness },
        { "deployment", .text = &options->deployment },
        { "node", .text = &options->node },
        { "role", .text = &options->role },
        { "data", .text = &options->data },
        { "request-timeout", .number = &options->request_timeout_s, .least = 1, .most = 86400 },
        { "memory-mib", .number = &options->memory_mib, .least = BUDGET_MIB_MIN, .most = 1 << 24 },
        { "approximate-search", .flag = &options->approximate_search },
        { "tokens", .text = &options->tokens },
        { "digests", .text = &options->digests },
        { "plain", .flag = &options->plain },
        { "gateway", .flag = &options->gateway },
        { "certificate", .text = &options->certificate },
        { "key", .text = &options->key },
        { "site-certificate", .text = &options->site_certificate },
        { "rate", .number = &options->rate, .least = 1, .most = RATE_MAX },
        { "write-rate", .number = &options->write_rate, .least = 1, .most = RATE_MAX, .abbreviation = "w" },
        { "gateway-for", .values = &options->gateway_for },
        { "health-path", .text = &options->health_path },
        { "proxy-port", .number = &options->proxy_port, .least = 1, .most = 65535 },
        { "hold", .number = &options->hold_s, .least = 1, .most = HOLD_MAX_S },
        { "primary", .text = &options->primary },
        { "primary-token", .text = &options->primary_token },
        { "etcd", .text = &options->etcd },
        { "etcd-quota-mib", .number = &options->etcd_quota_mib, .least = 1, .most = 1 << 20 },
        { "authority", .text = &options->authority, .abbreviation = "a" },
        { "upstream-name", .text = &options->upstream_name },
        { "client-certificate", .text = &options->client_certificate },
        { "client-key", .text = &options->client_key },
        { "worker", .text = &options->worker },
        { "worker-token", .text = &options->worker_token },
        { "worker-authority", .text = &options->worker_authority },
        INGRESS_OPTION_RULES(options->ingress),
        { "check", .flag = &options->check, .abbreviation = "c" },
        { "probe", .flag = &options->probe, .abbreviation = "pro" },
        { "lineage", .flag = &options->lineage },
        { "begin", .flag = &options->begin },
        { "output", .text = &options->output },
        { "count", .flag = &options->count, .abbreviation = "co" },
        { "snapshot", .flag = &options->snapshot },
        { "drop-snapshot", .flag = &options->drop_snapshot, .abbreviation = "dr" },
    };
    const struct command_line line = { "memories-server", usage, rules, ARRAY_COUNT(rules), SHIPPED_VERSION, NULL };
    command_line_read(&line, count, arguments);
}

static void check_combinations(const struct options *options)
{
    bool is_front = options->gateway_for.count, has_gateway = options->gateway || is_front;
    const struct ingress_options *ingress = &options->ingress;
    const struct {
        bool is_wrong;
        const char *why;
    } checks[] = {
        { options->check + options->probe + options->count + options->snapshot + options->drop_snapshot > 1,
          "--check, --probe, --count, --snapshot and --drop-snapshot are mutually exclusive" },
        { (options->snapshot || options->drop_snapshot) && !options->data,
          "--snapshot and --drop-snapshot need --data" },
        { options->begin && (!options->data || options->check || options->probe || options->count ||
                             options->snapshot || options->drop_snapshot),
          "--begin needs --data, and can't be combined with another action" },
        { options->lineage && !options->probe, "--lineage needs --probe" },
        { options->output && !options->snapshot && !options->drop_snapshot,
          "--output needs --snapshot or --drop-snapshot" },
        { (options->expect_notes || options->witness) && (!options->data || options_upstream(options)),
          "--expect-notes and --witness are for a primary server: they need --data, and can't be "
          "combined with --primary or --etcd" },
        { options->count && !options->data, "--count needs --data" },
        { options->digests && !options->tokens, "--digests needs --tokens" },
        { options->primary && options->etcd, "--primary and --etcd are mutually exclusive" },
        { !options->primary != !options->primary_token, "--primary and --primary-token must be given together" },
        { is_front && (options_upstream(options) || options->data),
          "a server with --gateway-for stores no notes, so --gateway-for can't be combined with "
          "--data, --primary or --etcd" },
        { options->health_path && !is_front, "--health-path needs --gateway-for" },
        { (options->certificate || options->site_certificate) && !has_gateway, "a certificate needs --gateway" },
        { (options->rate || options->write_rate) && !has_gateway, "--rate and --write-rate need --gateway" },
        { options->proxy_port && !has_gateway, "--proxy-port needs --gateway" },
        { options->proxy_port && options->proxy_port == options->port, "--proxy-port and --port have to differ" },
        { options->key && !options->certificate, "--key needs --certificate" },
        { options->authority && !(options->gateway && options_upstream(options)),
          "--authority needs --gateway, and also either --primary or --etcd" },
        { (options->upstream_name || options->client_certificate) && !options->authority,
          "--upstream-name and --client-certificate need --authority" },
        { options->client_key && !options->client_certificate, "--client-key needs --client-certificate" },
        { !options->worker != !options->worker_token, "--worker and --worker-token must be given together" },
        { options->worker && is_front,
          "a server with --gateway-for stores no notes, so --gateway-for can't be combined with "
          "--worker" },
        { options->worker_authority && !(options->gateway && options->worker),
          "--worker-authority needs --gateway and --worker" },
        { ingress->file && (has_gateway || options->data || options->tokens || options_upstream(options) ||
                            options->worker || options->hold_s),
          "with --ingress the server is only a gateway, so --ingress can't be combined with options "
          "for notes, tokens or replicas, or with --gateway" },
        { !ingress->file &&
              (ingress->control || ingress->drain_s != NOT_GIVEN || ingress->drains_on_stop || ingress->proxy_from),
          "--control, --drain, --drain-on-stop and --proxy-from need --ingress" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(checks); i++)
        if (checks[i].is_wrong)
            wrong_usage("%s", checks[i].why);
}

static struct endpoint check_endpoint(const char *option, const char *text)
{
    struct endpoint endpoint;
    if (!endpoint_parse(text, &endpoint))
        wrong_usage("%s: expected HOST:PORT, found: %s", option, text);
    return endpoint;
}

static void check_worker(const struct options *options)
{
    struct endpoint worker = check_endpoint("--worker", options->worker);
    if (!options->worker_authority && !endpoint_is_loopback(&worker) && strcmp(worker.host, options->address))
        wrong_usage("--worker: %s is neither a loopback address nor the address of --listen, so the connection "
                    "needs TLS: give --gateway and --worker-authority",
                    worker.host);
}

static void check_addresses(const struct options *options)
{
    command_line_check_address("--listen", options->address);
    command_line_check_address("--proxy-from", options->ingress.proxy_from);
    for (size_t i = 0; i < options->gateway_for.count; i++)
        check_endpoint("--gateway-for", options->gateway_for.items[i]);
    if (options->upstream_name && !endpoint_is_host(options->upstream_name))
        wrong_usage("--upstream-name: expected the name of a host, found: %s", options->upstream_name);
    if (options->health_path && !gateway_is_path(options->health_path))
        wrong_usage("--health-path: expected / and then letters, digits and / - . _ ~, found: %s",
                    options->health_path);
    if (options->worker)
        check_worker(options);
    if (!options_upstream(options))
        return;
    const char *option = options->primary ? "--primary" : "--etcd";
    struct endpoint upstream = check_endpoint(option, options_upstream(options));
    if (!options->authority && !endpoint_is_loopback(&upstream))
        wrong_usage("%s: %s is not a loopback address, so the connection needs TLS: give --gateway and "
                    "--authority",
                    option, upstream.host);
    if (options->authority && !options->upstream_name && upstream.family != AF_UNSPEC)
        wrong_usage("%s: HAProxy verifies only the host names in a certificate, not IP addresses: give "
                    "--upstream-name with the host name",
                    option);
}

static bool read_rule(const char *variable, bool otherwise)
{
    const char *value = secure_getenv(variable);
    if (!value || !*value)
        return otherwise;

    if (strcmp(value, "true") && strcmp(value, "false"))
        wrong_usage("%s: expected true or false, found: %s", variable, value);
    return !strcmp(value, "true");
}

void options_parse(int count, char **arguments, struct options *options)
{
    *options = (struct options){
        .address = "127.0.0.1",
        .port = NOT_GIVEN,
        .request_timeout_s = 10,
        .node = getenv("MEMORIES_NODE_NAME"),
        .etcd_quota_mib = 2048,
        .ingress.drain_s = NOT_GIVEN,
    };
    read_arguments(count, arguments, options);
    options->import_keeps_both = read_rule(SERVER_IMPORT_KEEPS_BOTH, true);
    options->import_converts_numbers = read_rule(SERVER_IMPORT_CONVERTS_NUMBERS, false);
    options->forget_needs_count = read_rule(SERVER_FORGET_NEEDS_COUNT, false);
    options->refuses_empty_filters = read_rule(SERVER_REFUSE_EMPTY_FILTERS, false);

    if (options->port == NOT_GIVEN)
        options->port = options->ingress.file ? GATEWAY_CHECK_PORT : DEFAULT_PORT;
    if (options->ingress.file && options->ingress.drain_s == NOT_GIVEN)
        options->ingress.drain_s = GATEWAY_DRAIN_S;
    check_combinations(options);
    check_addresses(options);
}
