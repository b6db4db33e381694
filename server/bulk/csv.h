/* csv.h - the syntax of CSV (RFC 4180), with any separator and any end of line */
#ifndef SERVER_BULK_CSV_H
#define SERVER_BULK_CSV_H

#include "common/base/arena.h"
#include "common/service/json/text_window.h"

#define CSV_CELLS_MAX 512
#define CSV_ONE_COLUMN '\n' /* as a separator: there is none */

struct csv_cell {
    char *text; /* in the file's encoding */
    bool is_quoted;
};

struct csv_row {
    struct csv_cell cells[CSV_CELLS_MAX]; /* empty ones beyond these are dropped */
    size_t count;
    size_t bytes, lines; /* that it has in the file */
};

/* Reads the row at the window's beginning, and leaves the window there. The texts lie in the arena. */
int csv_read_row(const struct text_window *window, char separator, struct arena *arena, struct csv_row *row,
                 struct problem *problem);

/* Cuts the white space off both ends. */
char *csv_trim(char *text);

/* Whether a spreadsheet would take the text for a formula, or our own import for a list or for no value. */
bool csv_needs_escape(const char *text);
/* Whether it is such a text with an apostrophe before it. */
bool csv_is_escaped(const char *text);

/* Writes a cell, with that apostrophe if it needs one. */
void csv_write_text(struct buffer *buffer, const char *text);
/* Writes a cell that holds a JSON array or object. */
void csv_write_json(struct buffer *buffer, const char *json);

/* As a JSON array of strings does. GDAL writes a space behind the bracket. */
bool csv_begins_as_list(const char *text);

#endif
