/* fault.h - makes calls of a plugin fail, to test what happens then */
#ifndef OPERATIONS_TOOLS_DECORATORS_FAULT_H
#define OPERATIONS_TOOLS_DECORATORS_FAULT_H

#include <stdbool.h>

#include <memories/memories.h>

/* "PLUGIN:SLOT:N:ERROR": the Nth call of a slot (from 1, in this process) fails with an error of memories/plugin.h
 * ("transient"), and the plugin is not called. With ":after" at the end, for batches: the plugin does its work, and its
 * answers are lost. PLUGIN: as for loader_decorate. */
struct fault_request {
    char *plugin;
    char *slot;
    unsigned long number;
    int32_t code;
    bool after;
    char *text; /* the text of the request */
};
/* NULL with an error that names the wrong part. The request has to live as long as the process once fault_plugin has
 * got it. */
struct fault_request *fault_parse(const char *text, memories_error **error);
void fault_request_free(struct fault_request *request);

int fault_plugin(struct fault_request *request, memories_error **error);

#endif
