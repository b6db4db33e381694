/* vector.h - sources of the kind "vector": the features of a GeoPackage, GeoJSON or FlatGeobuf file */
#ifndef SERVER_WORKER_VECTOR_VECTOR_H
#define SERVER_WORKER_VECTOR_VECTOR_H

#include "server/worker/settings/settings.h"

extern const struct source_kind vector_kind;

#endif
