/*
 * main.c - the program memories-watchdog, which starts again what a command had stopped when it was cut off
 *
 * The library leaves it as the way back where no script on a node can be one (operations/node/watchdog.h). It gives way
 * to people's commands, and does nothing if somebody has worked on the deployment since.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <memories/care.h>
#include <memories/state.h>

#define PROGRAM "watchdog"
enum { ID = 1, REVISION, HOW_FAR, STATE_DIR, PLUGIN_PATH, ARGUMENTS };

/* A caller that lives on keeps its lease until that ends, which may take ten minutes in a shared state. */
#define TRIES 330
#define PAUSE_S 2

/* The state's place may be what has cut the command off, so the cache will do. */
static void resume(memories_context *context, char **arguments, memories_error **error)
{
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    purpose.program = PROGRAM;
    purpose.reason = "restarting the services that an interrupted command left stopped";
    purpose.revision = strtoull(arguments[REVISION], NULL, 10);
    if (memories_context_set_purpose(context, &purpose, error))
        return;
    uint32_t flags = MEMORIES_FROM_CACHE | (strcmp(arguments[HOW_FAR], "finish") ? MEMORIES_NO_WAIT : 0);
    for (int left = TRIES;; sleep(PAUSE_S)) {
        memories_deployment_free(memories_resume(context, arguments[ID], flags, error));
        if (!*error || !memories_error_holder(*error, NULL) || !--left)
            return;
        memories_error_free(*error);
        *error = NULL;
    }
}

int main(int count, char **arguments)
{
    if (count != ARGUMENTS) {
        fputs("memories-watchdog is only meant to be run by memories; its arguments are: ID REVISION "
              "finish|start STATE_DIR PLUGIN_PATH\n",
              stderr);
        return 2;
    }
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.state_dir = arguments[STATE_DIR];
    options.plugin_path = *arguments[PLUGIN_PATH] ? arguments[PLUGIN_PATH] : NULL;
    memories_error *error = NULL;
    memories_context *context = memories_context_new(&options, &error);
    if (context)
        resume(context, arguments, &error);
    int code = error ? EXIT_FAILURE : EXIT_SUCCESS;
    char text[MEMORIES_REMARK_BYTES_MAX];
    if (error) {
        snprintf(text, sizeof text, "could not finish an interrupted command: %s", memories_error_message(error));
        fprintf(stderr, "memories-watchdog: %s\n", text);
    }
    /* Nobody reads this program's output. */
    if (context && error && memories_error_code(error) != MEMORIES_BUSY &&
        memories_error_code(error) != MEMORIES_NOT_FOUND)
        memories_remark(context, arguments[ID], PROGRAM, text, NULL);
    memories_error_free(error);
    memories_context_free(context);
    return code;
}
