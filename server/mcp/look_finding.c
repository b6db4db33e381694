/* look_finding.c - what one source says to the tool `look`, see look_finding.h */
#include "server/mcp/look_finding.h"

#include <stdio.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/utf8.h"
#include "common/service/json/json_value.h"
#include "server/mcp/tools.h"

#define PROPERTY_BYTES_MAX 400
#define CAPTION_SHARE 8      /* title and description may each take this fraction of a source's bytes */
#define PICTURE_MARGIN_M 500 /* around a place that is smaller than that */
#define PICTURE_SIZE "256"
#define PARAMETERS_MAX 8
#define BOX_BYTES 128

/* ---- Questions ---- */

struct query_parameters {
    struct parameter items[PARAMETERS_MAX];
    size_t count;
    char box[BOX_BYTES], limit[16];
    const struct buffer *note_place;
};

static void put(struct query_parameters *parameters, const char *name, const char *value)
{
    if (value)
        parameters->items[parameters->count++] = (struct parameter){ name, value };
}

static void write_box(struct query_parameters *parameters, struct box box)
{
    snprintf(parameters->box, sizeof parameters->box, "%.15g,%.15g,%.15g,%.15g", box.west, box.south, box.east,
             box.north);
}

static void put_box(struct query_parameters *parameters, struct box box)
{
    write_box(parameters, box);
    put(parameters, "bbox", parameters->box);
}

static void put_outline(struct query_parameters *parameters, const struct look *look)
{
    struct box box;
    place_box(look->outline.data, &box);
    write_box(parameters, box);
    put(parameters, "feature", look->arguments.feature);
    put(parameters, "memory", look->arguments.memory);
    parameters->note_place = look->arguments.memory ? &look->outline : NULL;
}

static int ask(struct finding *finding, const struct look *look, const char *route,
               const struct query_parameters *parameters, struct buffer *answer)
{
    const struct source_question question = {
        .source = finding->source->name,
        .route = route,
        .parameters = parameters->items,
        .parameter_count = parameters->count,
        .place = parameters->note_place,
        .timeout_ms = look->deadline_ms - clock_monotonic_ms(),
    };
    if (question.timeout_ms <= 0)
        return problem_set(&finding->problem, 504, "timeout",
                           "the call ran out of time before this source was queried; query this source alone");
    return worker_sources_ask(look->request, &question, answer, &finding->problem);
}

/* ---- Features ---- */

/* From this length on, nothing more is added to a list. */
static size_t list_bytes(const struct look *look)
{
    return look->share_bytes - 2 * (look->share_bytes / CAPTION_SHARE) - PROPERTY_BYTES_MAX;
}

/* A long value becomes a string with its beginning. */
static void add_value(struct finding *finding, struct json_span value)
{
    if (value.length <= PROPERTY_BYTES_MAX) {
        buffer_add_bytes(&finding->members, value.bytes, value.length);
        return;
    }
    AUTO_ARENA struct arena arena = { 0 };
    AUTO_BUFFER struct buffer cut = { 0 };
    const char *text = json_member_text(&(struct json_member){ .value = value }, &arena);
    if (text)
        value = (struct json_span){ text, strlen(text) };
    bool is_cut = value.length > PROPERTY_BYTES_MAX;
    buffer_add_bytes(&cut, value.bytes, is_cut ? utf8_uncut_bytes(value.bytes, PROPERTY_BYTES_MAX) : value.length);
    buffer_add(&cut, is_cut ? "…" : "");
    finding->has_cut_feature |= is_cut;
    finding->members.failed |= cut.failed;
    buffer_add_string(&finding->members, cut.data);
}

/* Its id, and as many of the properties that have a value as fit. */
static int add_feature(struct finding *finding, const struct look *look, struct json_span feature)
{
    JSON_MEMBERS(members, id, properties);
    struct buffer *text = &finding->members;
    if (json_members_take(feature, members.all, NULL, &finding->problem))
        return worker_sources_misread(&finding->problem);
    buffer_add(text, "{");
    json_members_add(text, &members.id);
    buffer_add(text, "\"properties\":{");
    struct json_reader reader = json_member_reader(&members.properties);
    struct json_span name, value;
    bool is_object = json_reader_enter(&reader, JSON_KIND_OBJECT), is_cut = false;
    while (is_object && json_reader_member(&reader, &name)) {
        if (json_reader_null(&reader) || !json_reader_skip(&reader, &value))
            continue;
        if ((is_cut = text->length + name.length > list_bytes(look)))
            break;
        buffer_printf(text, "\"%.*s\":", (int)name.length, name.bytes);
        add_value(finding, value);
        buffer_add(text, ",");
    }
    json_members_end(text);
    finding->has_cut_feature |= is_cut;
    buffer_add(text, is_cut ? ",\"incomplete\":true}" : "}");
    return 0;
}

/* ---- Values ---- */

static void note_if_clearer(struct finding *finding, struct json_span value, double *best)
{
    struct json_reader reader = json_value_reader(json_value_member(value, "valid"));
    double valid;
    if (json_reader_double(&reader, &valid) && valid > *best) {
        *best = valid;
        finding->clearest_item = json_value_member_text(json_value_member(value, "evidence"), "item", &finding->arena);
    }
}

/* ---- Both ---- */

static int add_list(struct finding *finding, const struct look *look, const struct buffer *answer)
{
    bool is_vector = finding->source->is_vector;
    JSON_MEMBERS(members, list, after);
    members.list.name = is_vector ? "features" : "values";
    if (json_members_take(json_value_in(answer), members.all, NULL, &finding->problem))
        return worker_sources_misread(&finding->problem);
    struct json_reader reader = json_member_reader(&members.list);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return worker_sources_misread(&finding->problem);

    struct buffer *text = &finding->members;
    struct json_span item;
    bool is_cut = false;
    double best = -1;
    buffer_printf(text, ",\"%s\":[", members.list.name);
    for (size_t i = 0; json_reader_item(&reader) && json_reader_skip(&reader, &item); i++) {
        if ((is_cut = text->length + (is_vector ? 0 : item.length) > list_bytes(look)))
            break;
        buffer_add(text, i ? "," : "");
        if (!is_vector) {
            buffer_add_bytes(text, item.bytes, item.length);
            note_if_clearer(finding, item, &best);
        } else if (add_feature(finding, look, item)) {
            return finding->problem.status;
        }
    }
    finding->has_more = is_cut || members.after.value.length;
    buffer_printf(text, "],\"more\":%s", finding->has_more ? "true" : "false");
    if (finding->has_more && !is_cut)
        buffer_printf(text, ",\"after\":%.*s", SPAN_WHOLE(members.after.value));
    return 0;
}

void finding_gather(struct finding *finding, const struct look *look)
{
    bool is_vector = finding->source->is_vector;
    if (!is_vector && !finding->measure && finding->picture_measure)
        return;
    struct query_parameters parameters = { 0 };
    if (look->outline.length && !is_vector)
        put_outline(&parameters, look);
    else
        put_box(&parameters, look->arguments.box);
    snprintf(parameters.limit, sizeof parameters.limit, "%d", look->arguments.limit);
    put(&parameters, "limit", parameters.limit);
    put(&parameters, "after", look->arguments.after);
    put(&parameters, "datetime", look->arguments.datetime);
    put(&parameters, "measure", finding->measure);
    put(&parameters, "skipGeometry", is_vector ? "true" : NULL);
    AUTO_BUFFER struct buffer answer = { 0 };
    if (ask(finding, look, is_vector ? "items" : "value", &parameters, &answer) || add_list(finding, look, &answer))
        buffer_clear(&finding->members);
}

static struct box box_of_picture(struct box box)
{
    struct box least = look_widen((struct box){ box.west, box.south, box.west, box.south }, PICTURE_MARGIN_M);
    bool is_small = box.west <= box.east && box.east < least.east && box.north < least.north;
    return is_small || box.west == box.east || box.south == box.north ? look_widen(box, PICTURE_MARGIN_M) : box;
}

void finding_draw(struct finding *finding, const struct look *look, struct buffer *png)
{
    if (!finding->picture_measure || finding->problem.status || (finding->measure && !finding->clearest_item))
        return;
    struct query_parameters parameters = { 0 };
    if (look->outline.length && place_is_area(look->outline.data))
        put_outline(&parameters, look);
    else
        put_box(&parameters, box_of_picture(look->arguments.box));
    put(&parameters, "f", "png");
    put(&parameters, "size", PICTURE_SIZE);
    put(&parameters, "measure", finding->picture_measure);
    put(&parameters, "item", finding->clearest_item);
    put(&parameters, "datetime", finding->clearest_item ? NULL : look->arguments.datetime);
    if (ask(finding, look, "value", &parameters, png))
        return;
    buffer_printf(&finding->members, ",\"picture\":{\"bbox\":[%s],\"measure\":", parameters.box);
    buffer_add_string(&finding->members, finding->picture_measure);
    if (finding->clearest_item)
        buffer_add_member(&finding->members, ",\"item\":", finding->clearest_item);
    buffer_add(&finding->members, "}");
}

static void add_caption(struct buffer *result, const char *name, const char *text, const struct look *look)
{
    struct excerpt excerpt = { .bytes = look->share_bytes / CAPTION_SHARE };
    if (!text)
        return;
    buffer_printf(result, ",\"%s\":", name);
    excerpt_write_text(result, text, &excerpt);
    if (excerpt.is_cut) {
        buffer_truncate(result, result->length - 1);
        buffer_add(result, "…\"");
    }
}

void finding_write(struct buffer *result, const struct finding *finding, const struct look *look)
{
    buffer_add_member(result, "{\"source\":", finding->source->name);
    add_caption(result, "title", finding->source->title, look);
    add_caption(result, "description", finding->source->description, look);
    if (finding->measure)
        buffer_add_member(result, ",\"measure\":", finding->measure);
    result->failed |= finding->members.failed;
    buffer_add_bytes(result, finding->members.data, finding->members.length);
    if (finding->problem.status)
        buffer_add_member(result, ",\"error\":", finding->problem.message);
    buffer_add(result, "}");
}

/* Without a wish, the series is of the first measure that has one, and so is the picture: all its bands are there. */
bool finding_init(struct finding *finding, const struct look *look, const struct worker_source *source)
{
    const char *wanted = look->arguments.measure;
    struct json_reader reader = json_value_reader(source->measures);
    *finding = (struct finding){ .source = source };
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return !wanted;
    for (struct json_span entry; !finding->measure && json_reader_item(&reader) && json_reader_skip(&reader, &entry);) {
        JSON_MEMBERS(members, name, formula);
        if (json_members_take(entry, members.all, NULL, &(struct problem){ 0 }))
            continue;
        const char *name = json_member_text(&members.name, &finding->arena);
        if (!name || (wanted && strcmp(name, wanted)))
            continue;
        finding->picture_measure = name;
        finding->measure = json_member_is(&members.formula, "color") ? NULL : name;
    }
    return finding->picture_measure || !wanted;
}

void finding_clear(struct finding *finding)
{
    buffer_clear(&finding->members);
    arena_clear(&finding->arena);
}
