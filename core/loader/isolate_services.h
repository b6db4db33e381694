/* isolate_services.h - the services of the host table, for a plugin in another process (isolate.h) */
#ifndef CORE_LOADER_ISOLATE_SERVICES_H
#define CORE_LOADER_ISOLATE_SERVICES_H

#include "core/loader/channel.h"
#include "core/loader/isolate.h"

/* Reads the arguments of a service from `question`, calls it, and writes its results to `answer`. */
void isolate_serve(const struct memories_host *host, struct memories_call *call, enum isolate_service service,
                   struct message *question, struct message *answer);

#endif
