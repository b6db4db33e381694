/* columns.c - the names of a table's columns, see table.h */
#include "server/bulk/table.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"

#define TITLE_LINES_MAX 30
#define SHOWN_BYTES 100
#define NAMES(...)        \
    (const char *const[]) \
    {                     \
        __VA_ARGS__, NULL \
    }

static const char *const *const names[COLUMN_ROLES] = {
    [COLUMN_ID] = NAMES("id"),
    [COLUMN_TEXT] = NAMES("text", "memory", "content", "note", "notes", "description", "body", "message", "comment"),
    [COLUMN_TIME] = NAMES("time", "datetime", "timestamp"),
    [COLUMN_DATE] = NAMES("date"),
    [COLUMN_LONGITUDE] = NAMES("lon", "longitude", "lng", "long"),
    [COLUMN_LATITUDE] = NAMES("lat", "latitude"),
    [COLUMN_X] = NAMES("x"),
    [COLUMN_Y] = NAMES("y"),
    [COLUMN_PLACE] = NAMES("place"),
    [COLUMN_GEOMETRY] = NAMES("wkt", "wkt_geom", "geometry", "geom", "the_geom"),
    [COLUMN_CREATED] = NAMES("created", "created_at"),
    [COLUMN_UPDATED] = NAMES("updated", "updated_at"),
    [COLUMN_VECTOR] = NAMES("vector", "embedding", "embeddings"),
    [COLUMN_TAGS] = NAMES("tags"),
};

static const char separators[] = { ',', ';', '\t', '|' };

struct column_meaning column_meaning(const char *name, const struct input_options *options)
{
    const char *chosen[COLUMN_ROLES] = {
        [COLUMN_TEXT] = options->text_name, [COLUMN_DATE] = options->date_name, [COLUMN_TIME] = options->time_name
    };
    for (enum column_role role = COLUMN_ID; role < COLUMN_ROLES; role++)
        if (chosen[role] && !strcasecmp(name, chosen[role]))
            return (struct column_meaning){ role, 0 };
    for (enum column_role role = COLUMN_ID; role < COLUMN_ROLES; role++)
        for (size_t rank = 0; names[role][rank]; rank++)
            if (!strcasecmp(name, names[role][rank]) && !chosen[role])
                return (struct column_meaning){ role, rank };
    return (struct column_meaning){ COLUMN_TAG, 0 };
}

/* A line, as it looks with one separator. */
struct candidate {
    const char *at;
    size_t line;
    char separator;
    size_t cells, filled_cells, known_names;
    bool has_text, has_own_text; /* a column for the text; one of rank 0 */
};

static int examine(const struct input *input, struct candidate *candidate, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct text_window rest = input->window;
    struct csv_row row;
    rest.at = candidate->at;
    int status = csv_read_row(&rest, candidate->separator, &arena, &row, problem);
    candidate->cells = status ? 0 : row.count;
    for (size_t i = 0; i < candidate->cells; i++) {
        const char *name = csv_trim(row.cells[i].text);
        struct column_meaning meaning = column_meaning(name, &input->options);
        candidate->filled_cells += *name != '\0';
        candidate->known_names += meaning.role != COLUMN_TAG && strlen(name) > 1; /* "x" is often a tick */
        candidate->has_text |= meaning.role == COLUMN_TEXT;
        candidate->has_own_text |= meaning.role == COLUMN_TEXT && !meaning.rank;
    }
    return status < 500 ? 0 : status;
}

static const char *next_line(const char *at, const char *end)
{
    while (at < end && *at != '\r' && *at != '\n')
        at++;
    at += at < end && *at == '\r';
    return at + (at < end && *at == '\n');
}

static bool is_sure(const struct candidate *candidate)
{
    return candidate->has_own_text || candidate->known_names > 1;
}

/* The header is a line with a column for the text. But a word such as "note" may also be in a title, or a value below
 * a header without that column. So the line needs another known name, or more cells than those above it; and one that
 * has only such a word gives way to a later one that is surely a header. */
static int search(const struct input *input, const char *at, size_t line, struct candidate *best,
                  struct problem *problem)
{
    size_t widest[ARRAY_COUNT(separators)] = { 0 };
    for (; line <= TITLE_LINES_MAX && at < input->window.end; line++, at = next_line(at, input->window.end)) {
        for (size_t i = 0; i < ARRAY_COUNT(separators); i++) {
            struct candidate each = { .at = at, .line = line, .separator = separators[i] };
            if (examine(input, &each, problem))
                return problem->status;
            bool is_wider = each.filled_cells > widest[i];
            bool is_better =
                best->at == at ? each.cells > best->cells : best->filled_cells <= 1 || (is_wider && is_sure(&each));
            if (each.has_text && (is_wider || each.known_names > 1) && is_better)
                *best = each;
            widest[i] = is_wider ? each.filled_cells : widest[i];
        }
        if (is_sure(best))
            break;
    }
    return 0;
}

static int refuse_file(const struct input *input, const char *start, struct problem *problem)
{
    size_t length = (size_t)(input->window.end - start), shown = strcspn(start, "\r\n");
    if (text_begins_with(start, "PK\3\4") || text_begins_with(start, "\xD0\xCF\x11\xE0"))
        return problem_invalid(problem, NULL,
                               "the file is a workbook or an archive, not CSV; save the sheet as CSV UTF-8");
    if (memchr(start, '\0', length < SHOWN_BYTES ? length : SHOWN_BYTES))
        return problem_invalid(problem, NULL,
                               "the file is not text, or is UTF-16 without a byte order mark; save it as CSV UTF-8");
    if (*start == '{' || *start == '[')
        return problem_invalid(problem, NULL, "this is JSON, not CSV; %s",
                               input->options.gives_no_advice
                                   ? "give the file the extension .json"
                                   : "send the file with Content-Type: application/x-ndjson");
    if (!length)
        return problem_invalid(problem, NULL, "the file is empty; a table needs a header with the column \"text\"");
    problem_invalid(problem, "text", "the table has no column \"%.60s\" (its first line is: %.*s)",
                    input->options.text_name ? input->options.text_name : "text",
                    (int)(shown < SHOWN_BYTES ? shown : SHOWN_BYTES), start);
    return input_ask(input, OPTION_TEXT, problem);
}

int columns_find_header(struct input *input, char *separator, struct problem *problem)
{
    struct text_window *window = &input->window;
    if (text_window_move(window, 0, problem))
        return problem->status;
    const char *start = window->at + (text_begins_with(window->at, ENCODING_MARK) ? strlen(ENCODING_MARK) : 0);
    bool has_hint = text_begins_with(start + (*start == '"'), "sep="); /* for Excel */
    if (has_hint)
        start = next_line(start, window->end);

    struct candidate header = { 0 };
    if (search(input, start, has_hint ? 2 : 1, &header, problem))
        return problem->status;
    if (!header.at)
        return refuse_file(input, start, problem);
    *separator = header.cells == 1 && header.has_own_text ? CSV_ONE_COLUMN : header.separator;
    input->line = header.line;
    if (start + strspn(start, ",;| \t\r\n") < header.at)
        input_warn(input, WARNING_TITLE, "this line is used as the header, and the lines above it are ignored");
    return text_window_move(window, (size_t)(header.at - window->at), problem);
}
