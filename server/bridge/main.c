/* main.c - the program memories-mcp: a Memories Server's tools for clients of MCP that start a command */
#include <curl/curl.h>
#include <err.h>
#include <signal.h>

#include <memories/version.h>

#include "common/base/cleanup.h"
#include "common/product/commit.h"
#include "common/service/program/command_line.h"
#include "server/bridge/bridge.h"

static const char usage[] =
    "Usage: memories-mcp [OPTION]...\nRelay Model Context Protocol messages between standard input and output and a "
    "Memories Server.\n\n  --deployment ID    use the server of this deployment (default: the server given "
    "by\n                     MEMORIES_SERVER_URL, MEMORIES_SERVER_TOKEN and MEMORIES_CA_CERTIFICATE)\n  --state-dir "
    "DIR    the state directory that contains the deployment\n  --token-name NAME  use this token of "
    "server.gateway.tokens instead of the first\n  --space NAME       the space to use, if the token is valid for "
    "all spaces\n  --help, --version\n";

int main(int count, char **arguments)
{
    struct target_options options = { 0 };
    const struct option_rule rules[] = {
        { "deployment", .text = &options.deployment },
        { "state-dir", .text = &options.state_dir },
        { "token-name", .text = &options.token_name },
        { "space", .text = &options.space },
    };
    const struct command_line line = {
        "memories-mcp", usage, rules, ARRAY_COUNT(rules), MEMORIES_VERSION, source_commit,
    };
    command_line_read(&line, count, arguments);
    signal(SIGPIPE, SIG_IGN);
    if (curl_global_init(CURL_GLOBAL_DEFAULT))
        errx(EXIT_FAILURE, "can't initialize libcurl");
    struct problem problem;
    int status = bridge_run(&options, &problem);
    curl_global_cleanup();
    if (status)
        warnx("%s", problem.message);
    return status ? EXIT_FAILURE : EXIT_SUCCESS;
}
