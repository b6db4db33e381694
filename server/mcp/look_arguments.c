/* look_arguments.c - the arguments of the tool `look`, see look_finding.h */
#include "server/mcp/look_finding.h"

#include <math.h>
#include <string.h>

#include "server/notes/members.h"
#include "server/notes/place.h"

/* As in tools/look.json */
#define LOOK_LIMIT_DEFAULT 10
#define LOOK_LIMIT_MAX 50
#define RADIUS_MAX_M 100000
#define METRES_PER_DEGREE 111195.0

/* Those before RADIUS give the place. */
enum { POINT, BBOX, FEATURE, MEMORY, RADIUS, DATETIME, SOURCE, MEASURE, PICTURE, LIMIT, AFTER, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = { "point",    "bbox",     "feature", "memory",
                                                        "radius_m", "datetime", "source",  "measure",
                                                        "picture",  "limit",    "after" };

struct box look_widen(struct box box, double by_m)
{
    double by_degrees = by_m / METRES_PER_DEGREE;
    double sideways = by_degrees / cos((box.south + box.north) / 2 * M_PI / 180);
    double width = box.east - box.west + (box.west > box.east ? 360 : 0);
    bool is_around = width + 2 * sideways >= 360;
    return (struct box){
        .west = is_around ? -180 : remainder(box.west - sideways, 360),
        .south = fmax(box.south - by_degrees, -90),
        .east = is_around ? 180 : remainder(box.east + sideways, 360),
        .north = fmin(box.north + by_degrees, 90),
    };
}

void look_arguments_set_box(struct look_arguments *arguments, struct box of_place)
{
    arguments->box = arguments->radius_m > 0 ? look_widen(of_place, arguments->radius_m) : of_place;
}

static int read_point(struct json_reader *reader, struct box *box, struct problem *problem)
{
    double x, y;
    if (!json_reader_enter(reader, JSON_KIND_ARRAY) || !json_reader_item(reader) || !json_reader_double(reader, &x) ||
        !json_reader_item(reader) || !json_reader_double(reader, &y) || json_reader_item(reader) ||
        !geometry_fit_degrees(&x, 180) || !geometry_fit_degrees(&y, 90))
        return problem_invalid(problem, NULL, "a point is [longitude, latitude] in degrees, such as [15.1, 48.66]");
    *box = (struct box){ x, y, x, y };
    return 0;
}

static int read_limit(struct json_reader *reader, int *limit, struct problem *problem)
{
    double value;
    if (!json_reader_double(reader, &value) || value < 1 || value != floor(value))
        return problem_invalid(problem, NULL, "a whole number from 1 to %d is expected", LOOK_LIMIT_MAX);
    *limit = (int)fmin(value, LOOK_LIMIT_MAX);
    return 0;
}

static int read_radius(struct json_reader *reader, double *radius_m, struct problem *problem)
{
    if (!json_reader_double(reader, radius_m) || *radius_m < 0 || *radius_m > RADIUS_MAX_M)
        return problem_invalid(problem, NULL, "expected a radius from 0 to %d metres; for a larger area, give a bbox",
                               RADIUS_MAX_M);
    return 0;
}

static int read_member(size_t member, struct json_reader *reader, struct arena *arena, struct look_arguments *arguments,
                       struct problem *problem)
{
    const char **texts[MEMBER_COUNT] = {
        [FEATURE] = &arguments->feature, [MEMORY] = &arguments->memory,   [DATETIME] = &arguments->datetime,
        [SOURCE] = &arguments->source,   [MEASURE] = &arguments->measure, [AFTER] = &arguments->after
    };
    switch (member) {
    case POINT:
        return read_point(reader, &arguments->box, problem);
    case BBOX:
        return box_read(reader, arena, &arguments->box, problem);
    case RADIUS:
        return read_radius(reader, &arguments->radius_m, problem);
    case PICTURE:
        return json_reader_boolean(reader, &arguments->wants_picture) ? 0
                                                                      : member_mismatch(reader, "a boolean", problem);
    case LIMIT:
        return read_limit(reader, &arguments->limit, problem);
    case MEMBER_COUNT:
        return problem_invalid(
            problem, NULL,
            "the tool `look` has no such argument; it accepts point, bbox, feature, memory, radius_m, "
            "datetime, source, measure, picture, limit and after");
    default:
        return member_read_text(reader, arena, texts[member], problem);
    }
}

int look_arguments_parse(struct json_span object, struct arena *arena, struct look_arguments *arguments,
                         struct problem *problem)
{
    struct json_reader reader = json_reader_of(object.bytes, object.length);
    uint32_t seen = 0;
    size_t member, place_count = 0;
    *arguments = (struct look_arguments){ .limit = LOOK_LIMIT_DEFAULT };
    json_reader_enter(&reader, JSON_KIND_OBJECT);
    for (struct json_span name; json_reader_member(&reader, &name); place_count += member < RADIUS)
        if (member_find(name, member_names, MEMBER_COUNT, &seen, &member, problem) ||
            read_member(member, &reader, arena, arguments, problem))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    if (arguments->datetime && period_parse(arguments->datetime, &(struct period){ 0 }, problem))
        return problem_within(problem, "datetime");
    if (arguments->feature && !strchr(arguments->feature, '/'))
        return problem_invalid(problem, "feature",
                               "a source's name and a feature's id are expected, such as parcels/17");
    if (place_count != 1)
        return problem_invalid(
            problem, NULL,
            "give exactly one of `point` ([longitude, latitude]), `bbox` ([west, south, east, north]), "
            "`feature` (SOURCE/ID) and `memory` (the id of a memory)");
    if (arguments->after && !arguments->source)
        return problem_invalid(problem, "after",
                               "`after` requests the next page of a single source; give that source's name in "
                               "the argument `source`");
    look_arguments_set_box(arguments, arguments->box);
    return 0;
}
