/* open.h - functions of loader.c for search.c and for tools */
#ifndef CORE_LOADER_OPEN_H
#define CORE_LOADER_OPEN_H

#include <sys/stat.h>

#include "core/loader/loader.h"
#include "core/loader/name.h"

/* A plugin that is part of the program. */
struct builtin_plugin {
    uint32_t kind;
    const char *name;
    memories_plugin_query_fn *query;
};

/* The list of these plugins, with a name that is NULL at its end. plugins/builtin.sh writes it for
 * --enable-static-plugins; otherwise it does not exist (it is a weak symbol). */
extern const struct builtin_plugin builtin_plugins[] __attribute__((weak, visibility("hidden")));

/* That list, or an empty one. */
const struct builtin_plugin *loader_builtins(void);
const struct builtin_plugin *loader_find_builtin(uint32_t kind, const char *name);
const struct plugin *loader_open_builtin(const struct builtin_plugin *builtin, enum load_failure *failure,
                                         memories_error **error);

/* Like loader_open_file, with the plugin in another process. */
const struct plugin *loader_open_isolated_file(const char *path, enum load_failure *failure, memories_error **error);
/* Checks and loads a file without initialising the plugin: for the process of an isolated plugin. */
const struct plugin *loader_map_file(const char *path, enum load_failure *failure, memories_error **error);

/* Checks a file before its code is loaded. *info is filled if it is a regular file that may be opened. */
enum load_failure loader_check_path(const char *path, struct stat *info, memories_error **error);
enum load_failure loader_check_metadata(const char *path, const struct plugin_file_name *file, memories_error **error);
enum load_failure loader_check_object(const char *path, memories_error **error);

#endif
