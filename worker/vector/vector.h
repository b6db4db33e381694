/* vector.h - sources of the kind "vector": the features of a GeoPackage, GeoJSON or FlatGeobuf file */
#ifndef WORKER_VECTOR_VECTOR_H
#define WORKER_VECTOR_VECTOR_H

#include "worker/settings/source_kind.h"

extern const struct source_kind vector_kind;

#endif
