/* stac.h - satellite scenes as a source: a STAC API finds them, and their pixels are read from GeoTIFFs */
#ifndef SERVER_WORKER_STAC_STAC_H
#define SERVER_WORKER_STAC_STAC_H

#include "server/worker/settings/settings.h"

extern const struct source_kind stac_kind;

#endif
