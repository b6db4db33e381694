/*
 * workload.h - plans config.workload on a swarm (docs/operating/application/swarm.md)
 *
 * Each program becomes an entry of config.services, which plan_services.c then checks and writes out like the user's
 * own. One manager, the builder, gets a shipment: it builds the image, runs the jobs, and has the files that last.
 */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_PLAN_WORKLOAD_H
#define PLUGINS_TOPOLOGIES_SWARMED_PLAN_WORKLOAD_H

#include "plugins/common/workload/workload.h"
#include "plugins/topologies/swarmed/swarmed.h"

struct workload {
    struct spec *spec;
    int node_count;
    json_object *asked;       /* config.workload in its long form; NULL: there is none */
    json_object *programs;    /* its services, or else the workload with its one command; owned */
    json_object *application; /* the program that `release` and the jobs belong to by default */
    json_object *server;      /* the program that has workload.ports */
    json_object *builder;     /* the builder's shipment, packages and writer; owned */
    const char *image;        /* the name of the image that is built; NULL: none is */
    bool is_recipe;           /* that image has no Dockerfile, and uses the /usr of its node */
};

/* ---- workload.c ---- */

/* Before plan_services: adds the programs to config.services. Call plan_workload_release afterwards in any case. */
int32_t plan_workload(struct workload *workload, struct spec *spec, int node_count);
void plan_workload_release(struct workload *workload);
#define AUTO_WORKLOAD __attribute__((cleanup(plan_workload_release)))

const char *program_name(json_object *program);
/* Whether the program runs the workload's image, and not one that it names itself. */
bool program_is_workloads(json_object *program);

/* ---- workload_refusals.c: the keys that a swarm can't honour ---- */

/* Before workload_read. */
int32_t refuse_workload_keys(struct spec *spec, json_object *asked);
/* After it. */
int32_t refuse_program_keys(const struct workload *workload, json_object *program);

/* ---- workload_texts.c: specifiers and commands, as a container needs them ---- */

/* Replaces the specifiers in each text of `value`, in place. where: the value's key. */
int32_t texts_expand(const struct workload *workload, json_object *value, const char *where);
/* The same for the variables of an entry of config.services. Those with %n move from "env" to "node_env". */
int32_t texts_expand_variables(const struct workload *workload, json_object *entry, const char *where);
/* Sets holder.key to the words that follow the entrypoint of the program's image. command: a list of words. */
int32_t texts_set_command(const struct workload *workload, json_object *program, json_object *command,
                          const char *where, json_object *holder, const char *key);
/* Doubles each per cent sign but that of a secret, in place: the value is to be a part of a bootstrap. */
int texts_escape(struct spec *spec, json_object *value);

/* ---- workload_storage.c: files, volumes and kept paths ---- */

/* Gives the program's entry its files and volumes, and binds it to the builder if it has a volume. */
int32_t storage_plan(const struct workload *workload, json_object *program, json_object *entry);
/* Sets holder.covered to the paths at which the image of the program's service may have a VOLUME. */
void storage_list_covered(const struct workload *workload, json_object *program, json_object *service,
                          json_object *holder);
/* Whether a program mounts WORKLOAD_VOLUME. */
bool storage_has_data(const struct workload *workload);
/* Gives `writer` the "user" and "working_dir" for which the builder prepares that volume, unless they are the image's.
 * Refuses programs that differ in them. */
int32_t storage_describe_writer(const struct workload *workload, json_object *writer);

/* ---- workload_ports.c ---- */

/* Chooses workload.server, and asks for gateways. */
int32_t ports_choose(struct workload *workload);
/* Gives the program's entry its ports, PORT and health check. */
int32_t ports_plan(const struct workload *workload, json_object *program, json_object *entry);

/* ---- builder.c: the builder's shipment, and spec.release ---- */

/* Plans the build, and names the image. */
int32_t builder_plan_image(struct workload *workload);
/* After plan_services and the nodes. */
int32_t builder_plan(const struct workload *workload);

#endif
