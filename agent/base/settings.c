/* settings.c - what the agent was told at its start, see settings.h */
#include "agent/base/settings.h"

#include "agent/base/log.h"

static void log_event(const struct memories_event *event, void *unused)
{
    if (event->kind == MEMORIES_EVENT_WARNING)
        log_line(LOG_WARNING, event->deployment, "%s", event->text);
}

memories_context *settings_new_context(const struct settings *settings, memories_error **error)
{
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.state_dir = settings->state_dir;
    options.plugin_path = settings->plugin_path;
    options.on_event = log_event;
    return memories_context_new(&options, error);
}
