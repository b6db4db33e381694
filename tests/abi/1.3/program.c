/* program.c - a program as it was written for memories with plugin ABI 1.3: that of 1.0, which goes on with what came with
 * 1.3; it is compiled against that release's headers and never changes */
#define main main_1_0
#include "../1.0/program.c"
#undef main

#include <memories/actions.h>
#include <memories/backups.h>
#include <memories/run.h>
#include <memories/state.h>

/* Frees a document, and prints it unless it has this part. */
static int has(char *document, const char *part)
{
    int found = document && strstr(document, part);
    if (document && !found)
        puts(document);
    memories_free(document);
    return found;
}

int main(int argc, char **argv)
{
    memories_error *error = NULL;
    if (main_1_0(argc, argv))
        return 1;
    memories_context *context = memories_context_new(NULL, &error);
    memories_config *config = context ? memories_config_load(context, argv[1], &error) : NULL;
    if (!config || memories_config_set_name(config, "visited", &error))
        return fail(error);
    memories_deployment *deployed = memories_deploy(context, config, 0, &error);
    if (!deployed || !has(memories_actions(context, "visited", &error), "enter a node") ||
        !has(memories_action(context, "visited", "visit", "{\"whom\": \"two\"}", 0, &error), "entered by 1.2, exit 0") ||
        !has(memories_backups_list(context, "frozen://shelf", &error), "frozen://shelf/of-1.3.backup") ||
        !has(memories_state(context, &error), "\"address\""))
        return fail(error);
    memories_deployment *deleted = memories_delete(context, "visited", 0, &error);
    if (!deleted || memories_job_command(context, "nobody", "nightly", &error) ||
        memories_error_code(error) != MEMORIES_NOT_FOUND)
        return fail(error);
    puts("well");
    memories_error_free(error);
    memories_deployment_free(deleted);
    memories_deployment_free(deployed);
    memories_config_free(config);
    memories_context_free(context);
    return 0;
}
