/* confine.h - takes from GDAL and PROJ their own ways to other servers, and their settings in the environment */
#ifndef SERVER_WORKER_GDAL_CONFINE_H
#define SERVER_WORKER_GDAL_CONFINE_H

#include <stdbool.h>

#include "common/service/support/problem.h"

/* Before any other call of GDAL. Of its virtual file systems only /vsimem/ is left. */
int confine_gdal(struct problem *problem);
/* After GDAL has ended. */
void confine_tear_down(void);

/* Whether a driver has tried to follow a link in this thread since the last call. */
bool confine_has_refused_link(void);

#endif
