/* models.h - passes OpenAI's API on to the endpoints of the configured models (docs/server/models.md) */
#ifndef SERVER_WORKER_MODELS_MODELS_H
#define SERVER_WORKER_MODELS_MODELS_H

#include "common/service/http/request.h"

/* Their context is a struct settings, or begins with one. The last one's path is NULL. */
extern const struct route model_routes[];

#endif
