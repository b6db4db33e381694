/* context.c - the calls that create, set up and free a context, and that interrupt the work of another */
#include "operations/context/context.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/path.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/user.h"
#include "operations/context/care_lock.h"
#include "operations/record/find.h"
#include "operations/shared/shared.h"

const char *memories_version(void)
{
    return PACKAGE_VERSION;
}

uint32_t memories_version_number(void)
{
    return MEMORIES_VERSION_NUMBER;
}

static char *default_state_dir(memories_error **error)
{
    const char *own = text_of_variable("MEMORIES_STATE_DIR"), *state = text_of_variable("XDG_STATE_HOME");
    const char *home = text_of_variable("HOME");
    if (own)
        return strdup(own);
    if (state && *state == '/') /* the XDG base directory specification says that relative paths are ignored */
        return text_format("%s/memories", state);
    AUTO_FREE char *own_home = home ? NULL : user_home(geteuid());
    if (!home)
        home = own_home;
    if (!home) {
        error_set(error, MEMORIES_FAILED, "can't locate the state directory: HOME is not set");
        error_hint(error, "set MEMORIES_STATE_DIR to a directory that you own");
        return NULL;
    }
    if (*home != '/') { /* each working directory would have records of its own */
        error_set(error, MEMORIES_INVALID, "can't locate the state directory: HOME is \"%s\", not an absolute path",
                  home);
        error_hint(error,
                   "correct HOME, or set MEMORIES_STATE_DIR to a directory that you own; with this HOME, "
                   "earlier versions stored their records in %s/.local/state/memories, relative to the working "
                   "directory",
                   home);
        return NULL;
    }
    return text_format("%s/.local/state/memories", home);
}

/* Makes a path absolute, because plugins and supervisors work in other directories. */
static char *absolute_path(const char *path)
{
    if (*path == '/')
        return strdup(path);
    AUTO_FREE char *here = getcwd(NULL, 0);
    return here ? text_format("%s/%s", here, path) : NULL;
}

#define SECONDS_MAX 86400

/* Reads a number of seconds from an environment variable that replaces the provider's value; 0: it is not set. */
static int read_seconds(const char *name, int64_t *ms, memories_error **error)
{
    const char *text = text_of_variable(name);
    char *end;
    long seconds = text ? strtol(text, &end, 10) : 0;
    *ms = (int64_t)seconds * 1000;
    if (!text || (!*end && seconds > 0 && seconds <= SECONDS_MAX))
        return 0;
    error_set(error, MEMORIES_INVALID, "\"%s\" is not a number of seconds from 1 to %d", text, SECONDS_MAX);
    error_where(error, "%s", name);
    error_hint(error, "unset the variable to use the provider's default timeout");
    return MEMORIES_INVALID;
}

/* A directory of such a name that exists may have deployments. */
static int refuse_address(const char *state_dir, memories_error **error)
{
    if (!path_is_address(state_dir) || access(state_dir, F_OK) == 0)
        return 0;
    return error_with_hint(error, MEMORIES_INVALID,
                           "set --state-dir or MEMORIES_STATE_DIR to a local path; if the value is a local path, put "
                           "./ before it",
                           "the state directory must be on this machine, but its name looks like a URL");
}

memories_context *memories_context_new(const struct memories_context_options *options, memories_error **error)
{
    struct memories_context_options known = MEMORIES_CONTEXT_OPTIONS_INIT;
    if (ARGUMENT_OPTIONS(memories_context_options, user_data, &known, options, error) ||
        argument_flags(known.flags, 0, error))
        return NULL;
    int64_t operation_timeout_ms, consistent_after_ms;
    AUTO_FREE char *state_dir = known.state_dir ? strdup(known.state_dir) : default_state_dir(error);
    if (!state_dir || refuse_address(state_dir, error) ||
        read_seconds("MEMORIES_OPERATION_TIMEOUT_S", &operation_timeout_ms, error) ||
        read_seconds("MEMORIES_CONSISTENT_AFTER_S", &consistent_after_ms, error))
        return NULL;
    memories_context *context = calloc(1, sizeof *context);
    if (context) {
        context->process = getpid();
        context->care_lock_fd = -1;
        pthread_mutex_init(&context->event_lock, NULL);
        context->state_dir = absolute_path(state_dir);
        context->plugin_path = known.plugin_path ? strdup(known.plugin_path) : NULL;
        context->on_event = known.on_event;
        context->operation_timeout_ms = operation_timeout_ms;
        context->consistent_after_ms = consistent_after_ms;
        context->user_data = known.user_data;
    }
    if (!context || !context->state_dir || (known.plugin_path && !context->plugin_path)) {
        memories_context_free(context);
        return error_null(error);
    }
    return context;
}

const char *memories_context_state_dir(const memories_context *context)
{
    return context ? context->state_dir : NULL;
}

void memories_context_set_timeout(memories_context *context, uint32_t seconds)
{
    if (context)
        context->patience_ms = (int64_t)seconds * 1000;
}

void memories_context_set_busy_timeout(memories_context *context, uint32_t seconds)
{
    if (context)
        context->busy_patience_ms = (int64_t)seconds * 1000;
}

void memories_context_set_reveal(memories_context *context, int reveal)
{
    if (context)
        context->reveals = reveal != 0;
}

void memories_context_free(memories_context *context)
{
    if (!context)
        return;
    /* After fork() the threads of the HTTP client exist only in the other process, and only that one may close the
     * database. */
    if (context->process == getpid()) {
        shared_close(context);
        http_client_free(context->http);
        store_close(context->store);
        pthread_mutex_destroy(&context->event_lock);
    }
    care_lock_release(context);
    json_object_put(context->purpose.remark);
    text_wipe(&context->state_passphrase);
    free(context->state_address);
    free(context->state_dir);
    free(context->plugin_path);
    json_object_put(context->isolated);
    context_free_plugins(context);
    free(context);
}

int memories_interrupt(memories_context *context, const char *id, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (context) /* not context_begin: a cancellation stays */
        context->calls++;
    AUTO_JSON json_object *record = find_record(context, id, &problem);
    if (record)
        store_lease_interrupt(find_store(context, record_id(record)), record_id(record), &problem);
    return error_move(error, STEAL(problem));
}
