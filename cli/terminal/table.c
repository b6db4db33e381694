/* table.c - prints a table with aligned columns, see table.h */
#include "cli/terminal/table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/terminal/screen.h"
#include "common/base/array.h"
#include "common/base/text.h"

struct table {
    struct table_layout layout;
    unsigned widths[TABLE_COLUMNS_MAX];
    bool used[TABLE_COLUMNS_MAX];
    bool is_folded; /* the cells of the last column stand below their rows */
    size_t columns;
    char **cells; /* NULL for an empty cell */
    size_t count, capacity;
    bool failed;
};

struct table *table_new(struct table_layout layout)
{
    struct table *table = calloc(1, sizeof *table);
    if (!table)
        return NULL;
    table->layout = layout;
    for (; table->columns < TABLE_COLUMNS_MAX && layout.headings[table->columns]; table->columns++)
        table->widths[table->columns] = text_columns(layout.headings[table->columns]);
    return table;
}

void table_add(struct table *table, const char *text)
{
    if (!table || table->failed)
        return;
    char *copy = text ? strdup(text) : NULL;
    if ((text && !copy) || !ARRAY_RESERVE(table->cells, table->capacity, table->count + 1)) {
        free(copy);
        table->failed = true;
        return;
    }
    size_t column = table->count % table->columns;
    unsigned width = text ? text_columns(text) : 1;
    if (width > table->widths[column])
        table->widths[column] = width;
    table->used[column] |= text && *text;
    table->cells[table->count++] = copy;
}

static unsigned width_of(const struct table *table)
{
    unsigned width = 0;
    for (size_t i = 0; i < table->columns; i++)
        width += table->used[i] ? table->widths[i] + (width ? 2 : 0) : 0;
    return width;
}

bool table_fits(const struct table *table)
{
    return !table || !isatty(STDOUT_FILENO) || width_of(table) <= screen_columns(stdout);
}

static void fit(struct table *table)
{
    unsigned columns = isatty(STDOUT_FILENO) ? screen_columns(stdout) : 0;
    table->is_folded = columns && table->layout.may_fold && width_of(table) > columns;
    if (table->is_folded)
        table->used[table->columns - 1] = false;
    for (const char *const *next = table->layout.droppable; columns && *next && width_of(table) > columns; next++)
        for (size_t i = 0; i < table->columns; i++)
            table->used[i] &= !text_equals(table->layout.headings[i], *next);
}

static void print_row(const struct table *table, const char *const *cells, bool heading)
{
    unsigned owed = 0; /* spaces are printed before the next cell, so that there are none after the last one */
    for (size_t i = 0; i < table->columns; i++) {
        if (!table->used[i])
            continue;
        const char *text = cells[i] ? cells[i] : "-";
        bool is_status = text_equals(table->layout.headings[i], table->layout.status);
        enum colour colour = heading ? COLOUR_BOLD : is_status ? screen_status_colour(text) : COLOUR_NONE;
        text_pad(stdout, owed);
        if (colour != COLOUR_NONE)
            fputs(screen_colour(stdout, colour), stdout);
        text_put(stdout, text);
        if (colour != COLOUR_NONE)
            fputs(screen_colour(stdout, COLOUR_NONE), stdout);
        owed = table->widths[i] - text_columns(text) + 2;
    }
    putchar('\n');
}

static void print_rows(const struct table *table)
{
    print_row(table, table->layout.headings, true);
    for (size_t i = 0; i + table->columns <= table->count; i += table->columns) {
        print_row(table, (const char *const *)table->cells + i, false);
        if (table->is_folded) {
            const char *text = table->cells[i + table->columns - 1];
            if (text && *text)
                text_put_line(stdout, "  ", text);
        }
    }
}

int table_print(struct table *table)
{
    if (!table)
        return -1;
    int result = table->failed ? -1 : 0;
    if (result == 0) {
        fit(table);
        print_rows(table);
    }
    table_free(table);
    return result;
}

void table_free(struct table *table)
{
    if (!table)
        return;
    for (size_t i = 0; i < table->count; i++)
        free(table->cells[i]);
    free(table->cells);
    free(table);
}
