/* infrastructure.h - tells the services and logs that support an application from those of the application itself */
#ifndef CLI_INFRASTRUCTURE_H
#define CLI_INFRASTRUCTURE_H

#include "common/base/text.h"

#define DATABASE_SERVICE "memories-database"
#define CACHE_SERVICE "memories-cache"

static inline bool is_infrastructure(const char *name)
{
    static const char *const names[] = {
        DATABASE_SERVICE,
        CACHE_SERVICE,
        "memories-archive",
        "memories-gateway",
        "memories-receiver",
        "bootstrap",
        "commands",
        "dockerd",
        "load balancer",
        "supervisor",
        NULL,
    };
    return text_is_listed(name, names);
}

#endif
