/* refusal.h - makes a problem for the client of an endpoint's error */
#ifndef SERVER_WORKER_MODELS_REFUSAL_H
#define SERVER_WORKER_MODELS_REFUSAL_H

#include "common/service/json/json_reader.h"
#include "server/worker/settings/settings.h"

/* Whether a reply is an error, as some endpoints send it with the status 200. */
bool refusal_is_in(struct json_span reply);

/* `reply` may be any bytes. The problem has the endpoint's words without the key, and its code may lie in the arena. */
int refusal_explain(const struct model_settings *model, int status, struct json_span reply, struct arena *arena,
                    struct problem *problem);

#endif
