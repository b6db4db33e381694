/* main.c - memories-gateway: the reverse proxy of a node, with its sites' certificates */
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/product/gateway.h"
#include "common/product/shipped_version.h"
#include "common/product/wrap.h"
#include "common/service/program/command_line.h"
#include "common/service/program/sockets.h"
#include "node/ingress/ingress.h"

static const char usage[] =
    "Usage: memories-gateway --ingress FILE [OPTION]…\nRun the reverse proxy of a node until SIGTERM or SIGINT: "
    "terminate TLS, order certificates,\nand hold requests while no application is available.\n\n" INGRESS_USAGE
    "  --listen ADDRESS     IP address to listen on (default: 127.0.0.1)\n  --port N             "
    "port of /healthz and /status, 0 for any free port (default: 8436)\n  --check              "
    "only check: exit with 0 if the gateway at --listen and --port is serving\n  "
    "--targets            like --check, but each route must also have a working target\n  "
    "--help               print this text\n  --version            print the version\n";

/* Prints the code of a failure. */
static int probe(const char *address, long port, struct problem *problem)
{
    struct health_answer answer;
    char route[HEALTH_HEADER_BYTES];
    if (socket_probe_health(address, port, &answer, problem))
        return problem->status;
    if (!*health_header(&answer, GATEWAY_NO_TARGET_HEADER, route))
        return 0;

    puts(PROBE_NO_TARGET);
    return FAIL(problem, "no backend (target) of port %s is healthy", route);
}

int main(int count, char **arguments)
{
    struct ingress_options options = { .drain_s = GATEWAY_DRAIN_S };
    const char *address = "127.0.0.1";
    long port = GATEWAY_CHECK_PORT;
    bool only_checks = false, only_probes = false;
    const struct option_rule rules[] = {
        INGRESS_OPTION_RULES(options),
        { "listen", .text = &address },
        { "port", .number = &port, .least = 0, .most = 65535 },
        { "check", .flag = &only_checks },
        { "targets", .flag = &only_probes },
    };
    const struct command_line line = { GATEWAY_PROGRAM, usage, rules, ARRAY_COUNT(rules), SHIPPED_VERSION, NULL };
    command_line_read(&line, count, arguments);
    if (!options.file && !only_checks && !only_probes)
        wrong_usage("--ingress FILE is required");
    command_line_check_address("--listen", address);
    command_line_check_address("--proxy-from", options.proxy_from);

    struct problem problem;
    struct health_answer answer;
    int failed;
    if (only_probes)
        failed = probe(address, port, &problem);
    else if (only_checks)
        failed = socket_check_health(address, port, &answer, &problem);
    else
        failed = ingress_run(&options, address, port, &problem);
    if (!failed)
        return EXIT_SUCCESS;

    wrap_printf(stderr, GATEWAY_PROGRAM ": %s\n", problem.message);
    return EXIT_FAILURE;
}
