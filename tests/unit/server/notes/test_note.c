/* test_note.c - notes and features are read, refused and written as docs/server/api.md says */
#include "server/notes/feature.h"
#include "server/notes/filter.h"
#include "tests/unit/common/service/fixture.h"

#define WITH_PLACE(type, coordinates) "{'text':'','place':{'type':'" type "','coordinates':" coordinates "}}"

static struct arena arena;
static struct buffer written;
static struct problem problem;
static struct note note;

static void clear(void)
{
    arena_clear(&arena);
    buffer_clear(&written);
}

static int parse(const char *text)
{
    return note_parse(quoted(text), strlen(text), &arena, &note, &problem);
}

static int parse_feature(const char *text)
{
    struct json_reader reader = json_reader_of(quoted(text), strlen(text));
    return json_reader_finish(&reader, feature_read(&reader, &arena, &note, &problem), &problem);
}

static void assert_members(const char *members)
{
    buffer_clear(&written);
    note_write_members(&written, &note, VECTOR_AS_NUMBERS);
    ck_assert_str_eq(written.data, quoted(members));
}

START_TEST(notes_are_brought_into_one_form)
{
    static const char *const cases[][2] = {
        { "{'id':null,'text':'a','place':null,'time':null,'tags':null,'vector':null,'model':null}", "'text':'a'" },
        { "{'text':'','revision':3,'score':0.5,'found_by':['text'],'model':'m','tags':{}}", "'text':''" },
        { "{'id':17,'text':'a','tags':{'z':1.50,'b':true,'c':null,'a':''}}",
          "'id':'17','text':'a','tags':{'a':'','b':'true','z':'1.50'}" },
        { "{'text':'','tags':{'z':['b',1,'b','a'],'y':[],'x':['c']}}",
          "'text':'','tags':{'x':['c'],'z':['b','1','a']}" },
        { "{'text':'','updated':'2026-05-03T23:00:00.5-02:00'}", "'text':'','updated':'2026-05-04T01:00:00.500000Z'" },
        { "{'text':'','time':'2024-02'}", "'text':'','time':'2024-02-01/2024-02-29'" },
        { "{'text':'','time':'../2024'}", "'text':'','time':'../2024-12-31'" },
        { "{'text':'','time':'2024/2024-05-03T14:00+02:00'}",
          "'text':'','time':'2024-01-01/2024-05-03T14:00:00+02:00'" },
        { "{'id':17.0,'text':'a'}", "'id':'17','text':'a'" },
        { "{'text':'a','vector':'AACAPwAA\\/L8=','model':'m'}", "'text':'a','model':'m','vector':[1.0,-1.96875]" },
        { "{'text':'a','place':{'coordinates':[ 180.00000000000006, 1.50, -3e2 ],'bbox':[],'type':'Point'}}",
          "'text':'a','place':{'type':'Point','coordinates':[180,1.50,-3e2]}" },
        { WITH_PLACE("Polygon", "[]"), "'text':''" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        ck_assert_msg(!parse(cases[i][0]), "%s: %s", cases[i][0], problem.message);
        assert_members(cases[i][1]);
    }
}
END_TEST

START_TEST(wrong_notes_are_refused)
{
    static const struct refusal refusals[] = {
        { "[]", "", "not an array" },
        { "{}", "text", "needs a text" },
        { "{'text':'a'", "", "ends too early" },
        { "{'text':1}", "text", "a string is expected, not a number" },
        { "{'text':'a','text':'b'}", "text", "twice" },
        { "{'text':'\\u0000'}", "text", "can't be stored" },
        { "{'txt':'a'}", "txt", "id, text, place, time, tags, vector and model" },
        { "{'type':'Feature'}", "type", "application/geo+json" },
        { "{'id':''}", "id", "1 to 256 bytes" },
        { "{'id':'a\\nb'}", "id", "control" },
        { "{'id':'a\\u0085'}", "id", "control" },
        { "{'id':1.5}", "id", "whole number" },
        { "{'time':1777816800}", "time", "2026-05-03T14:00:00Z" },
        { "{'tags':['a']}", "tags", "an object" },
        { "{'tags':{'a':['x',[]]}}", "tags.a[1]", "not an array" },
        { "{'tags':{'a':'x','a':['y']}}", "tags.a", "appears twice" },
        { "{'created':'2026-05-03'}", "created", "a date and time with its zone" },
        { "{'tags':{'a':{}}}", "tags.a", "not an object" },
        { "{'tags':{'a':1,'b':2,'a':3}}", "tags.a", "twice" },
        { "{'vector':[]}", "vector", "empty or all zero" },
        { "{'vector':[0,-0.0]}", "vector", "empty or all zero" },
        { "{'vector':[1,1e39]}", "vector[1]", "too large" },
        { "{'vector':[[1]]}", "vector[0]", "a number is expected" },
        { "{'vector':'AADAfw=='}", "vector[0]", "not finite" },
        { "{'vector':'AAAA'}", "vector", "not base64 of float32" },
        { "{'vector':'AAC*PwAAgD8AAIA/'}", "vector", "not base64 of float32" },
        { "{'place':[15,48]}", "place", "a GeoJSON geometry" },
        { "{'place':{'type':'Feature'}}", "place.type", "\"geometry\"" },
        { "{'place':{'type':'Point'}}", "place.coordinates", "requires this field" },
        { WITH_PLACE("point", "[1,2]"), "place.type", "Point, MultiPoint" },
        { WITH_PLACE("Point", "[35.7,139.7]"), "place.coordinates", "swapped" },
        { WITH_PLACE("Point", "[190,0]"), "place.coordinates", "write it as -170" },
        { WITH_PLACE("Point", "[155000,463000]"), "place.coordinates", "ogr2ogr" },
        { WITH_PLACE("Point", "[1]"), "place.coordinates", "a longitude and a latitude" },
        { WITH_PLACE("Point", "[1,2,3,4]"), "place.coordinates", "at most" },
        { WITH_PLACE("Point", "[1,2,1e999]"), "place.coordinates", "height" },
        { WITH_PLACE("Point", "['1','2']"), "place.coordinates", "a string is not expected" },
        { WITH_PLACE("LineString", "[[1,2]]"), "place.coordinates", "at least 2" },
        { WITH_PLACE("Polygon", "[[[0,0],[1,0],[0,0]]]"), "place.coordinates[0]", "at least 4" },
        { WITH_PLACE("MultiPolygon", "[[[[0,0],[1,0],[1,1],[0,1]]]]"), "place.coordinates[0][0]", "open" },
        { WITH_PLACE("Polygon", "[[0,0],[1,0],[1,1],[0,0]]"), "place.coordinates[0][0]", "3 arrays deep" },
        { "{'place':{'type':'GeometryCollection','geometries':[null]}}", "place.geometries[0]", "not null" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++)
        assert_refused(parse(refusals[i].input), &problem, &refusals[i]);
}
END_TEST

static int parse_sized(size_t text_bytes, int tags, int dimensions)
{
    AUTO_BUFFER struct buffer json = { 0 };
    buffer_printf(&json, "{\"text\":\"%*s\",\"tags\":{\"none\":null", (int)text_bytes, "");
    for (int i = 0; i < tags; i++)
        buffer_printf(&json, ",\"%d\":1", i);
    for (int i = 0; i < dimensions; i++)
        buffer_add(&json, i ? ",1" : "},\"vector\":[1");
    buffer_add(&json, "]}");
    return note_parse(json.data, json.length, &arena, &note, &problem);
}

START_TEST(limits_are_exact)
{
    ck_assert_int_eq(parse_sized(NOTE_BYTES_MAX, 0, NOTE_DIMENSIONS_MAX), 0);
    ck_assert_int_eq(parse_sized(NOTE_BYTES_MAX - 1, 1, 1), 413);
    ck_assert_int_eq(parse_sized(0, NOTE_TAG_NAMES_MAX, 1), 0);
    ck_assert_int_eq(parse_sized(0, NOTE_TAG_NAMES_MAX + 1, 1), 400);
    ck_assert_int_eq(parse_sized(0, 0, NOTE_DIMENSIONS_MAX + 1), 400);
}
END_TEST

START_TEST(vectors_come_back_in_both_forms)
{
    float vector[300];
    for (size_t count = 1; count <= ARRAY_COUNT(vector); count++) {
        vector[count - 1] = (float)(int32_t)random_bits() / 7e9f;
        struct note sent = { .id = "a", .text = "\"\n", .vector = vector, .dimensions = count, .model = "m" };
        for (enum note_vector form = VECTOR_AS_NUMBERS; form <= VECTOR_AS_BASE64; form++) {
            clear();
            buffer_add(&written, "{");
            note_write_members(&written, &sent, form);
            buffer_add(&written, "}");
            ck_assert_int_eq(note_parse(written.data, written.length, &arena, &note, &problem), 0);
            ck_assert(note.dimensions == count && !memcmp(note.vector, vector, count * sizeof *vector));
        }
        size_t bytes = written.length - strlen("{}");
        ck_assert_uint_eq(note_written_bytes(&sent, &written), bytes);
    }
}
END_TEST

START_TEST(new_ids_are_uuids)
{
    struct note other = { 0 };
    ck_assert(!parse("{'text':''}") && !note_ensure_id(&note, &arena, &problem));
    ck_assert(!note_ensure_id(&other, &arena, &problem));
    ck_assert_str_ne(note.id, other.id);
    ck_assert(strlen(note.id) == 36 && note.id[14] == '7' && strchr("89ab", note.id[19]));
}
END_TEST

START_TEST(properties_become_tags)
{
    ck_assert(!parse_feature("{'id':3,'bbox':[],'properties':{'name':'A','time':'','model':'T2','tags':'x,y','a':null,"
                             "'score':2,'revision':9},'geometry':null,'type':'Feature'}"));
    assert_members("'id':'3','text':'','tags':{'model':'T2','name':'A','score':'2','tags':'x,y'}");
    ck_assert(!parse_feature("{'type':'Feature','properties':{'id':'b','text':7,'tags':{'a':1},'vector':[1],"
                             "'model':'m','b':2},'id':3}"));
    assert_members("'id':'b','text':'7','tags':{'a':'1','b':'2'},'model':'m','vector':[1.0]");
    assert_refused(parse_feature("{'type':'Feature','properties':{'a':{}}}"), &problem,
                   &(struct refusal){ "an object", "properties.a", "-select" });
}
END_TEST

START_TEST(a_flat_feature_has_all_fields_and_loses_no_tag)
{
    static const char members[] = "'id':'a','text':'b','tags':{'Time':'1','c':'2','tag.c':'3'}";
    const char *names[] = { "Time", "b", "c", "tag.c", "z" };
    AUTO_BUFFER struct buffer json = { 0 };
    buffer_printf(&json, "{%s}", members);
    ck_assert(!parse(json.data));
    buffer_clear(&json);
    buffer_add(&json, "{");
    feature_write_flat_members(&json, &note, &(struct tag_fields){ names, .count = ARRAY_COUNT(names) });
    buffer_add(&json, "}");
    ck_assert_str_eq(
        json.data,
        quoted("{'type':'Feature','id':'a','geometry':null,'properties':{'id':'a','text':'b',"
               "'time':null,'revision':0,'created':null,'updated':null,'tag.Time':'1','b':null,'c':'2','tag.tag.c':'3',"
               "'z':null}}"));
    ck_assert(!parse_feature(json.data));
    assert_members(members);
}
END_TEST

START_TEST(now_becomes_an_instant)
{
    int64_t before_us = instant_now_us(), written_us;
    ck_assert_int_eq(parse("{'text':'','time':'2024-10-14/now'}"), 0);
    ck_assert_int_eq(writing_time_parse(note.time + strlen("2024-10-14/"), &written_us, &problem), 0);
    ck_assert(written_us == note.period.ends_us && before_us <= written_us && written_us <= instant_now_us());
}
END_TEST

START_TEST(the_values_of_lists_are_limited)
{
    for (int count = NOTE_TAGS_MAX; count <= NOTE_TAGS_MAX + 1; count++) {
        AUTO_BUFFER struct buffer json = { 0 };
        buffer_add(&json, quoted("{'text':'','tags':{'a':[0"));
        for (int value = 1; value < count; value++)
            buffer_printf(&json, ",%d", value);
        buffer_add(&json, "]}}");
        ck_assert_int_eq(note_parse(json.data, json.length, &arena, &note, &problem), count > NOTE_TAGS_MAX ? 400 : 0);
    }
}
END_TEST

START_TEST(a_property_is_a_time_of_writing_only_as_an_instant)
{
    ck_assert(
        !parse_feature("{'type':'Feature','properties':{'created':1872,'updated':'2026-05-03T14:00:00Z','a':[1]}}"));
    assert_members("'text':'','tags':{'a':['1'],'created':'1872'},'updated':'2026-05-03T14:00:00Z'");
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("note");
    tcase_add_checked_fixture(tests, NULL, clear);
    tcase_add_test(tests, notes_are_brought_into_one_form);
    tcase_add_test(tests, wrong_notes_are_refused);
    tcase_add_test(tests, limits_are_exact);
    tcase_add_test(tests, vectors_come_back_in_both_forms);
    tcase_add_test(tests, new_ids_are_uuids);
    tcase_add_test(tests, properties_become_tags);
    tcase_add_test(tests, a_flat_feature_has_all_fields_and_loses_no_tag);
    tcase_add_test(tests, now_becomes_an_instant);
    tcase_add_test(tests, the_values_of_lists_are_limited);
    tcase_add_test(tests, a_property_is_a_time_of_writing_only_as_an_instant);
    return run_tests(tests);
}
