/* agent.c - `memories agent`: lets the program memories-agent take over, with the same options */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/command.h"
#include "cli/passphrase.h"
#include "cli/report.h"
#include "common/base/cleanup.h"
#include "common/product/installation.h"

/* What the agent calls itself in messages about its options, and what ps shows. */
#define AGENT_NAME "memories agent"

/* The agent's argv, with each option written in full. NULL: no memory. */
static char **arguments_new(const struct settings *settings)
{
    char **arguments = calloc(settings->sequence_count + 2, sizeof *arguments);
    bool is_whole = arguments && (arguments[0] = strdup(AGENT_NAME));
    for (size_t i = 0; is_whole && i < settings->sequence_count; i++) {
        const char *name = option_descriptions[settings->sequence[i].id].name, *value = settings->sequence[i].value;
        arguments[i + 1] = text_format("--%s%s%s", name, value ? "=" : "", value ? value : "");
        is_whole = arguments[i + 1];
    }
    if (is_whole)
        return arguments;
    text_free_list(arguments);
    return NULL;
}

int run_agent(struct program *program)
{
    AUTO_FREE char *path = text_format("%s/memories-agent", installed_helpers().path);
    AUTO_FREE char **environment = passphrase_environment();
    char **arguments = path && environment ? arguments_new(&program->settings) : NULL;
    if (!arguments)
        return report_no_memory(program);
    execve(path, arguments, environment);
    int reason = errno;
    text_free_list(arguments);
    return report_problem(program, EXIT_FAILED, MISSING_HELPER_HINT("memories"), "%s: can't run the agent: %s", path,
                          strerror(reason));
}
