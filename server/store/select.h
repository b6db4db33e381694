/* select.h - finds the notes that pass a filter. Failures are recorded in the database. */
#ifndef SERVER_STORE_SELECT_H
#define SERVER_STORE_SELECT_H

#include "server/store/inside.h"

/* As reader_select, but gives up and returns false if each condition has more than `budget` rows in its index. The
 * selection has its space also then, and has to be cleared in any case. */
bool select_within(struct database *database, const struct filter *filter, size_t budget, struct selection *selection);

/* Whether a note of the filter's space passes it. */
bool select_passes(const struct filter *filter, const struct note *note);

#endif
