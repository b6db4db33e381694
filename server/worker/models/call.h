/* call.h - sends a request to a model's endpoint, and answers the client with what comes back */
#ifndef SERVER_WORKER_MODELS_CALL_H
#define SERVER_WORKER_MODELS_CALL_H

#include "common/service/http/request.h"
#include "server/worker/models/translation.h"

/* It takes the body. The connection to the endpoint is closed when the client leaves. */
int call_model(struct request *request, const struct translation *translation, struct buffer *body, bool is_stream);

#endif
