/*
 * trial.c - tries a provider with a deployment of its own, from the first request to the last
 *
 * Whatever happens on the way, the last two steps delete what was created, and look whether anything is left.
 */
#include <stdlib.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/argument.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/config/config.h"
#include "core/context/context.h"
#include "sdk/trial/recorder.h"
#include "sdk/trial/trial_offer.h"
#include "sdk/trial/trial_steps.h"

/* After this time no new step begins, unless the caller has set a shorter limit. */
#define LIMIT_MS 3600000
/* More incidents are not reported. */
#define INCIDENTS_MAX 100

/* ---- The run ---- */

/* Keeps retries, failures and warnings: people read the report because of them. */
static void on_event(const struct memories_event *event, void *user_data)
{
    struct trial *trial = user_data;
    bool is_incident = event->kind == MEMORIES_EVENT_RETRY || event->kind == MEMORIES_EVENT_FAILED ||
                       event->kind == MEMORIES_EVENT_WARNING;
    if (is_incident && json_count(trial->incidents) < INCIDENTS_MAX)
        json_add(trial->incidents, json_parse(event->json, "an event", NULL));
    if (trial->on_event)
        trial->on_event(event, trial->user_data);
}

static bool cleans_up(const struct trial_step *step)
{
    return step->phase == TRIAL_REMOVES || step->phase == TRIAL_LOOKS_BACK;
}

/* Why a step does not begin; NULL: it does. */
static const char *reason_to_skip(struct trial *trial, const struct trial_step *step)
{
    if (step->phase == TRIAL_LOOKS_BACK)
        return trial->is_removed ? NULL : "nothing was removed";
    if (step->phase != TRIAL_DEPLOYS && !trial->id)
        return "nothing was deployed";
    if (cleans_up(step))
        return NULL;
    if (trial_is_cancelled(trial))
        return "stopped on request";
    if (clock_monotonic_ms() >= trial->until_ms)
        return "the time for the trial is over";
    return step->phase == TRIAL_USES && !trial->works ? "the deployment does not work" : NULL;
}

static int note_step(struct trial *trial, const struct trial_step *step, const char *status, const char *text,
                     int64_t began_ms, const memories_error *problem)
{
    json_object *entry = json_object_new_object();
    return json_add(trial->steps, entry) || json_set_string(entry, "name", step->name) ||
           json_set_string(entry, "status", status) || (text && json_set_string(entry, "text", text)) ||
           json_set_int(entry, "ms", clock_monotonic_ms() - began_ms) ||
           (problem && json_set(entry, "error", error_to_json(problem)));
}

static int take_step(struct trial *trial, const struct trial_step *step)
{
    memories_context *context = trial->context;
    int64_t began_ms = clock_monotonic_ms();
    const char *skipped = reason_to_skip(trial, step);
    if (skipped) {
        trial->failed = true; /* nobody knows whether it would have worked */
        return note_step(trial, step, "skipped", skipped, began_ms, NULL);
    }
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_FREE char *text = NULL;
    if (step->phase == TRIAL_REMOVES) /* the trial may have been cancelled before, and is removed all the same */
        atomic_store(&context->cancel, 0);
    context->patience_ms = cleans_up(step) ? 0 : trial->until_ms - began_ms;
    context_say(context, MEMORIES_EVENT_PHASE, trial->id, "trial", step->doing);
    int failed = step->run(trial, &text, &problem);
    bool is_lacking = memories_error_code(problem) == MEMORIES_UNSUPPORTED;
    trial->failed = trial->failed || (failed && !is_lacking);
    return note_step(trial, step,
                     !failed      ? "ok"
                     : is_lacking ? "skipped"
                                  : "failed",
                     failed ? memories_error_message(problem) : text, began_ms, problem);
}

/* Paths on this machine contain the user's name. */
static json_object *known_words(const memories_context *context)
{
    AUTO_JSON json_object *words = json_object_new_object();
    const char *home = secure_getenv("HOME");
    if (json_set_string(words, context->state_dir, "[state directory]") ||
        (home && home[0] && home[1] && json_set_string(words, home, "~")))
        return NULL;
    return STEAL(words);
}

/* The report, without anything that identifies the account or its user. */
static char *report(struct trial *trial, json_object *offer, int64_t began_ms)
{
    char began[CLOCK_TEXT_BYTES];
    clock_format(began_ms, false, began);
    AUTO_FREE char *abi = text_format("%u.%u", MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR);
    AUTO_JSON json_object *document = json_object_new_object();
    if (!abi || json_set_string(document, "memories", memories_version()) || json_set_string(document, "abi", abi) ||
        json_set_string(document, "began_at", began) || json_set_string(document, "deployment_id", trial->id) ||
        json_set_bool(document, "well", !trial->failed))
        return NULL;
    json_each_member(offer, name, value) {
        if (json_set(document, name, json_ref(value)))
            return NULL;
    }
    AUTO_FREE char *removes = trial->id && !trial->is_removed ? text_format("memories delete %s", trial->id) : NULL;
    if (json_set(document, "steps", json_ref(trial->steps)) ||
        json_set(document, "incidents", json_ref(trial->incidents)) ||
        json_set_string(document, "remove_with", removes))
        return NULL;
    AUTO_JSON json_object *anonymous = recorder_report(trial->recorder, document, trial->words);
    return anonymous ? json_text(anonymous) : NULL;
}

/* Programs repeat a cancellation until their call returns, and what was created must be removed all the same. So the
 * rest is done with a context that nobody else knows. Without memory for one, the caller's stays in use. */
static void use_own_context(struct trial *trial)
{
    memories_context *given = trial->context;
    const struct memories_context_options options = { .size = sizeof options,
                                                      .state_dir = given->state_dir,
                                                      .plugin_path = given->plugin_path,
                                                      .on_event = on_event,
                                                      .user_data = trial };
    memories_context *own = memories_context_new(&options, NULL);
    if (!own)
        return;
    own->isolated = json_copy(given->isolated);
    own->progress = given->progress;
    own->is_trying = true;
    recorder_attach(trial->recorder, own); /* without memory its calls are not recorded */
    trial->context = own;
}

/* The context belongs to the trial until it ends: all its calls share one progress, one time limit and one
 * cancellation. */
static char *run(struct trial *trial, json_object *offer, memories_error **error)
{
    memories_context *context = trial->context;
    int64_t began_ms = clock_now_ms(), patience_ms = context->patience_ms;
    trial->steps = json_object_new_array();
    trial->incidents = json_object_new_array();
    trial->words = known_words(context);
    trial->on_event = context->on_event;
    trial->user_data = context->user_data;
    context->on_event = on_event;
    context->user_data = trial;
    int failed = !trial->steps || !trial->incidents || !trial->words;
    for (size_t i = 0; !failed && i < TRIAL_STEPS; i++) {
        if (cleans_up(&trial_steps[i]) && trial->context == context)
            use_own_context(trial);
        failed = take_step(trial, &trial_steps[i]);
    }
    if (trial->context != context)
        memories_context_free(trial->context);
    trial->context = context;
    context->on_event = trial->on_event;
    context->user_data = trial->user_data;
    context->patience_ms = patience_ms;
    char *text = failed ? NULL : report(trial, offer, began_ms);
    if (!text) {
        error_no_memory(error);
        error_deployment(error, trial->is_removed ? NULL : trial->id);
    }
    json_object_put(trial->steps);
    json_object_put(trial->incidents);
    json_object_put(trial->words);
    free(trial->instance);
    free(trial->id);
    return text;
}

char *memories_trial(memories_context *context, const memories_config *given,
                     const struct memories_trial_options *options, memories_error **error)
{
    struct memories_trial_options known = MEMORIES_TRIAL_OPTIONS_INIT;
    context_begin(context);
    if (context_check(context, error) ||
        argument_options(&known, sizeof known, ARGUMENT_BYTES(struct memories_trial_options, flags), options,
                         "memories_trial_options", error) ||
        argument_flags(known.flags, MEMORIES_TRIAL_DRY_RUN, error))
        return NULL;
    AUTO_JSON json_object *cost = NULL;
    AUTO_CONFIG memories_config *config = trial_config(context, given, &cost, error);
    if (!config)
        return NULL;
    int64_t limit_ms = context->patience_ms ? context->patience_ms : LIMIT_MS;
    struct trial trial = { .context = context, .config = config, .until_ms = clock_monotonic_ms() + limit_ms };
    context->is_trying = true;
    AUTO_JSON json_object *offer = trial_offer(context, config, cost, limit_ms, error);
    char *text = NULL;
    if (offer && known.flags & MEMORIES_TRIAL_DRY_RUN) {
        text = json_text(offer);
        if (!text)
            error_no_memory(error);
    } else if (offer) {
        trial.recorder = recorder_new(given->config, RECORDER_BYTES);
        bool is_recorded = trial.recorder && !recorder_attach(trial.recorder, context);
        text = is_recorded ? run(&trial, offer, error) : error_null(error);
        recorder_detach(context);
        recorder_free(trial.recorder);
    }
    context->is_trying = false;
    return text;
}
