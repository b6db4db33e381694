/* test_place.c - which boxes a shape meets, also at 180° and at the poles */
#include "common/base/buffer.h"
#include "server/notes/place.h"
#include "tests/unit/common/service/fixture.h"

#define SHAPE(type, coordinates) "{'type':'" type "','coordinates':" coordinates "}"
#define HOLED SHAPE("Polygon", "[[[0,0],[9,0],[9,9],[0,9],[0,0]],[[3,3],[6,3],[6,6],[3,6],[3,3]]]")

static const struct {
    const char *place;
    struct box met, missed;
} cases[] = {
    { SHAPE("Point", "[1,2,300]"), { 1, 2, 1, 2 }, { 2, 2, 0, 2 } },
    { SHAPE("Point", "[180,0]"), { -180, -1, -179, 1 }, { -179, -1, 179, 1 } },
    { SHAPE("Point", "[-180,0]"), { 179, -1, 180, 1 }, { 179, 1, 180, 2 } },
    { SHAPE("MultiPoint", "[[0,0],[4,4]]"), { 3, 3, 5, 5 }, { 1, 1, 3, 3 } },
    { SHAPE("LineString", "[[0,0],[4,4]]"), { 2, 1, 3, 2 }, { 2, 0, 4, 1.9 } },
    { SHAPE("LineString", "[[170,0],[-170,10]]"), { -176, 7, -174, 8 }, { -160, -90, 160, 90 } },
    { SHAPE("LineString", "[[179.99999,0],[-179.99999,0]]"), { 180, 0, 180, 0 }, { -1, -1, 1, 1 } },
    { SHAPE("MultiLineString", "[[[0,0],[0,4]],[[4,4],[4,0]]]"), { 3, 1, 5, 2 }, { 1, 0, 3, 5 } },
    { HOLED, { 1, 1, 2, 2 }, { 4, 4, 5, 5 } },
    { HOLED, { 4, 4, 6, 5 }, { 3, -2, 3, -1 } },
    { "{'type':'GeometryCollection','geometries':[" SHAPE("Point", "[]") "," SHAPE("Point", "[20,20]") "," HOLED "]}",
      { 7, 7, 8, 8 },
      { 4, 4, 5, 5 } },
    { SHAPE("Polygon", "[[[170,0],[-170,0],[-170,9],[170,9],[170,0]]]"), { 180, 1, 180, 2 }, { 0, 1, 1, 2 } },
    { SHAPE("Polygon", "[[[-180,-90],[180,-90],[180,80],[-180,80],[-180,-90]]]"), { 0, 0, 1, 1 }, { 0, 81, 0, 81 } },
    /* Antarctica as maps close it, and rings around a pole that are not closed so. */
    { SHAPE("Polygon", "[[[-180,-89.9],[179.99999,-89.9],[179.99999,-70],[0,-70],[-180,-70],[-180,-89.9]]]"),
      { 5, -80, 6, -79 },
      { 5, -90, 6, -89.95 } },
    { SHAPE("Polygon", "[[[0,-70],[120,-70],[-120,-70],[0,-70]]]"), { 5, -80, 6, -79 }, { 5, 80, 6, 81 } },
    { SHAPE("Polygon", "[[[0,70],[-120,70],[120,70],[0,70]]]"), { 5, 80, 6, 81 }, { 5, -80, 6, -79 } },
    { SHAPE("Polygon", "[[[0,60],[120,60],[-120,60],[0,60]],[[0,80],[120,80],[-120,80],[0,80]]]"),
      { 5, 70, 6, 71 },
      { 5, 85, 6, 86 } },
};

/* As the store's index decides it. */
static bool bounds_meet(const char *place, const struct box *box)
{
    struct box bounds[2], parts[2];
    for (size_t i = place_bounds(place, bounds); i--;)
        for (size_t j = box_split(box, parts); j--;)
            if (bounds[i].west <= parts[j].east && bounds[i].east >= parts[j].west &&
                bounds[i].south <= parts[j].north && bounds[i].north >= parts[j].south)
                return true;
    return false;
}

START_TEST(the_shape_itself_counts)
{
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *place = quoted(cases[i].place);
        ck_assert_msg(place_meets(place, &cases[i].met) && bounds_meet(place, &cases[i].met), "%s is missed", place);
        ck_assert_msg(!place_meets(place, &cases[i].missed), "%s is met", place);
    }
}
END_TEST

START_TEST(bounds_go_the_short_way)
{
    struct box bounds[2];
    ck_assert_uint_eq(place_bounds(quoted(SHAPE("MultiPoint", "[[178,1],[-179,2]]")), bounds), 2);
    ck_assert(!memcmp(bounds, (struct box[]){ { -179, 2, -179, 2 }, { 178, 1, 178, 1 } }, sizeof bounds));
    ck_assert_uint_eq(place_bounds(quoted(SHAPE("MultiPoint", "[[8,1],[-9,2]]")), bounds), 1);
    ck_assert(!memcmp(bounds, &(struct box){ -9, 1, 8, 2 }, sizeof *bounds));
}
END_TEST

/* On the meridian 180 it is of either sign. */
static int turned(int longitude, int turn, bool is_negative)
{
    int result = (longitude + turn + 540) % 360 - 180;
    return result == -180 && !is_negative ? 180 : result;
}

/* Whole degrees, so that corners and edges often touch. */
START_TEST(turning_the_earth_changes_nothing)
{
    int met = 0, rounds = 20000;
    for (int round = 0; round < rounds; round++) {
        int count = random_between(3, 6), x[6], y[6], west = random_between(-8, 6), east = west + random_between(0, 2);
        int south = random_between(-8, 6), north = south + random_between(0, 2);
        for (int i = 0; i < count; i++) {
            x[i] = random_between(-8, 8);
            y[i] = random_between(-8, 8);
        }
        bool meets[2];
        for (int pass = 0; pass < 2; pass++) {
            AUTO_BUFFER struct buffer place = { 0 };
            int turn = pass ? random_between(170, 190) : 0;
            bool sign = random_between(0, 1), box_sign = random_between(0, 1);
            buffer_printf(&place, "{\"type\":\"%s\",\"coordinates\":[[", round % 4 ? "Polygon" : "MultiLineString");
            for (int i = 0; i <= count; i++)
                buffer_printf(&place, "[%d,%d]%s", turned(x[i % count], turn, sign), y[i % count],
                              i < count ? "," : "]]}");
            struct box box = { turned(west, turn, box_sign), south, turned(east, turn, box_sign), north };
            meets[pass] = place_meets(place.data, &box);
            REQUIRE(meets[pass] == meets[0] && (!meets[pass] || bounds_meet(place.data, &box)), "%s and %g,%d,%g,%d",
                    place.data, box.west, south, box.east, north);
        }
        met += meets[0];
    }
    ck_assert(met > rounds / 5 && met < rounds * 4 / 5);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("place");
    tcase_add_test(tests, the_shape_itself_counts);
    tcase_add_test(tests, bounds_go_the_short_way);
    tcase_add_test(tests, turning_the_earth_changes_nothing);
    return run_tests(tests);
}
