/* absent.c - weak definitions for the parts of the server that are still being written */
#include <string.h>

#include "server/api/api.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"
#define WEAK __attribute__((weak))
#define ABSENT problem_set(problem, 500, "absent", "%s is not built yet", __func__)

/* The linker prefers the library's tables to these. */
#define COMMON __attribute__((common))
COMMON const struct route memories_routes[1], changes_routes[1], features_routes[1], mcp_routes[1], openapi_routes[1];

/* These may hide the library's functions: delete the lines of a part when it is there. */
WEAK int store_open(const char *d, enum store_role r, struct store **s, struct problem *problem)
{
    *s = NULL;
    return 0;
}
WEAK void store_close(struct store *s)
{
}
WEAK void store_interrupt(struct store *s)
{
}
WEAK struct checkpoint store_checkpoint(struct store *s)
{
    return (struct checkpoint){ 0 };
}
WEAK struct store_figures store_figures(struct store *s)
{
    return (struct store_figures){ 0 };
}
WEAK int store_snapshot(const char *d, const char *t, struct problem *problem)
{
    return ABSENT;
}
WEAK int search_open(struct store *s, struct search **search, struct problem *problem)
{
    return 0;
}
WEAK void search_close(struct search *s)
{
}
WEAK int log_open_own(struct store *s, struct log **l, struct problem *problem)
{
    return 0;
}
WEAK int log_open_primary(struct store *s, const char *a, const char *t, struct log **l, struct problem *problem)
{
    return ABSENT;
}
WEAK int log_open_etcd(struct store *s, const char *a, int64_t q, struct log **l, struct problem *problem)
{
    return ABSENT;
}
WEAK void log_interrupt(struct log *l)
{
}
WEAK void log_close(struct log *l)
{
}
WEAK struct log_figures log_figures(struct log *l)
{
    return (struct log_figures){ .is_in_touch = true };
}
