/* table.h - prints a table with aligned columns to standard output */
#ifndef CLI_TERMINAL_TABLE_H
#define CLI_TERMINAL_TABLE_H

#include <stddef.h>

enum { TABLE_COLUMNS_MAX = 8 };

struct table;

/* Columns are named by their headings. */
struct table_layout {
    const char *headings[TABLE_COLUMNS_MAX];
    const char *status; /* the column whose words get a colour, or NULL */
    /* If the terminal is too narrow, each text of the last column goes to a line of its own below its row, */
    bool may_fold;
    const char *droppable[TABLE_COLUMNS_MAX]; /* and then these columns are left out, beginning with the first */
};

/* Returns NULL without memory. */
struct table *table_new(struct table_layout layout);
#define TABLE_NEW(...) table_new((struct table_layout){ .headings = __VA_ARGS__ })
/* Adds a cell to the last row, or to a new row if that one is full. Copies the text; NULL is shown as "-". */
void table_add(struct table *table, const char *text);
/* Whether all columns have room side by side. In a file or a pipe they always have. */
bool table_fits(const struct table *table);
/* Prints the table without columns that are empty in every row, and frees it. Returns 0, or -1 without memory; then
 * nothing was printed. */
int table_print(struct table *table);
void table_free(struct table *table);

#endif
