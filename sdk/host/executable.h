/*
 * executable.h - makes a plugin of any program, see docs/sdk/plugins-any-language.md
 *
 * The program is started once for each call of a slot, and exchanges lines of JSON with this process. To the core,
 * the result is an isolated plugin like any other.
 */
#ifndef SDK_HOST_EXECUTABLE_H
#define SDK_HOST_EXECUTABLE_H

#include "core/loader/loader.h"

/* executable.c: asks the program what it is. Like loader_map_file, and once in a process. */
const struct plugin *executable_map(const char *path, enum load_failure *failure, memories_error **error);
/* The program's path. MEMORIES_INTERNAL with this as `where` means to the core that the plugin is defective. */
const char *executable_path(void);

/* Runs a function of a machine driver. */
int32_t executable_run(struct memories_call *call, const char *name, json_object *request);

/* driver.c: the kit's slots for a driver with this description and these functions, an array of names. */
const struct memories_provider_ops *executable_driver(json_object *description, json_object *functions);

/* services.c: serves one member of a message that fits messages.json. *answer: a new reference if the program waits
 * for one. A code other than 0 is reported already, and ends the call. */
int32_t executable_serve(struct memories_call *call, const char *service, json_object *argument, json_object **answer);
/* An array of strings as a list that ends with NULL, in the call's memory; NULL if there is none. */
const char *const *executable_words(struct memories_call *call, json_object *array);

/* outline.c: completes an outline with what the configuration says, and makes it the result of this `plan`. */
int32_t executable_plan(struct memories_call *call, const char *request, const char *topology, json_object *outline);

#endif
