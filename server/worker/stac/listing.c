/* listing.c - the routes items and items/ID: scenes in short, as GeoJSON features */
#include "server/worker/stac/assets.h"
#include "server/worker/stac/findings.h"
#include "server/worker/stac/spans.h"

#define GEOJSON_MEDIA_TYPE "application/geo+json"

static void add_instant(struct buffer *answer, const char *name, int64_t instant_us)
{
    char text[INSTANT_BYTES];
    buffer_printf(answer, ",\"%s\":", name);
    buffer_add_string(answer, instant_write(instant_us, text) ? text : NULL);
}

static void add_properties(struct buffer *answer, const struct item *scene)
{
    buffer_add_member(answer, "\"properties\":{\"datetime\":", scene->datetime);
    if (scene->period.begins_us != scene->period.ends_us) {
        add_instant(answer, "start_datetime", scene->period.begins_us);
        add_instant(answer, "end_datetime", scene->period.ends_us);
    }
    buffer_add_member(answer, ",\"platform\":", scene->platform);
    buffer_add(answer, ",\"eo:cloud_cover\":");
    numbers_add(answer, &scene->cloud_cover, 1);
    buffer_add(answer, "}");
}

static void add_assets(struct buffer *answer, const struct recipe *recipe, const struct item *scene)
{
    const char *separator = "";
    buffer_add(answer, "\"assets\":{");
    for (size_t i = 0; i < recipe->band_count; i++) {
        if (!scene->assets[i].url)
            continue;
        buffer_add_member(answer, separator, recipe->bands[i]);
        buffer_add(answer, ":{\"href\":");
        link_add_shown(answer, scene->assets[i].url);
        buffer_add(answer, "}");
        separator = ",";
    }
    buffer_add(answer, "}");
}

static void add_feature(struct buffer *answer, const struct recipe *recipe, const struct item *scene)
{
    buffer_add_member(answer, "{\"type\":\"Feature\",\"id\":", scene->id);
    buffer_add_member(answer, ",\"collection\":", recipe->collection);
    if (scene->has_box)
        box_add_member(answer, &scene->box);
    buffer_printf(answer, ",\"geometry\":%s,", scene->footprint ? scene->footprint : "null");
    add_properties(answer, scene);
    buffer_add(answer, ",");
    add_assets(answer, recipe, scene);
    buffer_add(answer, "}");
}

int stac_answer_items(struct stac_source *source, struct request *request)
{
    static const char *const known[] = { "bbox", "datetime", "limit", "after", NULL };
    struct question question;
    AUTO_FINDINGS struct findings findings = { 0 };
    if (question_read(request, known, source->recipe.timeout_ms, &question) ||
        findings_gather(source, &question, &findings, &request->problem))
        return request->problem.status;

    struct buffer *answer = &request->answer;
    request->content_type = GEOJSON_MEDIA_TYPE;
    buffer_add(answer, "{\"type\":\"FeatureCollection\",\"features\":[");
    for (size_t i = 0; i < findings.count; i++) {
        buffer_add(answer, i ? "," : "");
        add_feature(answer, &source->recipe, &findings.scenes[i]);
    }
    buffer_printf(answer, "],\"numberReturned\":%zu", findings.count);
    if (findings.knows_matched)
        buffer_printf(answer, ",\"numberMatched\":%zu", findings.matched);
    question_add_links(request, findings.has_more ? &findings.next : NULL);
    buffer_add(answer, "}");
    return 0;
}

int stac_answer_item(struct stac_source *source, struct request *request, const char *id)
{
    struct question question;
    AUTO_FINDINGS struct findings findings = { 0 };
    int status = question_read(request, NULL, source->recipe.timeout_ms, &question);
    question.id = id;
    if (status || findings_gather(source, &question, &findings, &request->problem))
        return request->problem.status;
    request->content_type = GEOJSON_MEDIA_TYPE;
    add_feature(&request->answer, &source->recipe, &findings.scenes[0]);
    return 0;
}
