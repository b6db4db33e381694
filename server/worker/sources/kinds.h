/* kinds.h - the kinds of sources that this worker is built with */
#ifndef SERVER_WORKER_SOURCES_KINDS_H
#define SERVER_WORKER_SOURCES_KINDS_H

#include "server/worker/settings/source_kind.h"

/* After fetch_set_up, before there are threads; and after they have ended. */
int kinds_set_up(struct problem *problem);
void kinds_tear_down(void);

/* In a worker without GDAL each name gives a kind whose sources answer 501. */
int kinds_find(const char *name, const struct source_kind **kind, struct problem *problem);

#endif
