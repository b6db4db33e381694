/*
 * main.c - the program memories-watchdog, which starts again what a command had stopped when it was cut off
 *
 * The library leaves it as the way back where no script on a node can be one (operations/node/watchdog.h). It gives way
 * to people's commands, and does nothing if somebody has worked on the deployment since.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <memories/care.h>
#include <memories/state.h>

enum { ID = 1, REVISION, STATE_DIR, PLUGIN_PATH, NODES };

/* The command may hold its lease for some more seconds. */
#define TRIES 20

/* Switches these nodes on; without any, it resumes the work. The state's place may be what has cut the command off. */
static void start(memories_context *context, const char *id, const char *const *nodes, memories_error **error)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.flags = MEMORIES_RESTART_AT_ONCE;
    options.nodes = nodes;
    memories_deployment_free(*nodes ? memories_restart(context, id, &options, MEMORIES_FROM_CACHE, error)
                                    : memories_resume(context, id, MEMORIES_FROM_CACHE, error));
}

static void insist(memories_context *context, char **arguments, memories_error **error)
{
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    purpose.program = "watchdog";
    purpose.reason = "starting what an interrupted command has stopped";
    purpose.revision = strtoull(arguments[REVISION], NULL, 10);
    if (memories_context_set_purpose(context, &purpose, error))
        return;
    for (int left = TRIES;; sleep(1)) {
        start(context, arguments[ID], (const char *const *)arguments + NODES, error);
        if (!*error || memories_error_code(*error) != MEMORIES_BUSY || !--left)
            return;
        memories_error_free(*error);
        *error = NULL;
    }
}

int main(int count, char **arguments)
{
    if (count < NODES) {
        fputs("memories-watchdog is started by memories, with: ID REVISION STATE_DIR PLUGIN_PATH [NODE]...\n", stderr);
        return 2;
    }
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.state_dir = arguments[STATE_DIR];
    options.plugin_path = *arguments[PLUGIN_PATH] ? arguments[PLUGIN_PATH] : NULL;
    memories_error *error = NULL;
    memories_context *context = memories_context_new(&options, &error);
    if (context)
        insist(context, arguments, &error);
    int code = error ? EXIT_FAILURE : EXIT_SUCCESS;
    if (error)
        fprintf(stderr, "memories-watchdog: %s\n", memories_error_message(error));
    memories_error_free(error);
    memories_context_free(context);
    return code;
}
