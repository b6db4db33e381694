/* routes.h - all that the server answers when it keeps notes */
#ifndef SERVER_MAIN_ROUTES_H
#define SERVER_MAIN_ROUTES_H

#include "common/service/http/request.h"

/* Without health_routes. The last one is NULL. */
extern const struct route *const route_tables[];

#endif
