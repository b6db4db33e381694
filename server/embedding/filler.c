/*
 * filler.c - gives the notes that lack an embedding theirs, see filler.h
 *
 * A status does not tell whether the model or a text is at fault: some endpoints answer a long text with 500, and a
 * text may even crash them. So after each failure the model gets a word that any model takes. As long as that fails,
 * the model is down. Otherwise the batch is halved, until one note is left; its text is shortened, and at last given
 * up. Only a model that calls a text too long is taken at its word.
 */
#include "server/embedding/filler.h"

#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"

#define BATCH_NOTES_MAX 64 /* with the longest vectors they fit into one transaction of etcd */
#define BATCH_NOTES_USUAL 16
#define CALL_TIMEOUT_MS 20000
#define QUICK_CALL_MS 1000 /* the queries of searches may have to wait behind a call */
static_assert(BATCH_NOTES_MAX <= CHANGES_MAX && CALL_TIMEOUT_MS < TURN_S * 1000,
              "a batch must fit in one transaction, and a call to the model must time out before this "
              "server's exclusive right to embed notes expires");

#define SWEEP_PAUSE_MS 2
#define TURN_PAUSE_MS 1000
#define PAUSE_MIN_MS 250
#define PAUSE_MAX_MS 60000

#define TRIAL_TEXT "test"

/* By a note's strikes. The first is about the 512 tokens that small models take. It comes twice, since the first strike
 * may be the beginning of an outage. */
static const size_t text_bytes_max[] = { 2000, 2000, 1000, 500, 250 };

void filler_clear(struct filler *filler)
{
    batch_clear(&filler->made);
}

static int64_t fail(struct filler *filler, int64_t retry_after_s)
{
    int64_t pause_ms = filler->pause_ms ? 2 * filler->pause_ms : PAUSE_MIN_MS;
    int64_t asked_ms = retry_after_s * 1000;
    filler->pause_ms = pause_ms < PAUSE_MAX_MS ? pause_ms : PAUSE_MAX_MS;
    return asked_ms > filler->pause_ms ? asked_ms : filler->pause_ms;
}

/* ---- The log ---- */

static int64_t write_made(struct filler *filler, struct problem *problem)
{
    struct batch *made = &filler->made;
    if (log_change(filler->log, made->changes, made->count, &(int64_t){ 0 }, problem))
        return fail(filler, 0);
    batch_clear(made);
    filler->pause_ms = 0;
    return 0;
}

/* The embeddings take over the arena, in which the notes lie. */
static int64_t keep(struct filler *filler, const struct embedding_call *call, struct arena *arena,
                    struct problem *problem)
{
    for (const struct note *note = call->notes; note != call->notes + call->count; note++) {
        struct change change = { .note = { .space = note->space,
                                           .id = note->id,
                                           .vector = note->vector,
                                           .dimensions = note->dimensions,
                                           .model = filler->model.mark },
                                 .is_embedding = true,
                                 .expected = note->revision };
        if (batch_add(&filler->made, &change, problem)) {
            batch_clear(&filler->made);
            return fail(filler, 0);
        }
    }
    filler->made.arena = *arena;
    *arena = (struct arena){ 0 };
    return write_made(filler, problem);
}

/* ---- The model ---- */

static int64_t try_model(struct filler *filler, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct embedding_call call = { &(struct note){ .text = TRIAL_TEXT }, 1, sizeof TRIAL_TEXT, CALL_TIMEOUT_MS,
                                   .is_background = true };
    filler->doubts_model = model_embed(filler->relay, &filler->model, &call, &arena, problem);
    if (!filler->doubts_model)
        return 0;
    if (problem->status != 429) /* another server's model may work */
        log_end_turn(filler->log);
    return fail(filler, call.retry_after_s);
}

static size_t strikes_of(const struct filler *filler, const struct sweep *sweep)
{
    const struct note *note = sweep->notes;
    bool is_suspect = note->revision == filler->suspect.revision && note->position == filler->suspect.position;
    return sweep->count == 1 && is_suspect ? filler->strikes : 0;
}

static void report_refusal(const struct note *note, const struct problem *problem)
{
    fprintf(
        stderr,
        "memories-server: the note \"%s\" of the space %s can't be embedded, and is found by full-text search only: "
        "%s\n",
        note->id, note->space, problem->message);
}

static void adapt_batch(struct filler *filler, size_t count, int64_t took_ms)
{
    /* A small batch also grows if the time may be that of the way to the model. */
    int64_t quick_ms = count < BATCH_NOTES_USUAL ? CALL_TIMEOUT_MS / 4 : QUICK_CALL_MS;
    if (count == filler->batch_notes && took_ms < quick_ms)
        filler->batch_notes = 2 * count < BATCH_NOTES_MAX ? 2 * count : BATCH_NOTES_MAX;
    else if (count > BATCH_NOTES_USUAL && took_ms > 2 * QUICK_CALL_MS)
        filler->batch_notes = count / 2;
}

static int64_t embed(struct filler *filler, const struct sweep *sweep, struct arena *arena, struct problem *problem)
{
    size_t strikes = strikes_of(filler, sweep);
    struct embedding_call call = { sweep->notes, sweep->count, text_bytes_max[strikes], CALL_TIMEOUT_MS,
                                   .is_background = true };
    struct problem failure;
    int64_t began_ms = clock_monotonic_ms();
    if (!model_embed(filler->relay, &filler->model, &call, arena, &failure)) {
        adapt_batch(filler, call.count, clock_monotonic_ms() - began_ms);
        return keep(filler, &call, arena, problem);
    }
    if (call.count > 1)
        filler->batch_notes = call.count / 2;
    if (failure.status == 429 || failure.status == 409) { /* these say nothing about the texts */
        *problem = failure;
        return fail(filler, call.retry_after_s);
    }
    bool is_too_long = !strcmp(failure.code, "context_length_exceeded");
    filler->doubts_model = !is_too_long;
    if (call.count > 1)
        return call.retry_after_s * 1000;
    filler->suspect = (struct log_place){ call.notes->revision, call.notes->position };
    if (is_too_long && !strikes) /* the same text would fail again */
        strikes++;
    filler->strikes = (strikes + 1) % ARRAY_COUNT(text_bytes_max);
    if (filler->strikes)
        return call.retry_after_s * 1000;
    report_refusal(call.notes, &failure);
    call.notes->vector = NULL;
    return keep(filler, &call, arena, problem);
}

/* ---- The whole ---- */

static int sweep_on(struct filler *filler, struct sweep *sweep, struct arena *arena, struct problem *problem)
{
    sweep->behind = filler->behind;
    int status = store_sweep(filler->store, filler->model.mark, sweep, arena, problem);
    filler->behind = sweep->behind;
    return status;
}

int64_t filler_step(struct filler *filler, struct problem *problem)
{
    problem->status = 0;
    if (!log_figures(filler->log).is_in_touch)
        return PAUSE_MIN_MS;
    if (filler->made.count)
        return write_made(filler, problem);
    if (!filler->batch_notes)
        filler->batch_notes = BATCH_NOTES_USUAL;

    AUTO_ARENA struct arena arena = { 0 };
    struct note notes[BATCH_NOTES_MAX];
    struct sweep sweep = { .notes = notes, .limit = 1 };
    if (sweep_on(filler, &sweep, &arena, problem))
        return fail(filler, 0);
    if (!sweep.count)
        return sweep.is_done ? FILLER_IS_DONE : SWEEP_PAUSE_MS;

    bool is_mine;
    if (log_take_turn(filler->log, &is_mine, problem))
        return fail(filler, 0);
    if (!is_mine)
        return TURN_PAUSE_MS;
    if (filler->doubts_model)
        return try_model(filler, problem);
    sweep.limit = filler->batch_notes;
    /* The store may lack the last embeddings of this server, or of the one before it. */
    if (log_catch_up(filler->log, 0, problem) || sweep_on(filler, &sweep, &arena, problem))
        return fail(filler, 0);
    return sweep.count ? embed(filler, &sweep, &arena, problem) : 0;
}
