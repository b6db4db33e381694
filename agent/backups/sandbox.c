/* sandbox.c - the state directory in which proofs are made, see replica.h */
#include "agent/backups/replica.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>

#include <memories/state.h>

#include "agent/visit/visit.h"
#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/product/own_files.h"

#define INCIDENT "sandbox"
/* For the lease of an agent that was killed. */
#define BUSY_TIMEOUT_S 60
#define LOOK_MS 100

struct sandbox {
    const struct settings *settings;
    memories_context *context;
    const atomic_bool *is_ending;
    atomic_bool is_closing;
    pthread_t canceller;
};

static atomic_bool is_reserved;

bool sandbox_reserve(void)
{
    return !atomic_exchange(&is_reserved, true);
}

void sandbox_release(void)
{
    is_reserved = false;
}

/* Not in the agent's own directory: whoever removed that would lose the record of nodes that run. */
static char *directory_of(const struct settings *settings)
{
    return text_format("%s/agent-proof", settings->state_dir);
}

/* Its warnings would be about a deployment that the user does not know, so they go nowhere. It must not see shared
 * state, since all that it lists is deleted. */
static memories_context *new_context(const struct settings *settings, const char *directory, memories_error **error)
{
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.state_dir = directory;
    options.plugin_path = settings->plugin_path;
    memories_context *context = memories_context_new(&options, error);
    if (context && memories_context_set_state(context, "", NULL, error))
        memories_context_free(STEAL(context));
    return context;
}

/* ---- Removing it ---- */

static bool delete_all(memories_context *context, memories_error **error)
{
    memories_context_set_busy_timeout(context, BUSY_TIMEOUT_S);
    AUTO_JSON json_object *records = document_take(memories_records(context, error));
    json_each_while(records, record, !*error)
        memories_deployment_free(memories_delete(context, json_get_string(record, "id"), 0, error));
    return records && !*error;
}

/* The directory stays while anything is on record in it: nothing else could end these nodes. */
static bool clear_directory(const struct settings *settings, const char *directory, char **why)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_context *context = new_context(settings, directory, &error);
    bool is_deleted = context && delete_all(context, &error);
    memories_context_free(context);
    if (!is_deleted) {
        *why = error ? text_of_error(error) : NULL;
        return false;
    }
    int failed = fs_remove_tree(directory, NULL);
    if (failed)
        *why = strdup(strerror(failed));
    return !failed;
}

static bool clear(const struct settings *settings)
{
    const struct subject agent = { 0 };
    AUTO_FREE char *directory = directory_of(settings), *why = NULL;
    if (!directory)
        return false;
    if (access(directory, F_OK) != 0 || clear_directory(settings, directory, &why)) {
        incident_end(agent, INCIDENT);
        return true;
    }
    incident_begin(agent, INCIDENT,
                   "can't clean up after a restore test: %s (delete the deployments that `memories list --state-dir "
                   "%s` shows, and then that directory)",
                   why ? why : "out of memory", directory);
    return false;
}

static struct {
    const struct settings *settings;
    pthread_t thread;
    bool is_running;
} sweeper;

static void *sweep(void *unused)
{
    clear(sweeper.settings);
    sandbox_release();
    return NULL;
}

void sandbox_start(const struct settings *settings)
{
    sweeper.settings = settings;
    sandbox_reserve();
    sweeper.is_running = pthread_create(&sweeper.thread, NULL, sweep, NULL) == 0;
    if (!sweeper.is_running)
        sweep(NULL);
}

void sandbox_stop(void)
{
    if (sweeper.is_running)
        pthread_join(sweeper.thread, NULL);
    sweeper.is_running = false;
}

/* ---- Using it ---- */

/* The schedule cancels only the context of the visit. A cancellation counts for one call, so it is repeated. */
static void *cancel_at_end(void *argument)
{
    struct sandbox *sandbox = argument;
    for (; !sandbox->is_closing; poll(NULL, 0, LOOK_MS))
        if (*sandbox->is_ending)
            memories_cancel(sandbox->context);
    return NULL;
}

/* These two return 0 or an errno. */

static int make_directory(const struct settings *settings, const char *directory)
{
    AUTO_FREE char *key = text_format("%s/" STATE_KEY_FILE, settings->state_dir);
    AUTO_FREE char *link = text_format("%s/" STATE_KEY_FILE, directory);
    AUTO_FREE char *marker = text_format("%s/" RESTORE_TEST_MARKER, directory);
    if (!key || !link || !marker)
        return ENOMEM;

    int failed =
        FIRST_FAILURE(fs_make_directory(directory, 0700, FS_SYNC_NAME, NULL), fs_replace(marker, "", 0, 0600, 0, NULL));
    return !failed && symlink(key, link) != 0 ? errno : failed;
}

static int begin(struct sandbox *sandbox, const char *directory)
{
    sandbox->context = new_context(sandbox->settings, directory, NULL);
    int failed = sandbox->context ? pthread_create(&sandbox->canceller, NULL, cancel_at_end, sandbox) : ENOMEM;
    if (failed)
        memories_context_free(sandbox->context);
    return failed;
}

struct sandbox *sandbox_open(const struct settings *settings, const atomic_bool *is_ending, char **why)
{
    AUTO_FREE char *directory = directory_of(settings);
    AUTO_FREE struct sandbox *sandbox = calloc(1, sizeof *sandbox);
    if (!directory || !sandbox)
        return NULL;
    if (!clear(settings)) {
        *why = text_format("can't remove the files that an earlier restore test left in %s", directory);
        return NULL;
    }
    sandbox->settings = settings;
    sandbox->is_ending = is_ending;
    int failed = FIRST_FAILURE(make_directory(settings, directory), begin(sandbox, directory));
    if (!failed)
        return STEAL(sandbox);
    fs_remove_tree(directory, NULL);
    *why = text_format("can't set up %s: %s", directory, strerror(failed));
    return NULL;
}

memories_context *sandbox_context(const struct sandbox *sandbox)
{
    return sandbox->context;
}

void sandbox_close(struct sandbox *sandbox)
{
    sandbox->is_closing = true;
    pthread_join(sandbox->canceller, NULL);
    memories_context_free(sandbox->context);
    clear(sandbox->settings);
    free(sandbox);
}
