/* value.c - the route value: a measure over a place for each overpass, or its picture for one */
#include <string.h>

#include "common/base/clock.h"
#include "server/notes/filter.h"
#include "server/worker/stac/findings.h"
#include "server/worker/stac/sample.h"
#include "server/worker/stac/spans.h"

#define THREADS_MAX 4 /* that measure a series, with the request's own */
#define PNG_MEDIA_TYPE "image/png"
#define VALUES_MAX 100
#define PICTURE_SIDE_DEFAULT 256

struct order {
    struct question question;
    const struct measure *measure;
    bool is_picture;
    int64_t size;
    const char *outline_from; /* the parameter that names the outline; or NULL */
};

/* ---- Parameters ---- */

static int read_format(struct request *request, struct order *order)
{
    const char *format = request_parameter(request, "f"), *accepted = request_header(request, "Accept");
    if (format && strcmp(format, "png") && strcmp(format, "json"))
        return problem_invalid(&request->problem, "f", "there is no format \"%.60s\"; use json or png", format);
    /* A browser that asks for a page lists pictures too. */
    order->is_picture = format ? !strcmp(format, "png")
                               : accepted && strstr(accepted, PNG_MEDIA_TYPE) && !strstr(accepted, "text/html");
    order->size = PICTURE_SIDE_DEFAULT;
    int status = api_read_number(request, "size", 1, &order->size);
    if (!status && order->size > PICTURE_SIDE_MAX)
        return problem_invalid(&request->problem, "size", "a picture's width and height can be at most %d pixels",
                               PICTURE_SIDE_MAX);
    return status;
}

static int unknown_measure(const struct recipe *recipe, const char *name, struct problem *problem)
{
    AUTO_BUFFER struct buffer names = { 0 };
    for (size_t i = 0; i < recipe->measure_count; i++)
        buffer_printf(&names, "%s%s", i ? ", " : "", recipe->measures[i].name);
    if (names.failed)
        return problem_no_memory(problem);
    return problem_invalid(problem, "measure", "this source has no measure \"%.60s\"; it has %s", name, names.data);
}

static int read_measure(struct request *request, const struct recipe *recipe, struct order *order)
{
    const char *name = request_parameter(request, "measure");
    if (!recipe->measure_count)
        return problem_invalid(&request->problem, "measure",
                               "this source can only list satellite scenes; to compute measurements, set `preset` or "
                               "`measures` in the source's configuration");
    order->measure = name ? recipe_find_measure(recipe, name) : &recipe->measures[0];
    if (!order->measure)
        return unknown_measure(recipe, name, &request->problem);
    while (!name && !order->is_picture && order->measure->formula == FORMULA_COLOR &&
           order->measure < &recipe->measures[recipe->measure_count - 1])
        order->measure++;
    if (order->measure->formula == FORMULA_COLOR && !order->is_picture)
        return problem_invalid(
            &request->problem, "measure",
            "the measure \"%.60s\" produces only a picture, not a numeric value; request the picture "
            "with f=png",
            order->measure->name);
    return 0;
}

static int read_place(struct request *request, const char *place, struct order *order)
{
    struct question *question = &order->question;
    order->outline_from = !place ? NULL : request_parameter(request, "feature") ? "feature" : "memory";
    if (!place && !question->has_box)
        return problem_invalid(&request->problem, "bbox",
                               "a measurement needs a place: bbox=west,south,east,north, bbox=longitude,latitude, "
                               "feature=SOURCE/ID or memory=ID");
    if (!place)
        return 0;
    if (outline_read(place, &request->arena, &question->outline, &request->problem))
        return problem_within(&request->problem, "%s", order->outline_from);
    question->has_box = true;
    question->box = question->outline->box;
    return 0;
}

static int read_order(struct request *request, const struct recipe *recipe, const char *place, struct order *order)
{
    /* The server has waited for `revision`; here it is only repeated in links. */
    static const char *const known[] = { "measure", "bbox",  "feature", "memory", "revision", "datetime",
                                         "item",    "limit", "after",   "f",      "size",     NULL };
    struct question *question = &order->question;
    if (question_read(request, known, recipe->timeout_ms, question) || read_format(request, order) ||
        read_measure(request, recipe, order) || read_place(request, place, order))
        return request->problem.status;
    question->counts_overpasses = true;
    question->limit = order->is_picture ? 1 : question->limit < VALUES_MAX ? question->limit : VALUES_MAX;
    return 0;
}

/* ---- Answers ---- */

/* One for each overpass. Returns how many. */
static size_t prepare_samples(struct stac_source *source, const struct order *order, const struct findings *findings,
                              struct sample *samples)
{
    size_t count = 0;
    for (size_t first = 0; first < findings->count; first += samples[count++].overpass_count) {
        struct sample *sample = &samples[count];
        *sample = (struct sample){
            .source = source,
            .question = &order->question,
            .measure = order->measure,
            .overpass = &findings->scenes[first],
            .overpass_count = findings_overpass(findings, first),
        };
        sample->scene = overpass_choose(sample->overpass, sample->overpass_count, &order->question);
        sample_prepare(sample);
    }
    return count;
}

static int fail_with(struct request *request, const struct sample *sample)
{
    request->problem = sample->problem;
    return request->problem.status;
}

static bool is_of_configuration(const struct problem *problem)
{
    return !strcmp(problem->code, "out_of_reach") || !strcmp(problem->code, "unsupported_asset");
}

/* A problem that is not one scene's own: it is the question's or the worker's, or no scene is likely to be without. */
static const struct sample *find_common_failure(const struct sample *samples, size_t count, bool has_more)
{
    size_t failed_count = 0;
    for (size_t i = 0; i < count; i++) {
        const struct problem *problem = &samples[i].problem;
        if (problem->status == 400 || problem->status == 503)
            return &samples[i];
        failed_count += problem->status && (!has_more || is_of_configuration(problem));
    }
    bool is_first_page = count && samples->question->after.time_us == INT64_MAX;
    return is_first_page && failed_count == count ? samples : NULL;
}

struct series {
    struct sample *samples;
    size_t count;
    atomic_size_t next;
    atomic_bool is_refused; /* the question itself is wrong, as by a box that is too large */
};

static void *measure_samples(void *context)
{
    struct series *series = context;
    for (size_t i; !series->is_refused && (i = series->next++) < series->count;) {
        struct sample *sample = &series->samples[i];
        if (sample->is_done || (i && clock_monotonic_ms() >= sample->question->late_ms))
            continue;
        sample_measure(sample);
        if (sample->problem.status == 400)
            series->is_refused = true;
    }
    return NULL;
}

static bool is_for_next_page(const struct sample *sample)
{
    return !sample->is_done || sample->problem.status == 503 || sample->problem.status == 504;
}

/* Measures prepared samples, several at a time, as far as the time goes. Returns how many of them, from the first on,
 * have their statistics or a problem of their own. The others have run out of time, and are for the next page. The
 * first always counts, so that paging goes on. */
static size_t measure_series(struct sample *samples, size_t count)
{
    size_t open_count = 0;
    for (size_t i = 0; i < count; i++) {
        sample_recall(&samples[i]);
        open_count += !samples[i].is_done;
    }

    struct series series = { .samples = samples, .count = count };
    pthread_t helpers[THREADS_MAX - 1];
    size_t helper_count = 0;
    while (helper_count + 1 < open_count && helper_count + 1 < THREADS_MAX &&
           pthread_create(&helpers[helper_count], NULL, measure_samples, &series) == 0)
        helper_count++;
    measure_samples(&series);
    while (helper_count)
        pthread_join(helpers[--helper_count], NULL);

    size_t done_count = count ? 1 : 0;
    while (done_count < count && !is_for_next_page(&samples[done_count]))
        done_count++;
    return done_count;
}

static int answer_series(struct request *request, const struct stac_source *source, const struct order *order,
                         const struct findings *findings, struct sample *samples, size_t count)
{
    size_t done_count = measure_series(samples, count);
    bool has_more = findings->has_more || done_count < count;
    struct bookmark next = findings->next;
    if (done_count < count) {
        const struct item *last = samples[done_count].overpass - 1;
        next = (struct bookmark){ last->time_us, last->id };
    }
    const struct sample *failure = find_common_failure(samples, done_count, has_more);
    if (failure)
        return fail_with(request, failure);

    struct buffer *answer = &request->answer;
    buffer_add_member(answer, "{\"source\":", source->settings->name);
    buffer_add_member(answer, ",\"measure\":", order->measure->name);
    if (order->outline_from) {
        buffer_printf(answer, ",\"%s\":", order->outline_from);
        buffer_add_string(answer, request_parameter(request, order->outline_from));
    }
    box_add_member(answer, &order->question.box);
    buffer_add(answer, ",\"values\":[");
    for (size_t i = 0; i < done_count; i++) {
        buffer_add(answer, i ? "," : "");
        evidence_add_value(answer, &samples[i]);
    }
    buffer_add(answer, "]");
    question_add_links(request, has_more ? &next : NULL);
    buffer_add(answer, "}");
    return 0;
}

int stac_answer_value(struct stac_source *source, struct request *request, const char *place)
{
    struct order order;
    AUTO_FINDINGS struct findings findings = { 0 };
    if (read_order(request, &source->recipe, place, &order) ||
        findings_gather(source, &order.question, &findings, &request->problem))
        return request->problem.status;
    struct sample *samples = arena_take(&request->arena, order.question.limit, sizeof *samples);
    if (!samples)
        return problem_no_memory(&request->problem);
    size_t count = prepare_samples(source, &order, &findings, samples);
    if (!order.is_picture)
        return answer_series(request, source, &order, &findings, samples, count);
    if (!count)
        return problem_set(&request->problem, 404, "not_found",
                           "no scene of %.60s was found for this place and time; try %s datetime in the request",
                           source->recipe.collection, findings.has_more ? "an earlier" : "another");
    if (sample_draw(samples, (int)order.size, &request->answer))
        return fail_with(request, samples);
    request->content_type = PNG_MEDIA_TYPE;
    return 0;
}
