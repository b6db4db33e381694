/* absent.c - weak definitions for the parts of the server that are still being written */
#include <string.h>

#include "server/api/api.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"
#define WEAK __attribute__((weak))
#define ABSENT problem_set(problem, 500, "absent", "%s is not built yet", __func__)

/* The linker prefers the library's tables to these. */
#define COMMON __attribute__((common))
COMMON const struct route memories_routes[1], changes_routes[1], features_routes[1], mcp_routes[1], openapi_routes[1];

