/* routes.c - all that the server answers when it keeps notes, see serve.h */
#include "server/main/serve.h"

const struct route *const route_tables[] = {
    memories_routes, spaces_routes,  changes_routes, sources_routes, models_routes, features_routes,
    mcp_routes,      metrics_routes, openapi_routes, page_routes,    NULL,
};
