/* series.h - measures the samples of a series, several at a time, as far as the time goes */
#ifndef SERVER_WORKER_STAC_SERIES_H
#define SERVER_WORKER_STAC_SERIES_H

#include "server/worker/stac/sample.h"

/* The samples are prepared. Returns how many of them, from the first on, have their statistics or a problem of their
 * own. The others have run out of time, and are for the next page. The first always counts, so that paging goes on. */
size_t series_measure(struct sample *samples, size_t count);

#endif
