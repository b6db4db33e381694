/* stac.h - satellite scenes as a source: a STAC API finds them, and their pixels are read from GeoTIFFs */
#ifndef WORKER_STAC_STAC_H
#define WORKER_STAC_STAC_H

#include "worker/settings/source_kind.h"

extern const struct source_kind stac_kind;

#endif
