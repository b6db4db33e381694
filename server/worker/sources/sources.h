/* sources.h - all sources of the settings, and the routes below /v1/sources that lead to them */
#ifndef SERVER_WORKER_SOURCES_SOURCES_H
#define SERVER_WORKER_SOURCES_SOURCES_H

#include "common/service/http/request.h"
#include "server/worker/settings/settings.h"

struct sources;

/* After fetch_set_up, before there are threads. The settings and `directory` have to last until sources_close. */
int sources_open(const struct settings *settings, const char *directory, struct sources **sources,
                 struct problem *problem);
/* Takes NULL. */
void sources_close(struct sources *sources);

/* Fails unless each source that has no URL is well. */
int sources_check_files(struct sources *sources, struct problem *problem);

/* /v1/sources, and a route that ends in "*" below it. */
int sources_answer_list(struct sources *sources, struct request *request);
int sources_answer(struct sources *sources, struct request *request);

/* ---- kinds.c: the kinds of sources that this worker is built with ---- */

/* After fetch_set_up, before there are threads; and after they have ended. */
int kinds_set_up(struct problem *problem);
void kinds_tear_down(void);

/* In a worker without GDAL each name gives a kind whose sources answer 501. */
int kinds_find(const char *name, const struct source_kind **kind, struct problem *problem);

#endif
