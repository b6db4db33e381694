/* select.h - finds the notes that pass a filter. Failures are recorded in the database. */
#ifndef SERVER_STORE_SELECT_H
#define SERVER_STORE_SELECT_H

#include "server/notes/filter.h"
#include "server/store/inside.h"

/* As reader_select, but with the notes for which the filter is unknown. It gives up and returns false if each condition
 * has more than `budget` rows in its index, or if the clauses cost more than reading as many notes. The selection has
 * its space also then, and has to be cleared in any case. */
bool select_within(struct database *database, const struct filter *filter, size_t budget, struct selection *selection);

/* ---- grid.c: keys that let a B-tree find what overlaps a box or a period ----
 *
 * Things are sorted by their level, which bounds their size, and then by where they begin. Whatever of one level
 * overlaps a query begins within it, or at most that size before it. Boxes begin at their south-west corner, and
 * corners are ordered along a Z-order curve. Such a key costs one insertion into an ordinary index.
 *
 * A higher level than its size needs does no harm to a thing. So the lowest levels serve as stripes: points and
 * instants that are written at about the same time share one. A commit of scattered ones then dirties the pages of one
 * stripe, and not those of the whole index.
 *
 * The keys are part of the store's format. */

#define GRID_RANGES_MAX 48

/* The levels for a note's number. They widen a query by at most 19 m and 33 ms. schema.c has the second in SQL. */
#define PLACE_STRIPE(number) ((number) / 131072 % 8)
#define INSTANT_STRIPE(number) ((number) / 65536 % 16)

struct cell_range {
    int64_t first, last;
};

/* The boxes here don't cross 180°. */
int64_t grid_cell(const struct box *bounds, int64_t number);
int grid_level(int64_t cell);
int64_t grid_first_cell(int level);
/* Ranges that hold the cells of all bounds of this level that overlap the box, and some more. Returns how many. */
size_t grid_cover(const struct box *box, int level, struct cell_range ranges[GRID_RANGES_MAX]);

int period_level(const struct period *period);
/* No period of this level that overlaps `period` begins before this time. */
int64_t period_earliest_us(const struct period *period, int level);

#endif
