/* options.c - the command line of memories-server, see options.h */
#include "server/main/options.h"

#include <errno.h>
#include <getopt.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include <memories/version.h>

#include "common/cleanup.h"
#include "server/gateway/gateway.h"
#include "server/program/sockets.h"

#define EXIT_USAGE 2
#define RATE_MAX 1000000000

static const char usage[] =
    "Usage: memories-server [OPTION]…\n"
    "Keep notes with text, place and time, and find them again, over HTTP until SIGTERM or SIGINT.\n"
    "Without a token it answers only GET /healthz and GET /v1/info.\n"
    "\n"
    "  --listen ADDRESS     IP address to listen on (default: 127.0.0.1)\n"
    "  --port N             TCP port, 0 for any free one (default: 8000)\n"
    "  --deployment ID      the deployment this server belongs to\n"
    "  --node NAME          the node it runs on (default: $MEMORIES_NODE_NAME)\n"
    "  --role ROLE          the node's role\n"
    "  --data DIRECTORY     where the notes are kept; /healthz fails while it can't be written\n"
    "  --request-timeout SECONDS\n"
    "                       how long a request may take to arrive (default: 10)\n"
    "\n"
    "Tokens ($MEMORIES_SERVER_TOKEN is one more, which writes in all spaces):\n"
    "  --tokens FILE        lines NAME read|write|replicate SPACE|* [SHA256]\n"
    "  --digests FILE       lines SHA256 NAME, for tokens that have no hash there\n"
    "  --plain              take tokens by plain HTTP from anybody, not only from loopback\n"
    "\n"
    "The gateway:\n"
    "  --gateway            put HAProxy in front: TLS and plain HTTP on one port, and rates\n"
    "  --certificate FILE   its certificate (PEM), with the key unless there is --key FILE\n"
    "  --site-certificate FILE\n"
    "                       a chain and key for clients that ask for one of its names\n"
    "  --rate N             requests of one token in 10 s (default: 20000)\n"
    "  --write-rate N       those of them that write (default: 10000)\n"
    "  --gateway-for HOST:PORT\n"
    "                       be only the gateway, before this HTTP service; may be repeated\n"
    "  --health-path PATH   where that service tells its health\n"
    "\n"
    "Replicas:\n"
    "  --primary HOST:PORT  follow that server, with the token in --primary-token FILE\n"
    "  --etcd HOST:PORT     keep the log in etcd, which has --etcd-quota-mib N (default: 2048)\n"
    "  --authority FILE     reach either by TLS, through the gateway, and trust this authority\n"
    "  --upstream-name NAME the name that its certificate must have (default: HOST)\n"
    "  --client-certificate FILE, --client-key FILE\n"
    "                       what to show there\n"
    "\n"
    "In place of serving:\n"
    "  --check              end with 0 if the server at --listen and --port is well\n"
    "  --probe              the same, and print whether it has the notes: ready, or why not\n"
    "  --count              print the number of notes in DIRECTORY\n"
    "  --snapshot           copy the notes to DIRECTORY/notes.snapshot, and print their number\n"
    "  --drop-snapshot      remove that copy, unless it is the only one\n"
    "  --help               print this text\n"
    "  --version            print the version\n";

/* An option, and where its value goes: one of the four pointers is set. */
struct rule {
    const char *name;
    bool *flag;
    const char **text;
    struct option_values *values;
    long *number, least, most;
};

__attribute__((format(printf, 1, 2), noreturn)) static void wrong_usage(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    fputs("memories-server: ", stderr);
    vfprintf(stderr, format, arguments);
    fputs("\nTry 'memories-server --help'.\n", stderr);
    va_end(arguments);
    exit(EXIT_USAGE);
}

static long parse_number(const struct rule *rule, const char *text)
{
    char *end = NULL;
    errno = 0;
    long number = strtol(text, &end, 10);
    if (errno || end == text || *end || number < rule->least || number > rule->most)
        wrong_usage("--%s: expected %ld to %ld, found: %s", rule->name, rule->least, rule->most, text);
    return number;
}

static void apply(const struct rule *rule, const char *value)
{
    if (rule->flag)
        *rule->flag = true;
    else if (rule->text)
        *rule->text = value;
    else if (rule->number)
        *rule->number = parse_number(rule, value);
    else if (rule->values->count < OPTION_VALUES_MAX)
        rule->values->items[rule->values->count++] = value;
    else
        wrong_usage("--%s: given more than %d times", rule->name, OPTION_VALUES_MAX);
}

static void read_arguments(int count, char **arguments, struct options *options, bool *help, bool *version)
{
    const struct rule rules[] = {
        { "listen", .text = &options->address },
        { "port", .number = &options->port, .least = 0, .most = 65535 },
        { "deployment", .text = &options->deployment },
        { "node", .text = &options->node },
        { "role", .text = &options->role },
        { "data", .text = &options->data },
        { "request-timeout", .number = &options->request_timeout_s, .least = 1, .most = 86400 },
        { "tokens", .text = &options->tokens },
        { "digests", .text = &options->digests },
        { "plain", .flag = &options->plain },
        { "gateway", .flag = &options->gateway },
        { "certificate", .text = &options->certificate },
        { "key", .text = &options->key },
        { "site-certificate", .text = &options->site_certificate },
        { "rate", .number = &options->rate, .least = 1, .most = RATE_MAX },
        { "write-rate", .number = &options->write_rate, .least = 1, .most = RATE_MAX },
        { "gateway-for", .values = &options->gateway_for },
        { "health-path", .text = &options->health_path },
        { "primary", .text = &options->primary },
        { "primary-token", .text = &options->primary_token },
        { "etcd", .text = &options->etcd },
        { "etcd-quota-mib", .number = &options->etcd_quota_mib, .least = 1, .most = 1 << 20 },
        { "authority", .text = &options->authority },
        { "upstream-name", .text = &options->upstream_name },
        { "client-certificate", .text = &options->client_certificate },
        { "client-key", .text = &options->client_key },
        { "check", .flag = &options->check },
        { "probe", .flag = &options->probe },
        { "count", .flag = &options->count },
        { "snapshot", .flag = &options->snapshot },
        { "drop-snapshot", .flag = &options->drop_snapshot },
        { "help", .flag = help },
        { "version", .flag = version },
    };
    /* Abbreviations that worked before other options began with the same letters. */
    static const char *const abbreviations[][2] = {
        { "p", "port" }, { "c", "check" }, { "h", "help" }, { "he", "help" }
    };
    struct option known[ARRAY_COUNT(rules) + ARRAY_COUNT(abbreviations) + 1] = { 0 }, *next = known;
    for (size_t i = 0; i < ARRAY_COUNT(rules); i++) {
        struct option option = { rules[i].name, rules[i].flag ? no_argument : required_argument, NULL, (int)i };
        *next++ = option;
        for (size_t k = 0; k < ARRAY_COUNT(abbreviations); k++)
            if (!strcmp(abbreviations[k][1], rules[i].name))
                *next++ = (struct option){ abbreviations[k][0], option.has_arg, NULL, option.val };
    }
    _Static_assert(ARRAY_COUNT(rules) < '?', "getopt_long's sign of an error is not the number of a rule");
    for (int found; (found = getopt_long(count, arguments, "", known, NULL)) != -1;) {
        if (found == '?') { /* getopt_long has said what is wrong */
            fputs("Try 'memories-server --help'.\n", stderr);
            exit(EXIT_USAGE);
        }
        apply(&rules[found], optarg);
    }
}

static void check_combinations(const struct options *options)
{
    bool is_front = options->gateway_for.count, has_gateway = options->gateway || is_front;
    const struct {
        bool is_wrong;
        const char *why;
    } checks[] = {
        { options->check + options->probe + options->count + options->snapshot + options->drop_snapshot > 1,
          "--check, --probe, --count, --snapshot and --drop-snapshot exclude each other" },
        { (options->snapshot || options->drop_snapshot) && !options->data,
          "--snapshot and --drop-snapshot need --data" },
        { options->count && !options->data, "--count needs --data" },
        { options->digests && !options->tokens, "--digests needs --tokens" },
        { options->primary && options->etcd, "--primary and --etcd exclude each other" },
        { !options->primary != !options->primary_token, "--primary and --primary-token need each other" },
        { is_front && (options_upstream(options) || options->data),
          "--gateway-for keeps no notes: it takes no --data, --primary or --etcd" },
        { options->health_path && !is_front, "--health-path needs --gateway-for" },
        { (options->certificate || options->site_certificate) && !has_gateway, "a certificate needs --gateway" },
        { (options->rate || options->write_rate) && !has_gateway, "--rate and --write-rate need --gateway" },
        { options->key && !options->certificate, "--key needs --certificate" },
        { options->authority && !(options->gateway && options_upstream(options)),
          "--authority needs --gateway, and --primary or --etcd" },
        { (options->upstream_name || options->client_certificate) && !options->authority,
          "--upstream-name and --client-certificate need --authority" },
        { options->client_key && !options->client_certificate, "--client-key needs --client-certificate" },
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

static void check_addresses(const struct options *options)
{
    if (!socket_is_address(options->address))
        wrong_usage("--listen: expected an IP address, found: %s", options->address);
    for (size_t i = 0; i < options->gateway_for.count; i++)
        check_endpoint("--gateway-for", options->gateway_for.items[i]);
    if (options->upstream_name && !endpoint_is_host(options->upstream_name))
        wrong_usage("--upstream-name: expected the name of a host, found: %s", options->upstream_name);
    if (options->health_path && !gateway_is_path(options->health_path))
        wrong_usage("--health-path: expected / and then letters, digits and / - . _ ~, found: %s",
                    options->health_path);
    if (!options_upstream(options))
        return;
    const char *option = options->primary ? "--primary" : "--etcd";
    struct endpoint upstream = check_endpoint(option, options_upstream(options));
    if (!options->authority && !endpoint_is_loopback(&upstream))
        wrong_usage("%s: %s is not on loopback, so it needs TLS: give --gateway and --authority", option,
                    upstream.host);
    if (options->authority && !options->upstream_name && upstream.family != AF_UNSPEC)
        wrong_usage("%s: HAProxy compares only a certificate's names, not its addresses: give --upstream-name", option);
}

void options_parse(int count, char **arguments, struct options *options)
{
    bool help = false, version = false;
    *options = (struct options){
        .address = "127.0.0.1",
        .port = 8000,
        .request_timeout_s = 10,
        .node = getenv("MEMORIES_NODE_NAME"),
        .etcd_quota_mib = 2048,
    };
    read_arguments(count, arguments, options, &help, &version);
    if (help || version) {
        fputs(help ? usage : "memories-server " MEMORIES_VERSION "\n", stdout);
        exit(EXIT_SUCCESS);
    }
    if (optind < count)
        wrong_usage("unexpected argument: %s", arguments[optind]);
    check_combinations(options);
    check_addresses(options);
}
