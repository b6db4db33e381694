/* test_bulk.c - files of notes, however they were saved and however long they are */
#include <stdio.h>
#include <sys/mman.h>

#include "common/base/encoding.h"
#include "server/bulk/bulk.h"
#include "tests/unit/common/service/fixture.h"

#define FEATURE(text) "{'type':'Feature','geometry':null,'properties':{'text':'" text "'}}"
#define CRS(name) "'crs':{'type':'name','properties':{'name':'" name "'}}"

static struct problem problem;
static struct buffer texts; /* of the notes that were read, joined */
static size_t held_bytes;

static void clear(void)
{
    buffer_clear(&texts);
}

static int read_source(enum bulk_format format, struct text_source source)
{
    AUTO_BULK struct bulk bulk = { .format = format, .input.window.source = source };
    clear();
    for (buffer_add(&texts, "");;) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        int status = bulk_next(&bulk, &arena, &note, &problem);
        held_bytes = bulk.input.window.held.capacity;
        if (status || !note.text)
            return status;
        buffer_add(&texts, note.text);
    }
}

static int read_text(enum bulk_format format, const char *text)
{
    return read_source(format, (struct text_source){ quoted(text), -1, strlen(text) });
}

static int read_as_file(enum bulk_format format, const struct buffer *bytes)
{
    AUTO_FD int fd = memfd_create("body", MFD_CLOEXEC);
    ck_assert(write(fd, bytes->data, bytes->length) == (ssize_t)bytes->length);
    return read_source(format, (struct text_source){ NULL, fd, bytes->length });
}

START_TEST(each_layout_gives_the_same_notes)
{
    static const char *const lines[] = {
        "{'text':'a'}\n{'text':'b'}\n",
        ENCODING_MARK "\r\n{'text':'a'}\r\n \r\n" ENCODING_MARK "{'text':'b'}",
        "[{'text':'a'},\n{'text':'b'}][]",
        "{'count':2,'results':[{'memory':'a'}],'relations':null}{'memories':[{'text':'b'}],'links':[]}",
        "{'text':'a'}\r{\n  'text': 'b'\n}\n\n",
    };
    static const char *const geojson[] = {
        "{'type':'FeatureCollection'," CRS("urn:ogc:def:crs:OGC:1.3:CRS84") ",'features':[" FEATURE("ab") "]}",
        ENCODING_MARK "{'name':'x','features':[" FEATURE("a") ",\r\n" FEATURE("b") "],'crs':null,'type':'x'}\r\n",
        FEATURE("ab"),
        "\x1E" FEATURE("a") "\n\x1E" FEATURE("b") "\n{'type':'FeatureCollection','features':[]}",
    };
    for (size_t i = 0; i < ARRAY_COUNT(lines); i++)
        ck_assert_msg(!read_text(BULK_JSON_LINES, lines[i]) && !strcmp(texts.data, "ab"), "%s", lines[i]);
    for (size_t i = 0; i < ARRAY_COUNT(geojson); i++)
        ck_assert_msg(!read_text(BULK_GEOJSON, geojson[i]) && !strcmp(texts.data, "ab"), "%s", geojson[i]);
    ck_assert(!read_text(BULK_JSON_LINES, "") && !texts.length);
}
END_TEST

START_TEST(errors_name_line_and_feature)
{
    static const struct refusal lines[] = {
        { "{'text':'a'}\r\n\r\n{'text':'b','time':'soon'}", "time", "line 3, time: \"soon\" is not a time" },
        { "{'text':'a'}\n{'text':'b'\n{'text':'c'}", "", "line 2: the JSON is not valid at line 3, column 1" },
        { "{'text':'a'}\n {'text':'\xE4'}", "", "line 2, column 11: a string is not UTF-8" },
        { "[{'text':'a'},\n{}]", "[1].text", "line 2, [1].text: a note needs a text" },
        { "[{'text':'a'}", "", "ends too early" },
        { "{'results':[{'id':'a','user_id':'b'}]}", "results[0].memory", "missing or null" },
        { "{'results':[],'text':'a'}", "text", "both a note and a list" },
        { "{'type':'entity','text':'a'}", "type", "no field" },
        { "{'name':'A','entityType':'b','observations':['c',1]}", "observations", "a string is expected" },
        { "{'type':'relation','from':'A','relationType':'b'}", "to", "missing" },
    };
    static const struct refusal geojson[] = {
        { "{'features':[\n" FEATURE("a") ",\n{'type':'Feature','geometry':1}]}", "features[1].geometry", "line 3" },
        { "{'features':[" FEATURE("a") "]," CRS("EPSG:28992") "}", "crs", "ogr2ogr -f GeoJSON -t_srs EPSG:4326" },
        { "{'features':[" FEATURE("a") ",", "features[1]", "ends too early" },
        { "{'features':[" FEATURE("a") "]", "", "ends too early" },
        { "{'features':{}}", "features", "an array" },
        { "{'type':'FeatureCollection'}", "features", "requires this field" },
        { "{'type':'Point','coordinates':[1,2]}", "type", "\"Feature\"" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(lines); i++)
        assert_refused(read_text(BULK_JSON_LINES, lines[i].input), &problem, &lines[i]);
    for (size_t i = 0; i < ARRAY_COUNT(geojson); i++)
        assert_refused(read_text(BULK_GEOJSON, geojson[i].input), &problem, &geojson[i]);
}
END_TEST

START_TEST(a_long_file_is_read_in_bounded_memory)
{
    enum bulk_format format = _i;
    AUTO_BUFFER struct buffer file = { 0 }, expected = { 0 };
    int count = 0;
    buffer_add(&file, format == BULK_GEOJSON ? "{\"features\":[" : "");
    for (; file.length < 10 * TEXT_WINDOW_BYTES; count++) {
        const char *head = format == BULK_GEOJSON ? "{\"type\":\"Feature\",\"properties\":" : "";
        buffer_printf(&file, "%s{\"text\":\"%d\"%*s}%s\n", head, count, random_between(0, 9000), "", *head ? "}," : "");
        buffer_printf(&expected, "%d", count);
    }
    buffer_add(&file, "wrong");
    ck_assert_int_eq(read_as_file(format, &file), 400);
    ck_assert(!strcmp(texts.data, expected.data));
    ck_assert_uint_le(held_bytes, 5 * TEXT_WINDOW_BYTES);
    char place[50];
    snprintf(place, sizeof place, "at line %d, column 1:", count + 1);
    ck_assert_msg(strstr(problem.message, place), "%s", problem.message);
}
END_TEST

START_TEST(only_a_note_is_bound_to_the_window)
{
    AUTO_BUFFER struct buffer file = { 0 };
    buffer_printf(&file, "%*s{\"text\":\"a\"}{\"text\":%*s\"b\"}", (int)TEXT_WINDOW_BYTES * 2, "",
                  (int)TEXT_WINDOW_BYTES, "");
    ck_assert_int_eq(read_as_file(BULK_JSON_LINES, &file), 413);
    ck_assert_str_eq(texts.data, "a");
}
END_TEST

static void add_unit(struct buffer *file, unsigned unit, bool is_big_endian)
{
    buffer_add_bytes(file, (unsigned char[]){ unit >> 8 * is_big_endian, unit >> 8 * !is_big_endian }, 2);
}

/* Each line has an odd number of units, so some surrogate pair lies across the end of a piece that is read. */
START_TEST(utf16_is_read)
{
    AUTO_BUFFER struct buffer file = { 0 }, expected = { 0 };
    add_unit(&file, 0xFEFF, _i);
    for (int line = 0; line < 9; line++) {
        for (const char *at = "{\"text\":\"*\"}\r\n"; *at; at++) {
            if (*at != '*')
                add_unit(&file, (unsigned)*at, _i);
            for (int i = 0; *at == '*' && i < 8000; i++) {
                add_unit(&file, 0xD83D, _i);
                add_unit(&file, 0xDE00, _i);
                buffer_add(&expected, "😀");
            }
        }
    }
    ck_assert_msg(!read_as_file(BULK_JSON_LINES, &file), "%s", problem.message);
    ck_assert(!strcmp(texts.data, expected.data));
    ck_assert_int_eq(read_source(BULK_JSON_LINES, (struct text_source){ file.data + 2, -1, 100 }), 400);
    ck_assert(strstr(problem.message, "UTF-16"));
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("bulk");
    tcase_add_checked_fixture(tests, NULL, clear);
    tcase_add_test(tests, each_layout_gives_the_same_notes);
    tcase_add_test(tests, errors_name_line_and_feature);
    tcase_add_loop_test(tests, a_long_file_is_read_in_bounded_memory, BULK_JSON_LINES, BULK_GEOJSON + 1);
    tcase_add_test(tests, only_a_note_is_bound_to_the_window);
    tcase_add_loop_test(tests, utf16_is_read, 0, 2);
    return run_tests(tests);
}
