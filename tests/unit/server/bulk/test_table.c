/* test_table.c - tables as spreadsheets save them, and those that we write */
#include "common/base/encoding.h"
#include "server/bulk/bulk.h"
#include "tests/unit/common/service/fixture.h"

static struct problem problem;
static struct input_options options;
static struct buffer notes, warnings; /* the members of each note, and a line break */

static void clear(void)
{
    buffer_clear(&notes);
    buffer_clear(&warnings);
}

static int read_table(const char *text)
{
    AUTO_BULK struct bulk bulk = { .format = BULK_CSV,
                                   .input = { .window.source = { text, -1, strlen(text) }, .options = options } };
    clear();
    buffer_add(&warnings, "");
    for (buffer_add(&notes, "");; buffer_add(&notes, "\n")) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        int status = bulk_next(&bulk, &arena, &note, &problem);
        if (status || !note.text) {
            input_write_warnings(&bulk.input, &warnings);
            return status;
        }
        note_write_members(&notes, &note, VECTOR_LEFT_OUT);
    }
}

static void assert_read(const char *table, const char *expected, const char *warning)
{
    ck_assert_msg(!read_table(quoted(table)), "%s: %s", table, problem.message);
    ck_assert_str_eq(notes.data, quoted(expected));
    ck_assert_msg(warning ? !!strstr(warnings.data, warning) : !warnings.length, "%s: %s", table, warnings.data);
}

START_TEST(each_way_to_save_gives_the_same_note)
{
    static const char *const cases[][2] = {
        { "text,time,lon,lat,parcel\n'Dürr, 5 €',2026-07-20,-0.5,48.6,004" },
        { ENCODING_MARK "sep=;\r\nText;Date;Longitude;LAT;parcel;\r\n;;;;;\r\nDürr, 5 €;20.7.2026;−0,5;48,6;004;\r\n" },
        { "lat\tlon\tparcel\ttext\ttime\r---\t---\r+48.6°\t-.5\t004\tDürr, 5 €\t7/20/2026\r\r" },
        { "text | time | lng | lat | parcel\n Dürr, 5 € | 'Jul 20, 2026' | -0.5 | 048.6 | 004 \n" },
        { ",text,time,lon,lat,tag.parcel\n0,'Dürr, 5 €',20-Jul-2026,-0.5,48.6,004\n,text,time,lon,lat,tag.parcel\n" },
        { "Notes;;\nNote;of July\n\ntext;time;lon;lat;parcel\nDürr, 5 €;2026/7/20;-0.5;48.6;004",
          "line 4: this line is used as the header" },
        { "text;time;lon;lat;parcel\nD\xFCrr, 5 \x80;2026-07-20;-0.5;48.6;004", "Windows-1252" },
        { "X,Y,text,time,parcel,\n-0.5,48.6,'Dürr, 5 €',2026/07/20,'004'", "used as longitude and latitude" },
        { "WKT,text,time,parcel\n'POINT (-0.5 48.6)','Dürr, 5 €',2026/07/20,'004'" },
        { "wkt_geom\ttext\ttime\tparcel\nPointM (-0.5 48.6 7)\tDürr, 5 €\t2026-07-20\t004" },
        { "Comment;time;lon;lat;parcel\nDürr, 5 €;2026-07-20;-0.5;48.6;004", "is used as the text" },
        { "text;time;lon;lat;parcel;crop\nDürr, 5 €;2026-07-20;-0.5;48.6;004", "only 5 of 6 cells" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++)
        assert_read(cases[i][0],
                    "'text':'Dürr, 5 €','place':{'type':'Point','coordinates':[-0.5,48.6]},"
                    "'time':'2026-07-20','tags':{'parcel':'004'}\n",
                    cases[i][1]);
}
END_TEST

START_TEST(columns_get_their_roles)
{
    assert_read("text\na, b; c\ntext", "'text':'a, b; c'\n'text':'text'\n", NULL);
    assert_read("note,kind\na,text", "'text':'a','tags':{'kind':'text'}\n", "is used as the text");
    assert_read("note,text,place,lon,lat\na,b,Graz,NA,NA", "'text':'b','tags':{'note':'a','place':'Graz'}\n", NULL);
    options.text_name = "Notiz";
    assert_read("text,notiz\na,b", "'text':'b','tags':{'text':'a'}\n", NULL);
    options.text_name = NULL;
}
END_TEST

START_TEST(geometries_become_places)
{
    assert_read("text,WKT\na,'MULTIPOLYGON (((0 0,1 0,1 1,0 0)), ((2 2,3 2,3 3,2 2)))'\nb,POINT EMPTY",
                "'text':'a','place':{'type':'MultiPolygon','coordinates':"
                "[[[[0,0],[1,0],[1,1],[0,0]]],[[[2,2],[3,2],[3,3],[2,2]]]]}\n'text':'b'\n",
                NULL);
    assert_read("text,geom\na,'SRID=4326;GEOMETRYCOLLECTION(MULTIPOINT((1 2),3 4),POINT ZM (1 2 3 4))'",
                "'text':'a','place':{'type':'GeometryCollection','geometries':[{'type':'MultiPoint','coordinates':"
                "[[1,2],[3,4]]},{'type':'Point','coordinates':[1,2,3]}]}\n",
                NULL);
    assert_read("text,place,geometry,lon,lat,x\na,Point Hope,POINT (1 2),3,4,5",
                "'text':'a','place':{'type':'Point','coordinates':[1,2]},"
                "'tags':{'lat':'4','lon':'3','place':'Point Hope','x':'5'}\n",
                NULL);
    static const char *const others[] = { "POINT (1 2", "POINT (1-2)", "POINT (1 2) x", "SRID=3857;POINT(1 2)",
                                          "CIRCULARSTRING EMPTY" };
    for (size_t i = 0; i < ARRAY_COUNT(others); i++) {
        AUTO_FREE char *table = text_format("text,WKT\na,%s", others[i]);
        AUTO_FREE char *note = text_format("'text':'a','tags':{'WKT':'%s'}\n", others[i]);
        assert_read(table, note, "becomes a tag");
    }
}
END_TEST

START_TEST(dates_are_not_guessed)
{
    assert_read("text,time\na,3/5/2026\nb,13/5/2026",
                "'text':'a','time':'2026-05-03'\n'text':'b','time':'2026-05-13'\n", NULL);
    assert_read("text,time\na,3/5/2026\nb,3/15/2026",
                "'text':'a','time':'2026-03-05'\n'text':'b','time':'2026-03-15'\n", NULL);
    assert_read("text,time\na,2026-05-03 14:00:00.5+02", "'text':'a','time':'2026-05-03T14:00:00.5+02:00'\n", NULL);
    ck_assert(!date_style_parse("mdy", " 05:30", &options.dates, &problem));
    assert_read("text,date,time\na,3/5/2026,12:10 AM", "'text':'a','time':'2026-03-05T00:10:00+05:30'\n", NULL);
    assert_read("text,date,time\na,3/5/2026,1430\nb,3/5/2026,930\nc,3/5/2026,000509Z",
                "'text':'a','time':'2026-03-05T14:30:00+05:30'\n'text':'b','time':'2026-03-05T09:30:00+05:30'\n"
                "'text':'c','time':'2026-03-05T00:05:09Z'\n",
                NULL);
    assert_read("text,day,time\na,b,1430", "'text':'a','time':'1430-01-01/1430-12-31','tags':{'day':'b'}\n",
                "read as a year");
    assert_read("text,time\na,3/5/2026 2:10:09 pm UTC", "'text':'a','time':'2026-03-05T14:10:09Z'\n", NULL);
    ck_assert_int_eq(date_style_parse(NULL, "Europe/Vien", &options.dates, &problem), 400);
    options.dates = (struct date_style){ 0 };
}
END_TEST

START_TEST(errors_name_line_and_cause)
{
    static const struct refusal cases[] = {
        { "id,kind\n1,text\n2,b", "text", "no column \"text\"" },
        { "id,text\r1,'a\rb'\rTotal,", "text", "line 4, text: the row has no text" },
        { "id,text\n1,a, b", "", "line 2: column 3 contains \"b\"" },
        { "id,text\n1,'a\n2,b", "", "line 2: a cell begins with a quote" },
        { "text,Text\na,b", "", "appears twice" },
        { "text,time\na,3/5/2026", "time", "dates=dmy" },
        { "text,time\na,13/5/2026\nb,5/13/2026", "time",
          "line 3, time: \"5/13/2026\" is not a date with the day first" },
        { "text,time\na,2026-05-03 14:00", "time", "zone=UTC" },
        { "text,date,time\na,,1430", "date", "needs a date" },
        { "text,date,time\na,2026-07-20,1990Z", "time", "is not a time" },
        { "text,date,time\na,2026-07-20,1430/1530", "time", "is not a time" },
        { "text,date,time\na,2026-07-20,0900-1030", "time", "is not a time" },
        { "text,time\na,46145", "time", "format the column as dates" },
        { "text,time\na,3/5/26", "time", "is not a time" },
        { "X,Y,text\n500000,5400000,a", "X", "EPSG:4326" },
        { "WKT,text\nPOINT (500000 5400000),a", "place.coordinates", "EPSG:4326" },
        { "text,lon,lat\na,15,", "lat", "both" },
        { "text,lon,lat\na,15 W,3", "lon", "degrees" },
        { "text,place\na,'{},''id'':1'", "place", "not valid" },
        { "text\n\xCC\xEE\xF1\xEA\xE2\xE0", "", "not UTF-8" },
        { "text\nä\n\xE4", "", "line 3: the file is neither" },
        { "PK\3\4", "", "workbook" },
        { "{'text':'a'}", "", "this is JSON" },
        { "", "", "empty" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++)
        assert_refused(read_table(quoted(cases[i].input)), &problem, &cases[i]);
}
END_TEST

static const char *random_text(struct arena *arena, bool is_name)
{
    static const char *const pieces[] = { "=",        "+", "-",    "@",       "'",  "\"", ",",  ";", " ",
                                          "\xC2\xA0", "ä", "text", "[\"a\"]", "{}", "\t", "\r", "\n" };
    AUTO_BUFFER struct buffer text = { 0 };
    buffer_add(&text, "");
    for (int count = random_between(is_name, 4); count--;)
        buffer_add(&text, pieces[random_between(0, (int)ARRAY_COUNT(pieces) - (is_name ? 4 : 1))]);
    return arena_copy(arena, text.data, text.length);
}

static void require_no_formula(const char *line)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct text_window window = { .at = line, .end = line + strlen(line), .is_last = true };
    struct csv_row row;
    REQUIRE(!csv_read_row(&window, ',', &arena, &row, &problem), "%s", line);
    for (size_t i = 0; i < row.count; i++)
        REQUIRE(!strspn(row.cells[i].text, "\t\r") && !strspn(csv_trim(row.cells[i].text), "=+-@"), "%s", line);
}

START_TEST(what_is_written_is_no_formula_and_is_read_back)
{
    static const char *names[] = { " a", "=b", "Time", "tag.c", "x" };
    static const char *const places[] = { NULL, TABLE_POINT_BEGINNING "1.50,2]}", TABLE_POINT_BEGINNING "1,2,3]}" };
    const struct tag_columns columns = { names, ARRAY_COUNT(names) };
    AUTO_BUFFER struct buffer file = { 0 }, expected = { 0 };
    table_write_header(&file, &columns);
    require_no_formula(file.data);
    while (file.length < TEXT_WINDOW_BYTES * 3 / 2) {
        AUTO_ARENA struct arena arena = { 0 };
        const char *listed = random_between(0, 1) ? "x" : "without a column";
        struct tag tags[] = {
            { .name = names[random_between(0, 3)], .value = random_text(&arena, false) },
            { .name = listed, .value = random_text(&arena, false), .is_listed = true },
            { .name = listed, .value = "second", .is_listed = true },
        };
        struct note note = { .id = random_text(&arena, true),
                             .text = random_text(&arena, false),
                             .tags = tags,
                             .tag_count = (size_t)random_between(0, 3),
                             .place = places[random_between(0, 2)],
                             .time = random_between(0, 1) ? "../2026-05-03" : NULL,
                             .created_us = 1700000000000001,
                             .updated_us = 1700000001000000 };
        size_t start = file.length;
        table_write_row(&file, &columns, &note);
        require_no_formula(file.data + start);
        note_write_members(&expected, &note, VECTOR_LEFT_OUT);
        buffer_add(&expected, "\n");
    }
    ck_assert_msg(!read_table(file.data), "%s", problem.message);
    ck_assert(!strcmp(notes.data, expected.data));
    ck_assert_str_eq(warnings.data, "");
}
END_TEST

START_TEST(a_row_is_bound_to_the_window)
{
    AUTO_BUFFER struct buffer file = { 0 };
    buffer_printf(&file, "text,tag\na,%*s\n", (int)TEXT_WINDOW_BYTES, "b");
    ck_assert_int_eq(read_table(file.data), 413);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("table");
    tcase_add_checked_fixture(tests, NULL, clear);
    tcase_add_test(tests, each_way_to_save_gives_the_same_note);
    tcase_add_test(tests, columns_get_their_roles);
    tcase_add_test(tests, geometries_become_places);
    tcase_add_test(tests, dates_are_not_guessed);
    tcase_add_test(tests, errors_name_line_and_cause);
    tcase_add_test(tests, what_is_written_is_no_formula_and_is_read_back);
    tcase_add_test(tests, a_row_is_bound_to_the_window);
    return run_tests(tests);
}
