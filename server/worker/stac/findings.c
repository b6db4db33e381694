/*
 * findings.c - gathers scenes from a catalogue's pages, see findings.h
 *
 * A catalogue may ignore any filter, and the order, without saying so. So each item is tested again. If the items have
 * come newest first for long enough, the catalogue is believed, and pages are read only until the question is answered.
 * Otherwise all are read.
 */
#include "server/worker/stac/findings.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "server/worker/gdal/remote_file.h"
#include "server/worker/stac/assets.h"

#define PAGE_ITEMS_MIN 20
#define PAGE_ITEMS_MAX 100
#define ITEMS_MAX 10000
#define KEPT_BYTES_MAX ((size_t)16 << 20)
#define STEPS_TO_BELIEVE 6   /* to an older item, with none to a newer one; chance does that once in 5,040 times */
#define ITEMS_TO_BELIEVE 100 /* with fewer steps: some catalogues give hundreds of tiles one time */
#define OVERPASS_US (INT64_C(120) * 1000000)

struct gathering {
    struct stac_source *source;
    const struct question *question;
    struct findings *findings;
    size_t item_count, kept_bytes;
    int64_t last_time_us; /* of the last item, wanted or not */
    size_t older_steps, newer_steps;
    bool is_full;
};

void findings_clear(struct findings *findings)
{
    free(findings->scenes);
    arena_clear(&findings->arena);
    *findings = (struct findings){ 0 };
}

/* ---- Overpasses ---- */

/* The tiles of one overpass are seconds apart, and a satellite's next one is more than an hour away. */
static bool are_of_one_overpass(const struct item *newer, const struct item *older)
{
    if (!newer->platform || !older->platform)
        return newer->time_us == older->time_us && newer->platform == older->platform;
    return newer->time_us - older->time_us <= OVERPASS_US && !strcasecmp(newer->platform, older->platform);
}

size_t findings_overpass(const struct findings *findings, size_t first)
{
    size_t end = first + 1;
    while (end < findings->count && are_of_one_overpass(&findings->scenes[first], &findings->scenes[end]))
        end++;
    return end - first;
}

static bool is_processed_later(const struct item *one, const struct item *other)
{
    return islessgreater(one->baseline, other->baseline) ? one->baseline > other->baseline
                                                         : one->processed_us > other->processed_us;
}

double scene_coverage(const struct item *scene, const struct question *question)
{
    const struct outline *outline = question->outline;
    if (!outline)
        return item_coverage(scene, &question->box);
    size_t covered = 0;
    for (size_t i = 0; i < outline->probe_count; i++)
        covered += item_meets(scene, &outline->probes[i]);
    return (double)covered / (double)outline->probe_count;
}

const struct item *overpass_choose(const struct item *scenes, size_t count, const struct question *question)
{
    const struct item *best = scenes;
    double best_coverage = count > 1 ? scene_coverage(best, question) : 1;
    for (size_t i = 1; i < count; i++) {
        double coverage = scene_coverage(&scenes[i], question);
        if (coverage > best_coverage || (coverage == best_coverage && is_processed_later(&scenes[i], best))) {
            best = &scenes[i];
            best_coverage = coverage;
        }
    }
    return best;
}

/* ---- Taking a page ---- */

static bool comes_after(const struct item *scene, const struct bookmark *bookmark)
{
    return scene->time_us != bookmark->time_us ? scene->time_us < bookmark->time_us
                                               : !bookmark->id || strcmp(scene->id, bookmark->id) < 0;
}

static bool answers(const struct item *scene, const struct question *question, const struct recipe *recipe)
{
    if (question->id)
        return !strcmp(scene->id, question->id);
    return scene->period.begins_us <= question->period.ends_us && question->period.begins_us <= scene->period.ends_us &&
           comes_after(scene, &question->after) && !(scene->cloud_cover > recipe->cloud_cover_max) &&
           (!question->has_box || item_meets(scene, &question->box));
}

static int take_item(struct gathering *gathering, struct json_span item, const char *page_url, struct problem *problem)
{
    struct stac_source *source = gathering->source;
    struct arena *arena = &gathering->findings->arena;
    struct item scene;
    struct item_parts parts;
    int status = item_read(item, arena, &scene, &parts, problem);
    if (status || !scene.id)
        return status;
    if (gathering->last_time_us != INT64_MAX) {
        gathering->older_steps += scene.time_us < gathering->last_time_us;
        gathering->newer_steps += scene.time_us > gathering->last_time_us;
    }
    gathering->last_time_us = scene.time_us;

    bool is_of_collection = !scene.collection || !strcmp(scene.collection, source->recipe.collection);
    if (is_of_collection)
        source->catalogue.has_collection = true;
    if (is_of_collection && answers(&scene, gathering->question, &source->recipe)) {
        struct asset_search search = { &source->recipe, &source->settings->reach, page_url };
        struct findings *findings = gathering->findings;
        if (assets_find(&search, &parts, arena, &scene, problem) ||
            !ARRAY_RESERVE(findings->scenes, findings->capacity, findings->count + 1))
            return problem_no_memory(problem);
        findings->scenes[findings->count++] = scene;
    }
    gathering->kept_bytes += scene.bytes;
    return 0;
}

static int compare_scenes(const void *one, const void *other)
{
    const struct item *a = one, *b = other;
    return a->time_us != b->time_us ? (a->time_us > b->time_us ? -1 : 1) : strcmp(b->id, a->id);
}

static int take_page(struct gathering *gathering, const struct paging *paging, struct problem *problem)
{
    struct json_reader reader = span_enter(paging->page.items, JSON_KIND_ARRAY);
    for (struct json_span item; span_next_item(&reader, &item);) {
        if ((gathering->is_full = gathering->item_count++ == ITEMS_MAX || gathering->kept_bytes > KEPT_BYTES_MAX))
            break;
        if (take_item(gathering, item, paging->url.data, problem))
            return problem->status;
    }
    /* Pages overlap if items are added while they are read. */
    gathering->findings->count = array_sort_unique(gathering->findings->scenes, gathering->findings->count,
                                                   sizeof *gathering->findings->scenes, compare_scenes);
    return 0;
}

/* ---- Deciding when to stop ---- */

/* The index of the first scene beyond the limit, or the count. */
static size_t end_of_limit(const struct findings *findings, const struct question *question)
{
    size_t end = 0;
    for (size_t taken = 0; taken < question->limit && end < findings->count; taken++)
        end += question->counts_overpasses ? findings_overpass(findings, end) : 1;
    return end;
}

static bool is_believed_sorted(const struct gathering *gathering)
{
    size_t least_steps = gathering->item_count >= ITEMS_TO_BELIEVE ? 1 : STEPS_TO_BELIEVE;
    return !gathering->newer_steps && gathering->older_steps >= least_steps;
}

/* Later pages may have more scenes of the last item's time, but no newer ones. */
static bool is_answered(const struct gathering *gathering)
{
    const struct findings *findings = gathering->findings;
    if (gathering->question->id)
        return findings->count;
    size_t end = end_of_limit(findings, gathering->question);
    return is_believed_sorted(gathering) && end < findings->count &&
           findings->scenes[end - 1].time_us > gathering->last_time_us;
}

/* Whether a client that is sent on from here asks the catalogue for less than this one has. */
static bool can_stop_early(const struct gathering *gathering)
{
    const struct question *question = gathering->question;
    return !question->id && is_believed_sorted(gathering) && gathering->last_time_us < question->after.time_us &&
           gathering->last_time_us < question->period.ends_us && gathering->last_time_us > question->period.begins_us;
}

static int stop_early(struct gathering *gathering, struct problem *problem)
{
    struct findings *findings = gathering->findings;
    if (!can_stop_early(gathering))
        return problem_set(problem, 502, "too_many_items",
                           "the catalogue %s does not sort or filter its items as requested, and has more items than "
                           "one request can read (%zu were read); use a smaller bbox or a shorter datetime range",
                           url_shown(gathering->source->catalogue.url).text, gathering->item_count);
    while (findings->count && findings->scenes[findings->count - 1].time_us <= gathering->last_time_us)
        findings->count--;
    findings->has_more = true;
    findings->next = (struct bookmark){ gathering->last_time_us, NULL };
    return 0;
}

static struct item_query query_for(const struct question *question, const struct recipe *recipe)
{
    struct item_query query = {
        .collection = recipe->collection,
        .period = { .begins_us = INT64_MIN, .ends_us = INT64_MAX },
        .id = question->id,
        .cloud_cover_max = NAN,
        .page_items = PAGE_ITEMS_MAX,
    };
    if (question->id)
        return query;
    query.box = question->has_box ? &question->box : NULL;
    query.cloud_cover_max = recipe->cloud_cover_max;
    query.period = question->period;
    /* A scene that lasts a while may begin before the period does. */
    int64_t after_us = question->after.time_us;
    if (after_us < query.period.ends_us)
        query.period.ends_us = after_us > query.period.begins_us ? after_us : query.period.begins_us;
    size_t wanted = (question->counts_overpasses ? 2 : 1) * question->limit + 2;
    query.page_items = wanted < PAGE_ITEMS_MIN ? PAGE_ITEMS_MIN : wanted < PAGE_ITEMS_MAX ? wanted : PAGE_ITEMS_MAX;
    return query;
}

static int read_pages(struct gathering *gathering, struct problem *problem)
{
    const struct question *question = gathering->question;
    struct item_query query = query_for(question, &gathering->source->recipe);
    AUTO_PAGING struct paging paging = { .catalogue = &gathering->source->catalogue,
                                         .deadline_ms = question->deadline_ms,
                                         .watched_fd = &question->client_fd };
    int status = paging_begin(&paging, &query, problem);
    while (!status && !(status = take_page(gathering, &paging, problem))) {
        if (paging.is_last && !gathering->is_full) {
            gathering->findings->knows_matched = question->after.time_us == INT64_MAX;
            return 0;
        }
        if (is_answered(gathering))
            return 0;
        if (gathering->is_full || paging.page_count == PAGES_MAX || paging.bytes > (size_t)SOURCE_BYTES_MAX ||
            (clock_monotonic_ms() >= question->late_ms && can_stop_early(gathering)))
            return stop_early(gathering, problem);
        status = paging_continue(&paging, problem);
    }
    return status == 504 && can_stop_early(gathering) ? stop_early(gathering, problem) : status;
}

static void cut_to_limit(struct findings *findings, const struct question *question)
{
    size_t end = end_of_limit(findings, question);
    findings->matched = findings->count;
    if (end == findings->count)
        return;
    findings->count = end;
    findings->has_more = true;
    findings->next = (struct bookmark){ findings->scenes[end - 1].time_us, findings->scenes[end - 1].id };
}

static int unknown_scene(const struct stac_source *source, const char *id, struct problem *problem)
{
    return problem_set(problem, 404, "not_found",
                       "the collection %.60s has no scene \"%.100s\"; /v1/sources/%s/items lists its scenes",
                       source->recipe.collection, id, source->settings->name);
}

int findings_gather(struct stac_source *source, const struct question *question, struct findings *findings,
                    struct problem *problem)
{
    if (question->id && !item_id_is_usable(question->id))
        return unknown_scene(source, question->id, problem);
    struct gathering gathering = {
        .source = source, .question = question, .findings = findings, .last_time_us = INT64_MAX
    };
    int status = slots_take(&source->searches, question->late_ms, problem);
    if (status)
        return status;
    status = read_pages(&gathering, problem);
    if (!status)
        status =
            catalogue_check_collection(&source->catalogue, source->recipe.collection, question->deadline_ms, problem);
    slots_give_back(&source->searches);
    if (status)
        return status;
    if (question->id && !findings->count)
        return unknown_scene(source, question->id, problem);
    cut_to_limit(findings, question);
    return 0;
}
