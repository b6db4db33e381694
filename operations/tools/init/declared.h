/* declared.h - what the authors of a project declare in a Dockerfile and a Compose file. All belongs to the project. */
#ifndef OPERATIONS_TOOLS_INIT_DECLARED_H
#define OPERATIONS_TOOLS_INIT_DECLARED_H

#include "operations/tools/init/project.h"

#define COMPOSITION_SERVICES_MAX 64

/* A stage of a Dockerfile, with what it inherits from others. Texts may be empty, and are never NULL. */
struct dockerfile {
    const char *file; /* NULL: there is none */
    const char *stage, *base, *workdir;
    const char *command, *entrypoint, *health_check; /* their words, separated by spaces */
    json_object *ports, *volumes;                    /* [text] */
    json_object *steps;                              /* [text] of RUN; COPY --chown counts as a chown */
    json_object *copies;                             /* [path] to which the whole project is copied */
    json_object *environment;                        /* {name: value} */

    const char *target; /* the stage, unless it is the last one; else NULL */

    /* Of all stages up to this one: */
    json_object *stages;    /* [name] */
    json_object *used;      /* [name] of those that another one starts from, or copies from */
    json_object *sources;   /* [path or pattern] that it takes from its context */
    json_object *arguments; /* [name] that a FROM, a COPY or a URL needs, without a default */
    json_object *origins;   /* {the name of a copy: its source} */
    json_object *secrets;   /* [id] that it mounts */
    json_object *novelties; /* ["COPY --parents"]: what podman 4.3 refuses */
};

struct composition {
    const char *file; /* NULL: there is none */
    int line;         /* where it begins in a manual; 0 for a file of its own */
    const char *folder;
    json_object *services;
    json_object *values;     /* {name: value} of the examples for its .env and the application's env_file */
    const char *example;     /* the last of these files, or NULL */
    const char *main;        /* the name of the application's service, or NULL */
    const char *dockerfile;  /* that this service builds, or NULL */
    bool is_found_elsewhere; /* by recipes_find */
    bool mounts_code;
    bool is_for_development; /* it says so, or runs the mounted sources or a development server */
};

struct declared {
    struct dockerfile dockerfile;
    struct composition compose;
    json_object *processes;  /* the workload that the Procfile gives */
    json_object *companions; /* {service of another image: {name: true} of web's variables that it declares too} */
    json_object *items;      /* see inventory.h */
    json_object *ports;      /* [text] that the first recipe with any publishes */
};

/* ---- dockerfile.c ---- */

/* Reads up to the end of the stage `target`, or of the file if that is NULL. */
struct dockerfile dockerfile_read(struct project *project, const char *file, const char *target);

/* ---- composition.c ---- */

/* only: the file that the user has chosen, or NULL. */
struct composition composition_find(struct project *project, const char *only);
/* Its `file` is NULL if the text is not a Compose file. */
struct composition composition_read(struct project *project, const char *file, const char *text);
/* The same for a part of a manual, whose paths are relative to the project. */
struct composition composition_read_in_manual(struct project *project, const char *file, const char *text);
/* A file that only adds to another one names neither an image nor a build for some of its services. */
bool composition_is_complete(const struct composition *compose);
/* Whether the main service is built here, or has the project's name. */
bool composition_has_application(struct project *project, const struct composition *compose);
/* A scalar, or the words of a list, with the values of variables. Never NULL. */
const char *composition_text(struct project *project, const struct composition *compose, json_object *value);
/* The image of a service; "" if it names none. */
const char *composition_image(struct project *project, const struct composition *compose, json_object *service);
/* The same if it can be pulled. The name for a build's result can't, unless it has an owner. */
const char *composition_published_image(struct project *project, const struct composition *compose,
                                        json_object *service);
/* Whether a service runs the application's image. */
bool composition_is_own(struct project *project, const struct composition *compose, json_object *service);
/* {name: value as it is written} of the mapping or list `group`, such as "environment". */
json_object *composition_variables(struct project *project, json_object *holder, const char *group);
/* The first `env_file` of a service, or else the .env that it mounts, relative to the project; or NULL. */
const char *composition_env_file(struct project *project, const struct composition *compose, json_object *service);
/* [{"name": as written, "source", "target", "is_read_only"}]. The source is "" for a volume, else a path that is
 * absolute or relative to the project. */
json_object *composition_mounts(struct project *project, const struct composition *compose, json_object *service);
/* The TCP ports in the container, as texts. */
json_object *composition_ports(struct project *project, const struct composition *compose, json_object *service);

/* ---- recipes.c ---- */

/* The best Compose file or `docker run` line for the application. Its `file` is NULL if there is none. */
struct composition recipes_find(struct project *project, bool may_build);
/* A service of Compose for the arguments of `docker run`. */
json_object *recipes_read_run(struct project *project, const char *arguments);
/* The line `services:` at the start of a text, with those that are indented below it; or NULL. */
const char *recipes_find_compose(struct project *project, const char *text);
/* As project_next_line, with the continuation lines. */
const char *recipes_next_line(struct project *project, const char **text);

/* ---- compose_workload.c: adds the volumes, variables, processes and stores of the Compose file ---- */

void carry_compose(struct project *project, const struct declared *declared);

/* ---- port.c ---- */

/* is_built: the image is that of the Dockerfile. */
void guess_port(struct project *project, bool is_built);

/* ---- image.c ---- */

/* Adds a service that runs a command in the workload's image. */
void image_add_process(struct project *project, const char *name, json_object *command);
/* Adds an absolute path to `keep`, unless it lasts already, or should not. */
void image_keep(struct project *project, const char *file, const char *path);
/* Whether a mount at this path is a file to be provided. Only the file of a database is data. */
bool image_mounts_file(struct project *project, const char *path);
/* Whether `volumes` of the workload provides this path. */
bool image_is_mounted(struct project *project, const char *path);
/* Whether what lies at this absolute path need not last. */
bool image_is_passing(struct project *project, const char *path);
/* Whether a volume at this absolute path would hide each new version of the code. */
bool image_holds_code(struct project *project, const char *path);
/* Whether the Dockerfile or the image's scripts name the file, and so may provide it. */
bool image_has_file(struct project *project, const char *path);

/* ---- declared.c ---- */

/* Whether a path, or the directory of a pattern, is in the project. */
bool declared_exists(struct project *project, const char *pattern);
/* The longest ending of a path that names a file of the project, or NULL. */
const char *declared_find_by_ending(struct project *project, const char *path);
/* A command, and the text of all scripts that it leads to. */
const char *declared_follow(struct project *project, const char *command);

#endif
