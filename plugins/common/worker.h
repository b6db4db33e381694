/*
 * worker.h - the server's worker and its local models in a topology: the keys server.sources and server.models
 *
 * Texts last until the slot returns. Where memory runs out they are NULL, and the spec remembers it.
 */
#ifndef PLUGINS_COMMON_WORKER_H
#define PLUGINS_COMMON_WORKER_H

#include "common/product/names.h"
#include "sdk/kit/spec.h"

#define WORKER_TOKEN "secret:token/" WORKER_NAME
#define MODEL_TOKEN_NAME "memories-model" /* the key of each llama-server */
#define MODEL_TOKEN "secret:token/" MODEL_TOKEN_NAME

/* On nodes without containers. The models have the ports that follow, by their places in server.models. */
#define WORKER_PORT 8438
#define MODELS_MAX 16

/* The entries of the configuration; NULL if there are none. A model with the key `file` is a local one. */
json_object *worker_sources(const struct spec *spec);
json_object *worker_models(const struct spec *spec);
bool worker_is_wanted(const struct spec *spec);

/* Checks what the schema can't, and names the tokens above in the spec. server_plan_read calls it. */
int32_t worker_plan_read(struct spec *spec);

/* Where the worker finds things. */
struct worker_places {
    const char *bundles; /* a bundle lies at this text with its digest behind it */
    const char *keys;    /* a model's key lies at this text with the model's name behind it */
    /* Of each local model, by its place in server.models: "http://127.0.0.1:8439/v1". */
    const char *model_urls[MODELS_MAX];
    const char *model_addresses; /* a CIDR in which the hosts of these URLs lie, if they are names; or NULL */
    bool has_specifiers;         /* the texts are for a bootstrap, so the user's per cent signs are doubled */
};

/* The content of the file for --settings. */
const char *worker_settings(struct spec *spec, const struct worker_places *places);
/* The value of --memory-mib. */
int64_t worker_memory_mib(const struct spec *spec);

const char *worker_bundle_path(struct spec *spec, const struct worker_places *places, const char *reference);
/* The path of a model's key, and the content of that file. NULL for a model without a key. */
const char *worker_key_path(struct spec *spec, const struct worker_places *places, json_object *model);
const char *worker_key(struct spec *spec, const struct worker_places *places, json_object *model);

/* The name of a local model's service. */
const char *worker_model_service(struct spec *spec, json_object *model);
/* Adds what follows the program in its command, but for --host and --port. */
void worker_add_model_arguments(struct spec *spec, const struct worker_places *places, json_object *model,
                                json_object *command);

/* ---- worker_node.c: for nodes without containers ---- */

/* Refuses a local model whose program these nodes could not have. */
int32_t worker_check_for_nodes(struct spec *spec);
/* "host:port" at which the server of its node finds it. */
const char *worker_endpoint(struct spec *spec);
/* Adds the worker and the local models to the shipment of a bootstrap that has the server. */
void worker_add_to_node(struct spec *spec, json_object *bootstrap);

#endif
