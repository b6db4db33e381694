/* options.c - the command line of memories-worker, see serve.h */
#include "server/worker/main/serve.h"

#include "common/base/cleanup.h"
#include "common/product/shipped_version.h"
#include "common/service/program/command_line.h"

#define MEMORY_MIB_LEAST 64
#define MEMORY_MIB_MOST (1 << 20)

static const char usage[] =
    "Usage: memories-worker --settings FILE --token FILE [OPTION]…\nRead maps and satellite data and query models "
    "for a memories-server, until SIGTERM or SIGINT.\n\n  --settings FILE      the sources and models, as JSON\n  "
    "--token FILE         the file with the only token that the worker accepts\n  --cache DIRECTORY    the only "
    "directory the worker writes to (default: a temporary directory)\n  --listen ADDRESS     IP address to listen on "
    "(default: 127.0.0.1)\n  --port N             TCP port, 0 for any free port (default: 8001)\n  "
    "--plain              accept the token over plain HTTP from any address, not only loopback\n  --memory-mib "
    "N       memory limit (default: no limit)\n  --gateway            run HAProxy in front, for TLS\n  --certificate "
    "FILE   the gateway's certificate (PEM), and its key unless --key FILE is set\n\nOther actions, instead of "
    "serving:\n  --check              read the settings, and open the sources that are files\n  --probe              "
    "print \"ready\" and exit with 0 if the worker at --listen and --port is healthy\n  --help               print "
    "this text\n  --version            print the version\n";

static void check(const struct options *options)
{
    if (options->check && options->probe)
        wrong_usage("--check and --probe are mutually exclusive");
    if (!options->probe && !options->settings)
        wrong_usage("--settings is missing");
    if (!options->probe && !options->check && !options->token)
        wrong_usage("--token is missing");
    if (options->gateway != (options->certificate != NULL))
        wrong_usage("--gateway and --certificate must be given together");
    if (options->key && !options->certificate)
        wrong_usage("--key needs --certificate");
    command_line_check_address("--listen", options->address);
}

void options_parse(int count, char **arguments, struct options *options)
{
    *options = (struct options){ .address = "127.0.0.1", .port = 8001 };
    const struct option_rule rules[] = {
        { "settings", .text = &options->settings },
        { "token", .text = &options->token },
        { "cache", .text = &options->cache },
        { "listen", .text = &options->address },
        { "port", .number = &options->port, .least = 0, .most = 65535 },
        { "plain", .flag = &options->plain },
        { "memory-mib", .number = &options->memory_mib, .least = MEMORY_MIB_LEAST, .most = MEMORY_MIB_MOST },
        { "gateway", .flag = &options->gateway },
        { "certificate", .text = &options->certificate },
        { "key", .text = &options->key },
        { "check", .flag = &options->check },
        { "probe", .flag = &options->probe },
    };
    const struct command_line line = { "memories-worker", usage, rules, ARRAY_COUNT(rules), SHIPPED_VERSION, NULL };
    command_line_read(&line, count, arguments);
    check(options);
}
