/* images.h - brings images to the nodes, builds them, and removes old ones */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_IMAGES_H
#define PLUGINS_TOPOLOGIES_SWARMED_IMAGES_H

#include "plugins/topologies/swarmed/swarmed.h"

/* Marks a failure within a stream of progress. Its place in the line varies, and the member "error" is deprecated. */
#define IMAGE_ERROR_MEMBER "\"errorDetail\":"
/* An engine says nothing while it packs or unpacks gigabytes. */
#define IMAGE_SILENCE_MS 1800000
/* The names of a workload's images are this, a colon, and a digest of their inputs. */
#define WORKLOAD_REPOSITORY "memories-workload"

/* image.c: makes sure that every node in `nodes` has the images that come as archives, and the built ones that it
 * may run. */
int32_t images_load(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count);
/* Notes in result.pinned which image the service's archive has, unless the request has one that is to stay. An archive
 * that can't be read is left out. Non-zero: no memory. */
int image_pin_archive(struct memories_call *call, json_object *request, json_object *service, json_object *result);
/* Adds one service's image to the "pinned" of a document. Non-zero: no memory. */
int image_pin(json_object *document, const char *service, const char *id);
/* Fails for a service of `spec` whose own archive can't be used. */
int32_t image_require(struct swarm *swarm, json_object *spec, json_object *service);
/* Why a service's own archive would not give the image that it runs. NULL: it would, or the service has none. */
const char *image_archive_problem(const struct swarm *swarm, json_object *service);
/* Whether the core has a copy of the service's own archive, which backups carry. */
bool image_archive_is_kept(json_object *service);
/* Whether memories brings the image of a service of the spec; otherwise the nodes pull it. */
bool image_is_archive(json_object *service);
/* Whether one of Docker's RepoTags is this name. A name without a tag means "latest". */
bool image_is_among(const char *image, json_object *tags);
/* What the service's archive says about its image. *configuration: to be put; it stays NULL without an archive, or if
 * that can't be read. Non-zero: no memory. */
int image_read_configuration(struct memories_call *call, json_object *request, json_object *service,
                             json_object **configuration);
/* The image of a service's tasks: its id if it comes as an archive or from a builder, its name if memories builds it,
 * or the reference of the configuration. */
int32_t image_of(struct swarm *swarm, json_object *service, const char **image);

/* transfer.c: loads an open archive of `docker save` into the nodes. image: its name in messages. */
int32_t transfer_archive(struct swarm *swarm, int file, const char *image, const struct swarm_node *const *nodes,
                         size_t count);
/* The steps of that, for a caller that gets its archive later. */
struct transfer {
    struct swarm *swarm;
    const char *image;
    const struct swarm_node **nodes; /* that have yet to get it */
    size_t count;
    json_object *held; /* owned: of held_layers_find; NULL: no layer is to be omitted */
};
/* transfer_close has to follow, also after a failure. */
int32_t transfer_open(struct transfer *transfer, struct swarm *swarm, const char *image,
                      const struct swarm_node *const *nodes, size_t count);
void transfer_close(struct transfer *transfer);
#define AUTO_TRANSFER __attribute__((cleanup(transfer_close)))
/* The first call omits the layers that a node has. Nodes that refuse this stay in the transfer, for a second call with
 * a complete archive, which omits nothing. */
int32_t transfer_send(struct transfer *transfer, int file);
/* The request that gives a node an archive, without its body; and whether it has worked. */
struct memories_http_request image_load_request(struct swarm *swarm, const struct swarm_node *node);
int32_t image_judge_load(struct swarm *swarm, const struct swarm_node *node,
                         const struct memories_http_response *response, const char *image);

/* copy.c: gives the nodes the image that the holder has under this name or id. */
int32_t image_copy(struct swarm *swarm, const struct swarm_node *holder, const char *image,
                   const struct swarm_node *const *nodes, size_t count);

/* held_layers.c: asks the nodes for their layers. *held: to be put, also after a failure. */
int32_t held_layers_find(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count, json_object **held);
/* How many of these layers, from the lowest, an archive for that node may omit. */
size_t held_layers_count(json_object *held, const struct swarm_node *node, json_object *layers);
/* The digests of the layers, out of what an engine tells of an image. Borrowed. */
json_object *image_layers(json_object *inspected);

/* workload_image.c: whether a node builds the image of a service of the spec. */
bool image_is_workload(json_object *service);
/* The first such service; NULL if there is none. All of them have the same image. */
json_object *workload_image_service(json_object *spec);
/* The build that such a service is to run. */
int32_t workload_image_id(struct swarm *swarm, json_object *service, const char **id);
/* *is_held: a node that answers has the image of such a service, which may be of another spec. */
int32_t workload_image_is_held(struct swarm *swarm, json_object *service, bool *is_held);
/* *is_awaited: an image of the spec is not built or pinned, and the builder has yet to get its shipment. That is so
 * between the batches of a rolling restart. */
int32_t workload_image_is_awaited(struct swarm *swarm, bool *is_awaited);
/* A step of converge: gives that build to the builder, and to each node that answers and may run it. */
int32_t workload_image_spread(struct swarm *swarm);

/* ready_image.c: whether a service of the spec is a workload's, and runs an image of a registry. */
bool image_is_ready(json_object *service);
/* The name of such an image with its digest. NULL: the builder has not pinned it. The second function fails then. */
const char *ready_image_find(struct swarm *swarm, json_object *service);
int32_t ready_image_reference(struct swarm *swarm, json_object *service, const char **reference);
/* For a request with "pin": fails if the archive of a workload's service has a VOLUME whose files would be lost. */
int32_t ready_image_check_archive(struct memories_call *call, json_object *request, json_object *service);

/* built_image.c: whether memories builds the image of a service of the spec, and whether on the worker's programs. */
bool image_is_built(json_object *service);
bool image_has_programs(json_object *service);
/* Notes the digest of these programs in result.pinned, unless the request has one that is to stay. *installed begins
 * as NULL, and keeps the digest for the next service. */
int32_t built_image_pin(struct memories_call *call, json_object *request, json_object *service, const char **installed,
                        json_object *result);
/* NULL: no memory. */
const char *built_image_name(const struct swarm *swarm, json_object *service);
int32_t built_image_load(struct swarm *swarm, json_object *service, const struct swarm_node *const *nodes,
                         size_t count);

/* builtin.c: the path of the installation's file or folder that a service's image is made of. NULL: no memory. */
const char *builtin_path(struct memories_call *call, json_object *request, json_object *service, const char *name);
/* How to install that file or folder, by the name of its package. NULL: no memory. */
const char *builtin_remedy(struct memories_call *call, json_object *request, json_object *service, const char *package);
/* The name of the installation's archive that has the service's image. */
const char *builtin_archive(json_object *request, json_object *service);
/* The Debian package that has that archive. */
const char *builtin_package(json_object *service);
/* Notes in result.pinned for which processor that is, unless for this machine's. Non-zero here and below: no memory. */
int builtin_pin_architecture(json_object *request, json_object *service, const char *name, json_object *result);
/* If the image of this configuration runs the node's HAProxy: notes that, and asks for the packages. */
int builtin_pin_haproxy(json_object *request, json_object *service, json_object *configuration, json_object *result);
/* Lets the container of such a service reach it. */
int builtin_mount_haproxy(json_object *spec, json_object *service, json_object *container);

/* layers.c: the installed worker with its libraries. */
int32_t layer_of_programs(struct memories_call *call, json_object *request, json_object *service,
                          struct tar_stream *layer);
/* `layers` needs room for one for each of the references. */
int32_t layers_of_bundles(struct swarm *swarm, json_object *bundles, struct tar_stream *layers, size_t *count);

/* base_image.c: makes sure that the nodes have the image that a service names. */
struct base_image {
    const struct memories_http_response **answers; /* what each node tells of it */
    const struct swarm_node **pullers;             /* those that did not have it before */
    size_t puller_count;
};
int32_t base_image_pull(struct swarm *swarm, json_object *service, const struct swarm_node *const *nodes, size_t count,
                        struct base_image *base);
/* Takes its name away from these again. */
int32_t base_image_drop(struct swarm *swarm, json_object *service, const struct base_image *base);

/* old_images.c: a step of converge, when the services are as the spec has them. Notes their images; unless the slot
 * waits, it also removes those that are older than the version before. */
int32_t old_images_tidy(struct swarm *swarm);
/* Notes the images to be built or pulled, so that they go too if the change fails before a service has them. */
int32_t old_images_note_coming(struct swarm *swarm);
/* Whether a workload's image of this name has worked lately. It may have been removed since. */
bool old_images_had_build(const struct swarm *swarm, const char *name);

#endif
