/*
 * download.h - a map whose file comes from a URL. Many threads may use it at once.
 *
 * It is fetched when it is first used, and again when it is used and has become old. That happens in a thread, while
 * the former file is served. The file stays in the cache directory for the worker's next start.
 */
#ifndef SERVER_WORKER_VECTOR_DOWNLOAD_H
#define SERVER_WORKER_VECTOR_DOWNLOAD_H

#include "server/worker/settings/settings.h"
#include "server/worker/vector/map.h"

struct download;

/* It fetches nothing. The settings and the texts of the choice have to last. */
int download_open(const struct source_settings *settings, const struct layer_choice *choice, int64_t refresh_s,
                  struct download **download, struct problem *problem);
/* Takes NULL. */
void download_close(struct download *download);

/* The newest map, which the caller releases. If there is none yet, it waits until the fetch is over or so old. */
int download_get(struct download *download, int64_t patience_ms, struct map **map, struct problem *problem);

/* Why the last fetch has failed, for a source that has an older map. */
int download_check(struct download *download, struct problem *problem);

#endif
