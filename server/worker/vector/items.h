/* items.h - answers the routes for the features of a map */
#ifndef SERVER_WORKER_VECTOR_ITEMS_H
#define SERVER_WORKER_VECTOR_ITEMS_H

#include "common/service/http/request.h"
#include "server/worker/vector/map.h"

/* The deadline is of the monotonic clock. */
int items_answer_page(struct map *map, int64_t deadline_ms, struct request *request);
int items_answer_one(struct map *map, int64_t deadline_ms, struct request *request, const char *id);

/* As find_place of a source_kind. */
int items_find_place(struct map *map, int64_t deadline_ms, struct request *request, const char *id, const char **place);

#endif
