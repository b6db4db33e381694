/* paging.h - one page of a search's hits, by an offset or by a cursor, and of a size that the memory allows */
#ifndef SERVER_SEARCH_PAGING_H
#define SERVER_SEARCH_PAGING_H

#include "common/service/json/json_reader.h"
#include "server/search/search.h"

/* As query_parse, and reads the member "cursor" too. */
int paging_parse_query(struct json_span json, struct arena *arena, struct query *query, struct problem *problem);

/* Whether it has a cursor, and asks for a later page than the first. */
bool paging_goes_on(const struct query *query);

/* As search_run, for a client. The outcome's cursor lies in the arena. */
int search_page(struct search *search, const struct query *query, struct arena *arena, hit_taker *take, void *context,
                struct search_outcome *outcome, struct problem *problem);

/* Adds the member "next_offset" or "next_cursor", with a comma before it, for a page that begins with the hit of this
 * rank. Does nothing for 0. */
void paging_add_next(struct buffer *answer, const struct search_outcome *outcome, size_t rank);

#endif
