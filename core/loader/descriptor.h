/* descriptor.h - checks and copies what a plugin's query function returned */
#ifndef CORE_LOADER_DESCRIPTOR_H
#define CORE_LOADER_DESCRIPTOR_H

#include <memories/memories.h>

#include "core/base/error.h"
#include "core/loader/loader.h"
#include "core/loader/name.h"

/* Checks the version numbers of a metadata document. */
enum load_failure descriptor_check_metadata(const char *path, json_object *metadata, memories_error **error);
/* Checks that kind and name are those in the name of the file. */
enum load_failure descriptor_check_name(const char *path, uint32_t kind, const char *name,
                                        const struct plugin_file_name *file, memories_error **error);

/* Makes all checks in the order that the ABI prescribes, and copies the descriptor to *plugin (whose path is set).
 * Fields after the frozen head are read only if the head is valid. After a failure descriptor_clear frees what was
 * copied. */
enum load_failure descriptor_take(const struct memories_plugin_descriptor *descriptor,
                                  const struct plugin_file_name *file, struct plugin *plugin, memories_error **error);
void descriptor_clear(struct plugin *plugin);

/* ---- object.c: checks that a file is a complete shared object for this machine ---- */

/* Reads only the ELF headers. 0, or an error that says what is wrong with the file. */
int object_check(const char *path, memories_error **error);

/* ---- refuse.c: the reasons for not loading a plugin, as errors that name the file, what is wrong, and what to
 * do ---- */

/* Sets *error to the message, the file and the hint. Returns `failure`. */
enum load_failure refuse(enum load_failure failure, const char *path, const char *hint, memories_error **error,
                         const char *format, ...) PRINTF_LIKE(5, 6);

#endif
