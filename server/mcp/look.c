/* look.c - the tool `look`: chooses the sources, and asks them side by side, see tools.h */
#include "server/mcp/tools.h"

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "server/mcp/look_finding.h"

#define RESULT_BYTES ((size_t)48 << 10) /* all of it goes into a model's context */
#define SOURCES_MAX 24                  /* in one call, so that the share of each is of use */
#define HELPER_THREADS_MAX 3

struct survey {
    struct look look;
    struct finding *findings;
    size_t count;
    struct buffer unasked; /* the names of further sources, each after a space */
    atomic_size_t next;    /* that no thread has taken */
};

static void clear_survey(struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++)
        finding_clear(&survey->findings[i]);
    buffer_clear(&survey->unasked);
    buffer_clear(&survey->look.outline);
}

static void add_measure_names(struct buffer *text, const struct worker_source *source, struct arena *arena)
{
    struct json_reader reader = json_value_reader(source->measures);
    const char *separator = " (measures: ";
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return;
    for (struct json_span entry; json_reader_item(&reader) && json_reader_skip(&reader, &entry); separator = ", ")
        buffer_printf(text, "%s%s", separator, json_value_member_text(entry, "name", arena) ?: "");
    buffer_add(text, *separator == ',' ? ")" : "");
}

static int refuse_choice(struct request *request, const struct worker_source *sources, size_t count)
{
    AUTO_BUFFER struct buffer names = { 0 };
    if (!count)
        return problem_set(&request->problem, 404, "not_found", "this server has no maps and no satellite data");
    for (size_t i = 0; i < count; i++) {
        buffer_printf(&names, "%s%s", i ? ", " : "", sources[i].name);
        add_measure_names(&names, &sources[i], &request->arena);
    }
    if (names.failed)
        return problem_no_memory(&request->problem);
    return problem_set(&request->problem, 404, "not_found", "there is no such source or measure; the sources are %s",
                       names.data);
}

static int choose_sources(struct request *request, struct survey *survey)
{
    const char *wanted = survey->look.arguments.source;
    struct worker_source *sources;
    size_t count;
    if (worker_sources_list(request, &sources, &count))
        return request->problem.status;
    if (!(survey->findings = arena_take(&request->arena, count + 1, sizeof *survey->findings)))
        return problem_no_memory(&request->problem);
    for (size_t i = 0; i < count; i++) {
        struct finding *finding = &survey->findings[survey->count];
        if (wanted && strcmp(wanted, sources[i].name))
            continue;
        bool is_wanted = finding_init(finding, &survey->look, &sources[i]);
        if (is_wanted && survey->count == SOURCES_MAX)
            buffer_printf(&survey->unasked, " %s", sources[i].name);
        if (is_wanted && survey->count < SOURCES_MAX)
            survey->count++;
        else
            finding_clear(finding);
    }
    return survey->count ? 0 : refuse_choice(request, sources, count);
}

static int fetch_geometry(struct request *request, struct look *look)
{
    const char *name = look->arguments.feature, *slash = strchr(name, '/');
    const struct source_question question = {
        .source = arena_copy(&request->arena, name, (size_t)(slash - name)),
        .route = "items/",
        .id = slash + 1,
        .timeout_ms = SOURCE_PATIENCE_MS,
    };
    struct problem *problem = &request->problem;
    struct json_member members[] = { { .name = "geometry" }, { 0 } };
    AUTO_BUFFER struct buffer feature = { 0 };
    if (!question.source)
        return problem_no_memory(problem);
    if (worker_sources_ask(request, &question, &feature, problem))
        return problem_within(problem, "feature");
    if (json_members_take(json_value_in(&feature), members, NULL, problem))
        return worker_sources_misread(problem);
    if (members[0].value.length)
        buffer_add_bytes(&look->outline, members[0].value.bytes, members[0].value.length);
    return look->outline.failed ? problem_no_memory(problem) : 0;
}

/* Of a feature or a memory. One that is a point counts as the argument `point`, so that a radius gives it an area. */
static int find_place(struct request *request, struct look *look)
{
    const char *memory = look->arguments.memory;
    struct box box;
    if (!memory && !look->arguments.feature)
        return 0;
    if (memory ? worker_sources_find_place(request, memory, &look->outline) : fetch_geometry(request, look))
        return request->problem.status;
    if (!look->outline.length || !place_box(look->outline.data, &box))
        return problem_invalid(&request->problem, "feature",
                               "the feature has no geometry; give a point or a bbox instead");
    look_arguments_set_box(&look->arguments, box);
    if (box.west == box.east && box.south == box.north)
        buffer_clear(&look->outline);
    return 0;
}

static void *gather(void *context)
{
    struct survey *survey = context;
    for (size_t i; (i = survey->next++) < survey->count;)
        finding_gather(&survey->findings[i], &survey->look);
    return NULL;
}

/* What no further thread can be had for, this one does. */
static void gather_all(struct survey *survey)
{
    pthread_t threads[HELPER_THREADS_MAX];
    size_t started = 0;
    while (started < HELPER_THREADS_MAX && started + 1 < survey->count &&
           !pthread_create(&threads[started], NULL, gather, survey))
        started++;
    gather(survey);
    while (started)
        pthread_join(threads[--started], NULL);
}

static void add_hint(struct buffer *result, const struct survey *survey)
{
    AUTO_BUFFER struct buffer hint = { 0 };
    bool has_more = false, has_cut_feature = false;
    for (size_t i = 0; i < survey->count; i++) {
        has_more |= survey->findings[i].has_more;
        has_cut_feature |= survey->findings[i].has_cut_feature;
    }
    if (has_more)
        buffer_add(&hint, " To get more results from a source, repeat the call with that source's name in the argument "
                          "`source`, and pass the `after` value from its result; if the result has no `after`, use a "
                          "lower `limit`.");
    if (has_cut_feature)
        buffer_add(&hint, " Some properties are truncated. To see more of them, query one source with a lower limit; "
                          "GET /v1/sources/SOURCE/items/ID returns long values in full.");
    if (survey->unasked.length)
        buffer_printf(&hint,
                      " These sources were not queried; to query one, repeat the call with its name in `source`:%s",
                      survey->unasked.data);
    result->failed |= hint.failed || survey->unasked.failed;
    if (hint.length)
        buffer_add_member(result, ",\"hint\":", hint.data + 1);
}

int look_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png)
{
    __attribute__((cleanup(clear_survey))) struct survey survey = {
        .look = { .request = request, .deadline_ms = clock_monotonic_ms() + SOURCE_PATIENCE_MS },
    };
    struct look *look = &survey.look;
    if (look_arguments_parse(arguments, &request->arena, &look->arguments, &request->problem) ||
        choose_sources(request, &survey) || find_place(request, look))
        return request->problem.status;
    look->share_bytes = (RESULT_BYTES - MIN(survey.unasked.length, RESULT_BYTES / 2)) / survey.count;
    gather_all(&survey);

    const struct box *box = &look->arguments.box;
    buffer_printf(result, "{\"bbox\":[%.15g,%.15g,%.15g,%.15g],\"sources\":[", box->west, box->south, box->east,
                  box->north);
    for (size_t i = 0; i < survey.count; i++) {
        struct finding *finding = &survey.findings[i];
        bool has_only_picture = look->arguments.measure && !finding->measure;
        if (!png->length && (look->arguments.wants_picture || has_only_picture))
            finding_draw(finding, look, png);
        buffer_add(result, i ? "," : "");
        finding_write(result, finding, look);
    }
    buffer_add(result, "]");
    add_hint(result, &survey);
    buffer_add(result, "}");
    return 0;
}
