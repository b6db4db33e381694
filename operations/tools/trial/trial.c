/*
 * trial.c - tries a provider with deployments of its own, from the first request to the last
 *
 * Whatever happens on the way, the last two steps of each delete what was created, and look whether anything is left.
 */
#include <stdlib.h>

#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/config/config.h"
#include "operations/context/context.h"
#include "operations/tools/trial/recorder.h"
#include "operations/tools/trial/trial_offer.h"
#include "operations/tools/trial/trial_steps.h"

/* More incidents of one deployment are not reported. */
#define INCIDENTS_MAX 100
#define CONSOLE_MS 60000

/* What all deployments of a trial share. */
struct run {
    memories_context *context; /* the caller's */
    const struct trial_target *target;
    struct trial *trial; /* the present deployment, or NULL */
    int64_t until_ms;    /* the caller's limit, of clock_monotonic_ms; 0: there is none */
    bool is_cancelled;
    struct recorder *recorder;
    json_object *incidents;      /* the events about retries, failures and warnings */
    memories_event_fn *on_event; /* the caller's */
    void *user_data;
};

/* Keeps retries, failures and warnings: people read the report because of them. */
static void on_event(const struct memories_event *event, void *user_data)
{
    struct run *run = user_data;
    bool is_console = text_equals(event->operation, "console"); /* any line of one: see note_console */
    bool is_incident = event->kind == MEMORIES_EVENT_RETRY || event->kind == MEMORIES_EVENT_FAILED ||
                       (event->kind == MEMORIES_EVENT_WARNING && !is_console);
    if (run->trial && is_incident && run->trial->incident_count++ < INCIDENTS_MAX)
        json_add(run->incidents, json_parse(event->json, "an event", NULL));
    if (run->trial)
        phases_note(&run->trial->phases, event);
    if (run->on_event)
        run->on_event(event, run->user_data);
}

/* ---- The steps of the short trial, or of one stage ---- */

/* Their deployments. One that is not needed has no configuration, and no step. */
struct trials {
    struct trial of[TRIAL_ROLES];
};

static void trials_clear(struct trials *trials)
{
    for (size_t role = 0; role < TRIAL_ROLES; role++)
        trial_clear(&trials->of[role]);
}
#define AUTO_TRIALS __attribute__((cleanup(trials_clear)))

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
        return "the trial's time limit was reached";
    if (step->phase == TRIAL_DEPLOYS)
        return trial->used && !trial->used->works ? "the deployment that this stage depends on does not work" : NULL;
    if (!trial->works)
        return "the deployment does not work";
    return step->phase == TRIAL_USES_DATA && !trial->has_data ? "nothing was stored" : NULL;
}

static int note_step(struct trial *trial, const struct trial_step *step, const char *status, const char *text,
                     int64_t began_ms, const memories_error *problem)
{
    AUTO_JSON json_object *phases = phases_take(&trial->phases);
    json_object *entry = json_add_new_object(trial->steps);
    return json_fill(entry, JSON_TEXT("name", step->name), JSON_TEXT("status", status),
                     JSON_OPTIONAL_TEXT("text", text), JSON_INT("ms", clock_monotonic_ms() - began_ms),
                     JSON_OPTIONAL_REF("phases", phases)) ||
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
    context_set_limit(context, context->patience_ms);
    context_say(context, MEMORIES_EVENT_PHASE, trial->id, "trial", step->doing);
    int failed = step->run(trial, &text, &problem);
    /* Advice on how to go on with the deployment is of no use: it is about to be deleted. */
    if (problem && !cleans_up(step) && (problem->hint_needs_deployment || problem->code == MEMORIES_CANCELLED))
        free(STEAL(problem->hint));
    bool is_lacking = memories_error_code(problem) == MEMORIES_UNSUPPORTED && step->phase != TRIAL_REMOVES;
    trial->failed = trial->failed || (failed && !is_lacking);
    return note_step(trial, step,
                     !failed      ? "ok"
                     : is_lacking ? "skipped"
                                  : "failed",
                     failed ? memories_error_message(problem) : text, began_ms, problem);
}

/* Programs repeat a cancellation until their call returns, and what was created must be removed all the same. So the
 * rest is done with a context that nobody else knows. Without memory for one, the caller's stays in use. */
static memories_context *own_context(struct run *run)
{
    memories_context *given = run->context;
    const struct memories_context_options options = { .size = sizeof options,
                                                      .state_dir = given->state_dir,
                                                      .plugin_path = given->plugin_path,
                                                      .on_event = on_event,
                                                      .user_data = run };
    memories_context *own = memories_context_new(&options, NULL);
    if (!own)
        return given;
    own->isolated = json_copy(given->isolated);
    own->progress = given->progress;
    own->is_trying = true;
    recorder_attach(run->recorder, own); /* without memory its calls are not recorded */
    return own;
}

/* Keeps what the nodes have said, before they are deleted. Of two deployments that have failed, the first counts. */
static int note_console(struct trial *trial, json_object *found)
{
    if (json_get(found, "console"))
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    trial->context->patience_ms = CONSOLE_MS;
    json_object *lines = trial_console(trial, &problem);
    if (lines)
        return json_set(found, "console", lines);
    if (!problem || problem->code == MEMORIES_UNSUPPORTED)
        return 0;
    return json_set_new(found, "console_error", error_to_json(problem));
}

static int take_steps(struct run *run, struct trials *trials, const struct trial_step *steps, json_object *found)
{
    int failed = 0;
    memories_context *context = run->context;
    for (const struct trial_step *step = steps; step->name; step++) {
        struct trial *trial = run->trial = &trials->of[step->role];
        trial->context = context;
        run->is_cancelled = run->is_cancelled || trial_is_cancelled(trial);
        if (step->phase == TRIAL_REMOVES && trial->failed && trial->id && !run->is_cancelled)
            failed |= note_console(trial, found);
        if (cleans_up(step) && context == run->context)
            trial->context = context = own_context(run);
        if (!failed || cleans_up(step))
            failed |= take_step(trial, step);
    }
    if (context != run->context) {
        run->context->progress = context->progress;
        memories_context_free(context);
    }
    run->trial = NULL;
    return failed;
}

static void add_command(struct buffer *commands, const char *verb, const char *argument)
{
    if (argument)
        buffer_printf(commands, "%s%s%s", commands->length ? "; " : "", verb, argument);
}

/* trials: have their configurations. found: gets what the steps have found. */
static int try_deployments(struct run *run, struct trials *trials, const struct trial_step *steps, json_object *found,
                           memories_error **error)
{
    json_object *taken = json_set_new_array(found, "steps");
    for (size_t role = 0; role < TRIAL_ROLES; role++) {
        trials->of[role].recorder = run->recorder;
        trials->of[role].until_ms = run->until_ms ? run->until_ms : clock_monotonic_ms() + TRIAL_LIMIT_MS;
        trials->of[role].steps = taken;
    }
    int failed = !taken || take_steps(run, trials, steps, found);
    AUTO_BUFFER struct buffer removes = { 0 };
    const char *left = NULL;
    bool is_well = true;
    for (size_t role = TRIAL_ROLES; role--;) {
        const struct trial *trial = &trials->of[role];
        is_well = is_well && !trial->failed;
        if (trial->id && !trial->is_removed)
            add_command(&removes, "memories delete ", left = trial->id);
    }
    if (failed || !buffer_text(&removes) || json_set_string(found, "deployment_id", trials->of[TRIAL_MAIN].id) ||
        json_set_bool(found, "well", is_well) || json_set_new(found, "delays_ms", delays_of(taken)) ||
        json_set_string(found, "remove_with", left ? buffer_text(&removes) : NULL)) {
        error_no_memory(error);
        error_deployment(error, left);
        return MEMORIES_NO_MEMORY;
    }
    return 0;
}

static int try_short(struct run *run, json_object *found, memories_error **error)
{
    AUTO_TRIALS struct trials trials = { .of[TRIAL_MAIN].config = trial_short_config(run->target, error) };
    return trials.of[TRIAL_MAIN].config ? try_deployments(run, &trials, trial_short_steps, found, error)
                                        : MEMORIES_FAILED;
}

/* ---- The stages ---- */

static bool has_error(json_object *entry, int code)
{
    return json_says(json_get(entry, "error"), "code", memories_code_name(code));
}

/* Takes `why` over. */
static int note_not_tried(json_object *entry, json_object *why, memories_error **error)
{
    return json_fill(entry, JSON_NEW("error", why), JSON_TEXT("status", "not tried")) ? error_no_memory(error) : 0;
}

/* A plan can't see every quota, nor what the stage's other deployment will take. Returns the step's error, or NULL. */
static json_object *quota_refusal(const struct stage *stage, json_object *taken)
{
    for (size_t i = 0; i < json_count(taken); i++)
        if (stage->steps[i].phase == TRIAL_DEPLOYS && has_error(json_at(taken, i), MEMORIES_QUOTA))
            return json_get(json_at(taken, i), "error");
    return NULL;
}

static int try_stage(struct run *run, const struct stage *stage, json_object *entry, memories_error **error)
{
    AUTO_ERROR memories_error *obstacle = NULL;
    if (run->is_cancelled || atomic_load(&run->context->cancel))
        error_set(&obstacle, MEMORIES_CANCELLED, "stopped on request");
    else if (run->until_ms && clock_monotonic_ms() >= run->until_ms)
        error_set(&obstacle, MEMORIES_TIMEOUT, "the trial's time limit was reached");
    if (obstacle)
        return note_not_tried(entry, error_to_json(obstacle), error);
    json_object *described = trial_described(run->target, stage, json_get(entry, "fallback_reason") != NULL);
    AUTO_TRIALS struct trials trials = { 0 };
    for (enum trial_role role = 0; stage_has(stage, role); role++) {
        struct trial *trial = &trials.of[role];
        trial->described = described;
        trial->used = role == TRIAL_APP ? &trials.of[TRIAL_MAIN] : NULL;
        trial->config = trial_stage_config(run->target, stage, role, described, false, error);
        trial->changed = trial->config ? trial_stage_config(run->target, stage, role, described, true, error) : NULL;
        if (!trial->changed)
            return MEMORIES_FAILED;
    }
    if (try_deployments(run, &trials, stage->steps, entry, error))
        return MEMORIES_FAILED;
    json_object *refusal = json_get(entry, "remove_with") ? NULL : quota_refusal(stage, json_get(entry, "steps"));
    if (refusal)
        return note_not_tried(entry, json_copy(refusal), error);
    return json_set_string(entry, "status", json_get_bool(entry, "well", false) ? "ok" : "failed")
               ? error_no_memory(error)
               : 0;
}

/* All is well if each stage has worked that the provider has, and there was one. */
static int try_stages(struct run *run, json_object *found, memories_error **error)
{
    json_object *entries = json_get_array(found, "stages");
    AUTO_BUFFER struct buffer removes = { 0 };
    bool is_well = true;
    for (size_t i = 0; i < TRIAL_STAGES; i++) {
        json_object *entry = json_find(entries, "stage", trial_stages[i].name);
        if (json_says(entry, "status", "planned") && try_stage(run, &trial_stages[i], entry, error))
            return MEMORIES_FAILED;
        if (entry && !json_says(entry, "status", "ok") && !has_error(entry, MEMORIES_UNSUPPORTED))
            is_well = false;
        add_command(&removes, "", json_get_string(entry, "remove_with"));
    }
    if (json_set_bool(found, "well", is_well && json_find(entries, "status", "ok")) ||
        json_set_string(found, "remove_with", removes.length ? buffer_text(&removes) : NULL))
        return error_no_memory(error);
    return 0;
}

/* ---- The whole ---- */

/* The report, without anything that identifies the account or its user. */
static char *report(const struct run *run, json_object *found, int64_t began_ms)
{
    AUTO_FREE char *abi = text_format("%u.%u", MEMORIES_ABI_MAJOR, MEMORIES_ABI_MINOR);
    AUTO_JSON json_object *document = json_object_new_object();
    if (!abi || json_set_string(document, "memories", memories_version()) || json_set_string(document, "abi", abi) ||
        json_set_string(document, "began_at", CLOCK_TEXT(began_ms, false)) || json_set_all(document, found) ||
        json_set(document, "incidents", json_ref(run->incidents)))
        return NULL;
    AUTO_JSON json_object *anonymous = recorder_report(run->recorder, document);
    return anonymous ? json_text(anonymous) : NULL;
}

/* The context belongs to the trial until it ends: all its calls share one progress, one time limit and one
 * cancellation. What is found is added to the offer. */
static char *carry_out(memories_context *context, const struct trial_target *target, struct recorder *recorder,
                       json_object *offer, memories_error **error)
{
    int64_t began_ms = clock_now_ms(), patience_ms = context->patience_ms;
    AUTO_JSON json_object *incidents = json_object_new_array();
    if (!incidents)
        return error_null(error);
    struct run run = { .context = context,
                       .target = target,
                       .recorder = recorder,
                       .until_ms = patience_ms ? clock_monotonic_ms() + patience_ms : 0,
                       .incidents = incidents,
                       .on_event = context->on_event,
                       .user_data = context->user_data };
    context->on_event = on_event;
    context->user_data = &run;
    int failed = json_get(offer, "stages") ? try_stages(&run, offer, error) : try_short(&run, offer, error);
    context->on_event = run.on_event;
    context->user_data = run.user_data;
    context->patience_ms = patience_ms;
    if (failed)
        return NULL;
    char *text = report(&run, offer, began_ms);
    return text ? text : error_null(error);
}

static json_object *make_offer(memories_context *context, const struct trial_target *target, const char *const *stages,
                               memories_error **error)
{
    return stages ? trial_stages_offer(context, target, stages, error) : trial_short_offer(context, target, error);
}

static char *tell_offer(memories_context *context, const struct trial_target *target, const char *const *stages,
                        memories_error **error)
{
    AUTO_JSON json_object *offer = make_offer(context, target, stages, error);
    return json_result(offer, error);
}

/* The plans are recorded too: of a stage that is not tried, they are all that tells why. */
static char *try_target(memories_context *context, const struct trial_target *target, const char *const *stages,
                        memories_error **error)
{
    struct recorder *recorder = recorder_new(target->config->config, RECORDER_BYTES);
    bool is_recorded = recorder && !recorder_attach(recorder, context);
    AUTO_JSON json_object *offer = is_recorded ? make_offer(context, target, stages, error) : error_null(error);
    char *text = offer ? carry_out(context, target, recorder, offer, error) : NULL;
    recorder_detach(context);
    recorder_free(recorder);
    return text;
}

char *memories_trial(memories_context *context, const memories_config *given,
                     const struct memories_trial_options *options, memories_error **error)
{
    struct memories_trial_options known = MEMORIES_TRIAL_OPTIONS_INIT;
    context_begin(context);
    if (context_check(context, error) || ARGUMENT_OPTIONS(memories_trial_options, flags, &known, options, error) ||
        argument_flags(known.flags, MEMORIES_TRIAL_DRY_RUN, error))
        return NULL;
    struct trial_target target = { 0 };
    char *text = NULL;
    context->is_trying = true;
    if (!trial_target_open(&target, context, given, error))
        text = known.flags & MEMORIES_TRIAL_DRY_RUN ? tell_offer(context, &target, known.stages, error)
                                                    : try_target(context, &target, known.stages, error);
    context->is_trying = false;
    memories_config_free(target.config);
    return text;
}
