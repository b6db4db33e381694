/* agent.c - `memories agent`: lets the program memories-agent take over, with the same options */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/command.h"
#include "cli/passphrase.h"
#include "cli/report.h"
#include "common/base/array.h"
#include "common/base/child.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/installation.h"
#include "common/product/omission.h"

/* What the agent calls itself in messages about its options, and what ps shows. */
#define AGENT_NAME "memories agent"

int run_agent(struct program *program)
{
    struct omission omission;
    if (omission_of_program("memories-agent", &omission))
        return report_problem(program, EXIT_FAILED, omission.hint, "%s", omission.problem);

    AUTO_FREE char *path = text_format("%s/memories-agent", installed_helpers().path);
    AUTO_FREE char **environment = passphrase_environment();
    AUTO_JSON json_object *words = json_object_new_array(); /* with each option written in full */
    int failed = !path || !environment || json_add_string(words, AGENT_NAME);
    array_each_while(program->settings.sequence, program->settings.sequence_count, option, !failed)
        failed = json_add_format(words, "--%s%s%s", option_descriptions[option->id].name, option->value ? "=" : "",
                                 option->value ? option->value : "");
    AUTO_FREE const char **arguments = failed ? NULL : child_arguments(words);
    if (!arguments)
        return report_no_memory(program);
    execve(path, (char **)arguments, environment);
    return report_problem(program, EXIT_FAILED, MISSING_HELPER_HINT("memories"), "%s: can't run the agent: %s", path,
                          strerror(errno));
}
