/*
 * trial_steps.c - the steps of a trial, see trial_steps.h
 *
 * They use the same calls as any other program, so that a trial finds what its user would have found.
 */
#include "operations/tools/trial/trial_steps.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "common/base/variadic.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/archive/source.h"
#include "operations/backup/restore_record.h"
#include "operations/config/config.h"
#include "operations/session/discover.h"
#include "operations/tools/trial/recorder.h"
#include "operations/tools/trial/trial_offer.h"

/* The pause between two looks for objects that a cloud may hide, or still show, for a while. */
#define LOOK_MS 2000
/* The same for logs, a status or a note. */
#define PAUSE_MS 5000

void trial_clear(struct trial *trial)
{
    if (trial->backup.directory) {
        directory_remove(trial->backup.directory, NULL);
        close(trial->backup.lock);
    }
    free(trial->backup.directory);
    free(trial->backup.file);
    memories_config_free(trial->config);
    memories_config_free(trial->changed);
    free(trial->instance);
    free(trial->id);
}

bool trial_is_cancelled(const struct trial *trial)
{
    return atomic_load(&trial->context->cancel) != 0;
}

bool trial_pause(const struct trial *trial, int64_t deadline_ms)
{
    int64_t now_ms = clock_monotonic_ms();
    if (now_ms >= deadline_ms || now_ms >= trial->until_ms)
        return false;
    clock_wait(PAUSE_MS, &trial->context->cancel);
    return !trial_is_cancelled(trial);
}

int trial_saw(char **text, memories_error **error, const char *format, ...)
{
    *text = VARIADIC_TEXT(format);
    return *text ? 0 : error_no_memory(error);
}

int trial_outcome(memories_deployment *deployment)
{
    int failed = deployment ? 0 : MEMORIES_FAILED;
    memories_deployment_free(deployment);
    return failed;
}

json_object *trial_document(char *text, memories_error **error)
{
    json_object *document = text ? json_parse(text, "a result in a trial", error) : NULL;
    memories_free(text);
    return document;
}

/* ---- What there is with the deployment's marks ---- */

static json_object *discover(struct trial *trial, memories_error **error)
{
    const memories_config *config = trial->config;
    AUTO_SESSION struct session *session =
        session_new(trial->context, trial->id, NULL, config->topology, config->provider, config->config, error);
    return session ? provider_discover(session->provider, session->instance, &session->environment, NULL, error) : NULL;
}

static size_t count_key(json_object *resources, const char *key)
{
    size_t count = 0;
    json_each(resources, resource)
        count += text_equals(resource_key(resource), key);
    return count;
}

/* Adds the key, and how many objects have it: "KEY (2 of them)". */
static void tell(struct buffer *text, const char *key, size_t count)
{
    buffer_printf(text, "%s%s", text->length ? ", " : "", key);
    if (count != 1)
        buffer_printf(text, " (%zu of them)", count);
}

/* Lists the resources that do not exist exactly once. recorded: those that have to exist; found: those that have the
 * deployment's tags. *marked: how many of the recorded ones have tags. New string, "" if all is right. */
static char *compare(const struct plugin *provider, json_object *recorded, json_object *found, size_t *marked)
{
    struct buffer text = { 0 };
    json_object *types = json_get_object(provider->description, "resource_types");
    *marked = 0;
    json_each(recorded, resource) {
        const char *key = resource_key(resource);
        if (!json_get_bool(json_get_object(types, resource_type(resource)), "discovered", true))
            continue;
        *marked += 1;
        if (count_key(found, key) != 1)
            tell(&text, key, count_key(found, key));
    }
    for (size_t i = 0; i < json_count(found); i++) {
        const char *key = json_get_string(json_object_array_get_idx(found, i), "key");
        if (key && !count_key(recorded, key))
            tell(&text, key, 1);
    }
    return buffer_take(&text);
}

/* Waits until the tagged objects are those on record (none, after a deletion), or until the cloud can't hide the
 * difference any longer. */
static int await_marks(struct trial *trial, size_t *marked, memories_error **error)
{
    memories_context *context = trial->context;
    const struct plugin *provider = context_provider(context, trial->config->provider, trial->config->config, error);
    AUTO_JSON json_object *recorded = provider ? store_resource_list(context->store, trial->id, error) : NULL;
    if (!recorded)
        return MEMORIES_FAILED;
    int64_t patience_ms = json_get_int(provider->description, "consistent_after_s", 0) * 1000;
    if (context->consistent_after_ms)
        patience_ms = context->consistent_after_ms;
    for (int64_t began_ms = clock_monotonic_ms();;) {
        AUTO_JSON json_object *answer = discover(trial, error);
        AUTO_FREE char *differences =
            answer ? compare(provider, recorded, json_get_array(answer, "resources"), marked) : NULL;
        if (!answer)
            return MEMORIES_FAILED;
        if (!differences)
            return error_no_memory(error);
        if (!*differences)
            return 0;
        if (clock_monotonic_ms() - began_ms >= patience_ms || trial_is_cancelled(trial))
            return error_set(error, MEMORIES_FAILED, "%s: %s",
                             json_count(recorded)
                                 ? "a search by the deployment's tags did not find each resource exactly once"
                                 : "still there",
                             differences);
        clock_wait(LOOK_MS, &context->cancel);
    }
}

/* ---- The steps ---- */

/* Notes the names by which the provider knows the account. They are on record with its choices. */
static int note_words(struct trial *trial)
{
    static const char *const names[] = { "account", "project", "subscription", "tenant" };
    AUTO_JSON json_object *record = trial->id ? store_deployment_find(trial->context->store, trial->id, NULL) : NULL;
    json_object *home = json_get_object(record_choices(record), "home");
    int failed = 0;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(names); i++) {
        const char *word = json_get_string(home, names[i]);
        failed = word && *word ? recorder_hide_account(trial->recorder, word) : 0;
    }
    return failed;
}

/* Checks that a change has not replaced the node. Takes `deployment` over. */
static int check_node(struct trial *trial, memories_deployment *deployment, const char *done, char **text,
                      memories_error **error)
{
    const char *instance = memories_deployment_instance_id(deployment);
    int failed = deployment ? 0 : MEMORIES_FAILED;
    if (!failed && instance && trial->instance && strcmp(instance, trial->instance) != 0)
        failed = error_set(error, MEMORIES_FAILED,
                           "the node was replaced unexpectedly: its instance is now %s instead of %s", instance,
                           trial->instance);
    memories_deployment_free(deployment);
    return failed ? failed : trial_saw(text, error, "%s", done);
}

int trial_deploy(struct trial *trial, char **text, memories_error **error)
{
    memories_context *context = trial->context;
    AUTO_ERROR memories_error *problem = NULL;
    if (trial->used && json_add_string(json_set_new_array(trial->config->config, "uses"), trial->used->id))
        return error_no_memory(error);
    context->losses = losses_new();
    if (!context->losses)
        return error_no_memory(error);
    memories_deployment *deployment = memories_deploy(context, trial->config, MEMORIES_KEEP_ON_FAILURE, &problem);
    size_t lost = losses_count(context->losses);
    losses_free(STEAL(context->losses));
    text_keep(&trial->instance, memories_deployment_instance_id(deployment));
    trial->works = deployment;
    const char *id = deployment ? memories_deployment_id(deployment) : memories_error_deployment_id(problem);
    bool failed = !text_keep(&trial->id, id);
    memories_deployment_free(deployment);
    if (failed || note_words(trial))
        return error_no_memory(error);
    if (!deployment)
        return error_move(error, STEAL(problem));
    return trial_saw(text, error, "the deployment works, although %zu API response%s dropped on purpose", lost,
                     lost == 1 ? " was" : "s were");
}

int trial_marks(struct trial *trial, char **text, memories_error **error)
{
    size_t marked;
    int failed = await_marks(trial, &marked, error);
    return failed ? failed
                  : trial_saw(text, error, "a search by tags found %zu resource%s, without duplicates", marked,
                              marked == 1 ? "" : "s");
}

int trial_stop(struct trial *trial, char **text, memories_error **error)
{
    memories_deployment *deployment = memories_stop(trial->context, trial->id, 0, error);
    memories_deployment *seen = deployment ? memories_show(trial->context, trial->id, error) : NULL;
    memories_deployment_free(deployment);
    const char *status = memories_deployment_status(seen);
    int failed = seen ? 0 : MEMORIES_FAILED;
    if (seen && strcmp(status, "stopped") != 0)
        failed = error_set(error, MEMORIES_FAILED, "the node was stopped, but its status is %s", status);
    memories_deployment_free(seen);
    return failed ? failed : trial_saw(text, error, "the node is off");
}

int trial_start(struct trial *trial, char **text, memories_error **error)
{
    return check_node(trial, memories_start(trial->context, trial->id, 0, error),
                      "the node works again, and was not replaced", text, error);
}

int trial_change(struct trial *trial, char **text, memories_error **error)
{
    json_object *workload = trial_workload("changed");
    /* The trial's own program need not be watched. */
    if (!workload || json_set(trial->config->config, "workload", workload) ||
        json_set_new(trial->config->config, "update", json_parse("{\"watch_s\": 0}", "a trial's update", NULL)))
        return error_no_memory(error);
    return check_node(trial, memories_update(trial->context, trial->id, trial->config, 0, error),
                      "the node runs the new workload, and was not replaced", text, error);
}

int trial_reconfigure(struct trial *trial, char **text, memories_error **error)
{
    if (json_equal(trial->config->config, trial->changed->config))
        return error_set(error, MEMORIES_UNSUPPORTED,
                         "there is nothing to change: this trial stage has no new settings for the node");
    memories_config *former = trial->config;
    trial->config = trial->changed;
    trial->changed = former;
    return check_node(trial, memories_update(trial->context, trial->id, trial->config, 0, error),
                      "the node has the new settings, and was not replaced", text, error);
}

static char *temporary_directory(memories_error **error)
{
    const char *temporary = text_of_variable("TMPDIR");
    AUTO_FREE char *directory = text_format("%s/memories-trial.XXXXXX", temporary ? temporary : "/tmp");
    if (!directory)
        return error_null(error);
    if (mkdtemp(directory))
        return STEAL(directory);
    error_set_errno(error, errno, "cannot create a temporary directory");
    return NULL;
}

/* If this process is killed, the next user of that place removes the directory. */
static int prepare_backup(struct trial *trial, memories_error **error)
{
    struct trial_backup *backup = &trial->backup;
    AUTO_FREE char *parent = restore_directory(trial->context, error);
    backup->directory = parent ? backup_private_directory(parent, &backup->lock, error) : NULL;
    if (!backup->directory)
        return MEMORIES_FAILED;
    backup->file = text_format("%s/backup", backup->directory);
    return backup->file ? 0 : error_no_memory(error);
}

int trial_back_up(struct trial *trial, char **text, memories_error **error)
{
    if (!trial->backup.directory && prepare_backup(trial, error))
        return MEMORIES_FAILED;
    AUTO_JSON json_object *backup =
        trial_document(memories_backup(trial->context, trial->id, trial->backup.file, NULL, error), error);
    if (!backup)
        return MEMORIES_FAILED;
    if (trial->has_data && (json_get_bool(backup, "empty", false) || json_get_bool(backup, "lost", false)))
        return error_set(error, MEMORIES_FAILED, "the backup lacks the data that was stored");
    trial->backup.rows = trial->rows;
    return trial_saw(text, error, "the backup has %lld bytes", (long long)json_get_int(backup, "bytes", 0));
}

/* Replaces the last node. */
int trial_replace(struct trial *trial, char **text, memories_error **error)
{
    AUTO_JSON json_object *record = store_deployment_find(trial->context->store, trial->id, error);
    if (!record)
        return MEMORIES_FAILED;
    json_object *all = record_nodes(record);
    const char *const nodes[] = { json_get_string(json_at(all, json_count(all) - 1), "name"), NULL };
    const struct memories_heal_options options = { .size = sizeof options, .nodes = nodes };
    if (trial_outcome(memories_heal(trial->context, trial->id, &options, 0, error)))
        return MEMORIES_FAILED;
    return trial_saw(text, error, "%s works on a new machine", nodes[0]);
}

/* A second context with an empty store. Everything else in the state directory is the same. */
static memories_context *forgetful_context(const struct trial *trial, const char *directory, memories_error **error)
{
    const struct memories_context_options options = { .size = sizeof options,
                                                      .state_dir = trial->context->state_dir,
                                                      .plugin_path = trial->context->plugin_path };
    memories_context *context = memories_context_new(&options, error);
    if (!context)
        return NULL;
    context->isolated = json_copy(trial->context->isolated);
    recorder_attach(trial->recorder, context); /* without memory its calls are not recorded */
    context->state_address = strdup("");
    context->store = context->state_address ? store_open(directory, NULL, error) : error_null(error);
    if (context->store)
        return context;
    memories_context_free(context);
    return NULL;
}

static int recover_with(struct trial *trial, memories_context *context, char **text, memories_error **error)
{
    memories_deployment *deployment = memories_recover(context, trial->id, trial->config, error);
    AUTO_FREE char *answer = deployment ? memories_plan_update(context, trial->id, trial->config, error) : NULL;
    memories_deployment_free(deployment);
    AUTO_JSON json_object *plan =
        answer ? json_parse(answer, "the plan for updating the recovered deployment", error) : NULL;
    if (!plan)
        return MEMORIES_FAILED;
    if (json_count(json_get_array(plan, "operations")))
        return error_set(error, MEMORIES_FAILED,
                         "the recovered deployment differs from the original deployment: an update would %s %s",
                         json_get_string(json_object_array_get_idx(json_get_array(plan, "operations"), 0), "operation"),
                         json_get_string(json_object_array_get_idx(json_get_array(plan, "operations"), 0), "key"));
    return trial_saw(text, error, "the deployment was recovered without its stored state, and is unchanged");
}

int trial_recover(struct trial *trial, char **text, memories_error **error)
{
    AUTO_FREE char *directory = temporary_directory(error);
    if (!directory)
        return MEMORIES_FAILED;
    memories_context *context = forgetful_context(trial, directory, error);
    int failed = context ? recover_with(trial, context, text, error) : MEMORIES_FAILED;
    memories_context_free(context);
    directory_remove(directory, NULL);
    return failed;
}

int trial_delete(struct trial *trial, char **text, memories_error **error)
{
    if (trial_outcome(memories_delete(trial->context, trial->id, 0, error)))
        return MEMORIES_FAILED;
    trial->is_removed = true;
    return trial_saw(text, error, "all recorded resources are removed");
}

int trial_look_again(struct trial *trial, char **text, memories_error **error)
{
    size_t marked;
    int failed = await_marks(trial, &marked, error);
    return failed ? failed : trial_saw(text, error, "no resource with the deployment's tags remains");
}
