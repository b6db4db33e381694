/* table.c - reads the rows of a table as notes, see table.h */
#include "server/bulk/table.h"

#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/json/decimal.h"
#include "server/bulk/draft.h"
#include "server/notes/members.h"
#include "server/notes/place.h"

#define MINUS_SIGN "\xE2\x88\x92" /* U+2212, of Nordic locales */
#define AXES_ADVICE "if the columns X and Y are not coordinates, rename them to tag.X and tag.Y to import them as tags"

/* ---- Rows ---- */

static int read_row(struct table *table, struct input *input, struct arena *arena, struct csv_row *row,
                    struct problem *problem)
{
    input->line = table->next_line;
    if (csv_read_row(&input->window, table->separator, arena, row, problem))
        return problem->status;
    for (size_t i = 0; i < row->count; i++)
        if (charset_decode(&table->charset, input, arena, &row->cells[i].text, problem))
            return problem->status;
    table->next_line += row->lines;
    return text_window_move(&input->window, row->bytes, problem);
}

static int assign_role(struct table *table, struct column *column, struct problem *problem)
{
    struct column **holder = &table->by_role[column->meaning.role];
    if (*holder && (*holder)->meaning.rank == column->meaning.rank)
        return problem_invalid(problem, NULL, "the column \"%.60s\" appears twice; rename one", column->name);
    struct column *loser = column;
    if (!*holder || column->meaning.rank < (*holder)->meaning.rank) {
        loser = *holder;
        *holder = column;
    }
    if (loser)
        loser->meaning.role = COLUMN_TAG;
    return 0;
}

/* X and Y, as GDAL and QGIS name them, are coordinates only as a pair, and if no other columns are. */
static void settle_axes(struct table *table, struct input *input)
{
    struct column *x = table->by_role[COLUMN_X], *y = table->by_role[COLUMN_Y];
    if (x && y && !table->by_role[COLUMN_LONGITUDE] && !table->by_role[COLUMN_LATITUDE]) {
        table->by_role[COLUMN_LONGITUDE] = x;
        table->by_role[COLUMN_LATITUDE] = y;
        input_warn(input, WARNING_AXES, "X and Y are used as longitude and latitude; " AXES_ADVICE);
        return;
    }
    if (x)
        x->meaning.role = COLUMN_TAG;
    if (y)
        y->meaning.role = COLUMN_TAG;
}

static bool has_header_of_export(const struct table *table)
{
    static const enum column_role roles[] = { COLUMN_TIME, COLUMN_LONGITUDE, COLUMN_PLACE, COLUMN_CREATED,
                                              COLUMN_UPDATED };
    for (size_t i = 0; i < ARRAY_COUNT(roles); i++)
        if (!table->by_role[roles[i]] || table->by_role[roles[i]]->meaning.rank)
            return false;
    return true;
}

static int read_header(struct table *table, struct input *input, struct problem *problem)
{
    struct csv_row row;
    if (columns_find_header(input, &table->separator, problem))
        return problem->status;
    table->next_line = input->line;
    if (read_row(table, input, &table->arena, &row, problem))
        return input_locate(input, problem);
    if (!(table->columns = arena_take(&table->arena, row.count, sizeof *table->columns)))
        return problem_no_memory(problem);
    for (size_t i = 0; i < row.count; i++) {
        struct csv_cell cell = row.cells[i];
        size_t length = strlen(cell.text);
        bool is_literal = cell.is_quoted && text_begins_with(cell.text, COLUMN_TAG_PREFIX);
        const char *name = is_literal ? cell.text : csv_trim(cell.text);
        table->is_padded |= strlen(name) < length;
        table->columns[i] = (struct column){ name, column_meaning(name, &input->options) };
        if (*name)
            table->column_count = i + 1;
        if (table->columns[i].meaning.role != COLUMN_TAG && assign_role(table, &table->columns[i], problem))
            return input_locate(input, problem);
    }
    const char *missing = table->by_role[COLUMN_DATE] ? NULL : input->options.date_name;
    if (missing || (!table->by_role[COLUMN_TIME] && (missing = input->options.time_name)))
        return problem_invalid(problem, NULL, "the table has no column \"%.60s\"; name a column from its header",
                               missing);
    settle_axes(table, input);
    input->is_exported = has_header_of_export(table);
    const struct column *text = table->by_role[COLUMN_TEXT];
    if (text && text->meaning.rank)
        input_warn(input, WARNING_TEXT_NAME, "the column \"%s\" is used as the text of the notes", text->name);
    return 0;
}

static bool is_blank(const char *text)
{
    return !text[strspn(text, " \t\r\n")];
}

/* An empty row, a rule of dashes, or the header of a file that was appended. */
static bool is_filler(const struct table *table, const struct csv_row *row)
{
    bool is_rule = true, is_header = table->column_count > 1 && row->count >= table->column_count;
    for (size_t i = 0; i < row->count; i++) {
        const char *text = row->cells[i].text;
        is_rule &= is_blank(text) || (strlen(text) >= strlen("---") && !text[strspn(text, "-=")]);
        is_header &= !strcmp(text, i < table->column_count ? table->columns[i].name : "");
    }
    return is_rule || is_header;
}

/* Whether a cell is empty, or says so in the way of R, pandas, SQL or Excel. */
static bool is_nothing(const char *text)
{
    static const char *const nothing[] = { "",    "-",   "NA",   "N/A",  "n/a",  "#N/A", "NaN",
                                           "nan", "NaT", "NULL", "null", "None", NULL };
    return text_is_listed(text, nothing);
}

/* The cell of a time, a coordinate or a vector; or NULL. */
static const char *value_of(const struct table *table, const struct csv_row *row, enum column_role role)
{
    size_t index = table->by_role[role] ? (size_t)(table->by_role[role] - table->columns) : row->count;
    const char *text = index < row->count ? csv_trim(row->cells[index].text) : "";
    return is_nothing(text) ? NULL : text;
}

static const char *tag_name_of(const char *column)
{
    const char *name = text_after(column, COLUMN_TAG_PREFIX);
    return name && *name ? name : column;
}

/* ---- Numbers ---- */

static void observe_row(const struct table *table, const struct csv_row *row, size_t line,
                        struct column_numbers *numbers)
{
    for (size_t i = 0; i < row->count && i < table->column_count; i++) {
        const char *text = row->cells[i].is_quoted ? row->cells[i].text : csv_trim(row->cells[i].text);
        if (table->columns[i].meaning.role == COLUMN_TAG && !is_nothing(text))
            numbers_observe(&numbers[i], text + csv_is_escaped(text), line);
    }
}

/* Reads the file once more. A row that is wrong ends that, and later the import. */
static int survey_numbers(struct table *original, struct input *of_original, struct problem *problem)
{
    size_t count = original->column_count;
    struct column_numbers *numbers = original->numbers = arena_take(&original->arena, count, sizeof *numbers);
    if (!numbers)
        return problem_no_memory(problem);
    for (size_t i = 0; i < count; i++)
        numbers[i] = (struct column_numbers){ .name = tag_name_of(original->columns[i].name) };

    AUTO_INPUT struct input input = { .window.source = of_original->window.source, .options = of_original->options };
    struct table table = { 0 };
    int status = read_header(&table, &input, problem);
    while (!status && input.window.at < input.window.end) {
        AUTO_ARENA struct arena arena = { 0 };
        struct csv_row row;
        if (!(status = read_row(&table, &input, &arena, &row, problem)) && !is_filler(&table, &row))
            observe_row(&table, &row, input.line, numbers);
    }
    table_clear(&table);

    numbers_settle(numbers, count, original->separator, of_original);
    return status >= 500 ? status : 0;
}

static int convert_numbers(struct table *table, struct input *input, struct arena *arena, struct note *note,
                           struct problem *problem)
{
    input->cells = note->tags;
    for (size_t i = 0; !table->numbers && input->options.numbers != NUMBERS_TEXT && i < note->tag_count; i++)
        if (numbers_need_survey(note->tags[i].value) && survey_numbers(table, input, problem))
            return problem->status;
    return table->numbers ? numbers_convert(table->numbers, table->column_count, arena, note, problem) : 0;
}

/* ---- Times ---- */

static bool needs_order(const struct table *table, const struct csv_row *row, enum date_order *order)
{
    static const enum column_role roles[] = { COLUMN_TIME, COLUMN_DATE, COLUMN_CREATED, COLUMN_UPDATED };
    bool needs = false;
    for (size_t i = 0; i < ARRAY_COUNT(roles) && !*order; i++) {
        const char *text = value_of(table, row, roles[i]);
        needs |= text && date_needs_order(text, order);
    }
    return needs;
}

/* Reads the file once more, up to a date such as 20/07/2026, which tells what 03/05/2026 is. */
static enum date_order seek_order(const struct input *original)
{
    AUTO_INPUT struct input input = { .window.source = original->window.source, .options = original->options };
    struct table table = { 0 };
    struct problem ignored;
    enum date_order order = DATE_ORDER_UNKNOWN;
    int status = read_header(&table, &input, &ignored);
    while (!status && !order && input.window.at < input.window.end) {
        AUTO_ARENA struct arena arena = { 0 };
        struct csv_row row;
        if (!(status = read_row(&table, &input, &arena, &row, &ignored)))
            needs_order(&table, &row, &order);
    }
    table_clear(&table);
    return order;
}

static int blame(const struct table *table, enum column_role role, struct problem *problem)
{
    return problem_within(problem, "%s", table->by_role[role]->name);
}

static int add_time(const struct table *table, const struct csv_row *row, struct input *input, struct draft *draft,
                    struct problem *problem)
{
    const char *time = value_of(table, row, COLUMN_TIME), *date = value_of(table, row, COLUMN_DATE);
    AUTO_FREE char *joined = NULL;
    bool is_clock = time && date_is_clock(time);
    if (is_clock && !date && table->by_role[COLUMN_DATE])
        return problem_invalid(problem, table->by_role[COLUMN_DATE]->name,
                               "the time of day \"%.60s\" needs a date; give both or neither", time);
    if (is_clock && !date)
        input_warn(input, WARNING_YEAR,
                   "\"%.60s\" is read as a year; to have it read as a time of day, add a column \"date\"", time);
    if (time && date && !is_clock)
        buffer_add_string(draft_tag(draft, table->by_role[COLUMN_DATE]->name), date);
    else if (time && date && !(time = joined = text_format("%s %s", date, time)))
        return problem_no_memory(problem);
    if ((time || date) && draft_add_time(draft, time ? time : date, input, problem))
        return blame(table, time ? COLUMN_TIME : COLUMN_DATE, problem);
    return 0;
}

static int add_times(const struct table *table, const struct csv_row *row, struct input *input, struct draft *draft,
                     struct problem *problem)
{
    const char *created = value_of(table, row, COLUMN_CREATED), *updated = value_of(table, row, COLUMN_UPDATED);
    if (created && draft_add_instant(draft, "created", created, input, problem))
        return blame(table, COLUMN_CREATED, problem);
    if (updated && draft_add_instant(draft, "updated", updated, input, problem))
        return blame(table, COLUMN_UPDATED, problem);
    return add_time(table, row, input, draft, problem);
}

/* ---- Places ---- */

/* Degrees have no thousands, so a comma is a decimal one. */
static int add_degrees(struct buffer *json, const char *text, bool is_assumed, struct problem *problem)
{
    size_t start = json->length;
    const char *at = text_after(text, *text == '-' ? "-" : MINUS_SIGN);
    buffer_add(json, at ? "-" : "");
    at = at ? at : text + (*text == '+');
    while (*at == '0' && isdigit((unsigned char)at[1]))
        at++;
    buffer_add(json, *at == '.' || *at == ',' ? "0" : "");
    for (; *at && strcmp(at, "°"); at++)
        buffer_add_bytes(json, *at == ',' ? "." : at, 1);
    if (json->failed)
        return problem_no_memory(problem);
    struct decimal number;
    bool is_number =
        decimal_scan(json->data + start, json->data + json->length, &number) && start + number.length == json->length;
    if (is_assumed && !(is_number && geometry_fit_degrees(&(double){ decimal_to_double(&number) }, 180)))
        return problem_invalid(problem, NULL,
                               "\"%.60s\" is not in degrees; export X and Y in EPSG:4326, or " AXES_ADVICE, text);
    if (!is_number)
        return problem_invalid(problem, NULL, "\"%.60s\" is not a number of degrees, such as -15.25", text);
    return 0;
}

/* Beside a geometry, the coordinates are tags. */
static int add_point(const struct table *table, const struct csv_row *row, struct draft *draft, struct problem *problem)
{
    const char *longitude = value_of(table, row, COLUMN_LONGITUDE), *latitude = value_of(table, row, COLUMN_LATITUDE);
    if (draft->has_place && longitude)
        buffer_add_string(draft_tag(draft, table->by_role[COLUMN_LONGITUDE]->name), longitude);
    if (draft->has_place && latitude)
        buffer_add_string(draft_tag(draft, table->by_role[COLUMN_LATITUDE]->name), latitude);
    if (draft->has_place || (!longitude && !latitude))
        return 0;
    if (!longitude || !latitude)
        return problem_invalid(problem, longitude ? "lat" : "lon",
                               "a place needs both `lon` and `lat`; give both or neither");
    bool is_assumed = table->by_role[COLUMN_LONGITUDE]->meaning.role == COLUMN_X;
    struct buffer *json = draft_member(draft, "place");
    buffer_add(json, TABLE_POINT_BEGINNING);
    if (add_degrees(json, longitude, is_assumed, problem))
        return blame(table, COLUMN_LONGITUDE, problem);
    buffer_add(json, ",");
    if (add_degrees(json, latitude, is_assumed, problem))
        return blame(table, COLUMN_LATITUDE, problem);
    buffer_add(json, "]}");
    return 0;
}

/* ---- The other cells ---- */

static int check_json(const char *text, struct problem *problem)
{
    struct json_reader reader = json_reader_of(text, strlen(text));
    json_reader_skip(&reader, NULL);
    return json_reader_finish(&reader, 0, problem);
}

static void add_text(struct buffer *json, const char *text)
{
    buffer_add_string(json, text + csv_is_escaped(text));
}

static void add_tag(struct draft *draft, const char *column, const char *text)
{
    const char *name = tag_name_of(column);
    if (csv_begins_as_list(text) && !check_json(text, &(struct problem){ 0 }))
        draft_add_tag(draft, name, (struct json_span){ text, strlen(text) });
    else
        add_text(draft_tag(draft, name), text);
}

/* The first cell with a geometry is the place. Others, such as the name of a town, are tags. */
static int add_geometry(const struct column *column, const char *text, struct input *input, struct draft *draft,
                        struct problem *problem)
{
    AUTO_BUFFER struct buffer json = { 0 };
    bool is_json = *text == '{';
    if (!draft->has_place && (is_json || wkt_convert(text, &json))) {
        if (json.failed)
            return problem_no_memory(problem);
        draft->has_place = true;
        buffer_add(draft_member(draft, "place"), is_json ? text : json.data);
        return is_json ? check_json(text, problem) : 0;
    }
    if (!draft->has_place && column->meaning.role == COLUMN_GEOMETRY)
        input_warn(input, WARNING_GEOMETRY,
                   "\"%.40s\" becomes a tag instead of a place, because a place must be GeoJSON, or WKT in WGS "
                   "84 without curves",
                   text);
    add_tag(draft, column->name, text);
    return 0;
}

static int add_cell(const struct column *column, const char *text, struct input *input, struct draft *draft,
                    struct problem *problem)
{
    enum column_role role = column->meaning.role;
    if (role == COLUMN_TAGS && *text != '{')
        role = COLUMN_TAG; /* keywords */
    switch (role) {
    case COLUMN_ID:
    case COLUMN_TEXT:
        add_text(draft_member(draft, role == COLUMN_ID ? "id" : "text"), text);
        return 0;
    case COLUMN_PLACE:
    case COLUMN_GEOMETRY:
        return add_geometry(column, text, input, draft, problem);
    case COLUMN_TAGS:
        return draft_add_tags(draft, (struct json_span){ text, strlen(text) }, problem);
    case COLUMN_VECTOR:
        if (draft->has_vector) {
            buffer_add(draft_member(draft, "vector"), text);
            return 0;
        }
        input_warn(input, WARNING_VECTOR,
                   "\"%.40s\" becomes a tag instead of a vector, because a vector must be a JSON array, such as "
                   "[0.1, -0.5], and not all zero",
                   text);
        add_tag(draft, column->name, text);
        return 0;
    case COLUMN_TAG:
        if (draft->has_vector && !strcasecmp(column->name, "model"))
            add_text(draft_member(draft, "model"), text);
        else
            add_tag(draft, column->name, text);
        return 0;
    default:
        return 0;
    }
}

static bool is_vector(const char *text)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_reader reader = json_reader_of(text, strlen(text));
    struct note note;
    struct problem ignored;
    return !json_reader_finish(&reader, vector_read(&reader, &arena, &note.vector, &note.dimensions, &ignored),
                               &ignored);
}

static int add_cells(const struct table *table, const struct csv_row *row, struct input *input, struct draft *draft,
                     struct problem *problem)
{
    const char *vector = value_of(table, row, COLUMN_VECTOR);
    draft->has_vector = vector && *vector == '[' && is_vector(vector);
    bool has_text = false;
    for (size_t i = 0; i < row->count; i++) {
        const struct column *column = i < table->column_count && *table->columns[i].name ? &table->columns[i] : NULL;
        bool is_text = column && column->meaning.role == COLUMN_TEXT;
        struct csv_cell cell = row->cells[i];
        const char *text = cell.is_quoted || (is_text && !table->is_padded) ? cell.text : csv_trim(cell.text);
        bool is_row_number = !column && !i && !text[strspn(text, "0123456789")]; /* of pandas and R */
        if (is_blank(text) || is_row_number)
            continue;
        if (!column)
            return problem_invalid(
                problem, NULL,
                "column %zu contains \"%.60s\", but has no name in the header; name the column, or put "
                "quotes around a cell that contains the separator",
                i + 1, text);
        if (add_cell(column, text, input, draft, problem))
            return problem_within(problem, "%s", column->name);
        has_text |= is_text;
    }
    return has_text ? 0 : problem_invalid(problem, "text", "the row has no text; fill it in, or delete the row");
}

static int read_note(struct table *table, struct input *input, struct arena *arena, struct note *note,
                     struct problem *problem)
{
    AUTO_ARENA struct arena cells = { 0 };
    AUTO_DRAFT struct draft draft = { 0 };
    struct date_style *style = &input->options.dates;
    struct csv_row row;
    int status = read_row(table, input, &cells, &row, problem);
    if (status || is_filler(table, &row))
        return status;
    if (row.count < table->column_count)
        input_warn(input, WARNING_SHORT_ROW,
                   "the row has only %zu of %zu cells; the missing cells are treated as empty", row.count,
                   table->column_count);
    if (!table->has_sought_order && needs_order(table, &row, &style->order) && !style->order) {
        table->has_sought_order = true;
        style->order = seek_order(input);
    }
    if ((status = add_cells(table, &row, input, &draft, problem)) ||
        (status = add_point(table, &row, &draft, problem)) || (status = add_times(table, &row, input, &draft, problem)))
        return status;
    return FIRST_FAILURE(draft_finish(&draft, arena, note, problem),
                         convert_numbers(table, input, arena, note, problem));
}

int table_next(struct table *table, struct input *input, struct arena *arena, struct note *note,
               struct problem *problem)
{
    input->is_row = true;
    if (!table->columns && read_header(table, input, problem))
        return problem->status;
    while (!note->text && input->window.at < input->window.end)
        if (read_note(table, input, arena, note, problem))
            return input_locate(input, problem);
    return 0;
}

void table_clear(struct table *table)
{
    arena_clear(&table->arena);
}
