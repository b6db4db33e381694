/*
 * memories/init.h - a first configuration for an application
 *
 * A program includes this file itself. memories/memories.h describes the rules for all functions. Everything here
 * exists since 1.4.
 */
#ifndef MEMORIES_INIT_H
#define MEMORIES_INIT_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

/* What goes over the guesses. Start from MEMORIES_INIT_OPTIONS_INIT. */
struct memories_init_options {
    uint32_t size;                  /* sizeof(struct memories_init_options) */
    uint32_t flags;                 /* none yet */
    const char *provider;           /* NULL: the file names none */
    const char *name;               /* NULL: after the directory */
    const char *const *assignments; /* as for memories_config_set, the last element is NULL; or NULL */
    /* Since 1.5. What is deployed: "language" for a build without a Dockerfile, "image" for the one that the Compose
     * file names, or the path of a Dockerfile or Compose file within the directory. NULL: init chooses. */
    const char *use;
};
/* The defaults. */
#define MEMORIES_INIT_OPTIONS_INIT                                      \
    {                                                                   \
        sizeof(struct memories_init_options), 0, NULL, NULL, NULL, NULL \
    }

/* Guesses from an application's files, and writes memories.yaml and what that needs into their directory: all or
 * nothing. It runs and overwrites no file. options may be NULL. Returns {"written": [names], "guesses": [{"file",
 * "text"}], "decisions": [the same, since 1.5: what the user has to decide]}, which the caller frees with
 * memories_free. MEMORIES_INVALID: it can't guess, or an option is wrong. */
MEMORIES_API char *memories_init(memories_context *context, const char *directory,
                                 const struct memories_init_options *options, memories_error **error);

MEMORIES_END_DECLS

#endif
