/* scale.c - the command scale: changes the number of nodes */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/work.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* Prints a line such as "New Worker Count: 8" for each number on the command line, and the status. */
static int print_scaling(struct program *program, json_object *deployment)
{
    const struct settings *settings = &program->settings;
    for (size_t i = 0; i < settings->size_count; i++) {
        const char *group = settings->sizes[i].group;
        json_object *count;
        if (json_object_object_get_ex(deployment, SHORT_TEXT(80, "%s_count", group), &count))
            printf("New %c%s Count: %s\n", toupper((unsigned char)*group), group + 1, json_object_get_string(count));
    }
    print_field("Scaling Status", json_get_string(deployment, "status"));
    return EXIT_OK;
}

/* "memories scale kv 5" does not say of which nodes. */
static int refuse_argument(struct program *program, const char *id, const char *text)
{
    if (*text && !text[strspn(text, "0123456789")])
        return report_usage(
            program,
            "scale: the number %s needs a node group. Write: memories scale %s --worker-nodes %s, or --manager-nodes "
            "%s, or --group NAME=%s",
            text, id, text, text, text);
    return report_usage(program, "scale: unexpected argument \"%s\"", text);
}

int run_scale(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    if (settings->argument_count > 1)
        return refuse_argument(program, settings->arguments[0], settings->arguments[1]);
    if (!settings->size_count)
        return report_usage(program, "scale needs a number of nodes: --worker-nodes, --manager-nodes or --group");
    work_begin(program);
    memories_deployment *deployment = memories_scale(program->context, settings->arguments[0], settings->sizes,
                                                     settings->size_count, program_common_flags(program), &error);
    int code = work_end(program, deployment, error);
    if (code == EXIT_OK)
        code = print_document(program, memories_deployment_json(deployment), print_scaling);
    memories_deployment_free(deployment);
    return code;
}
