/* routes.h - the tables of routes, each in the file of its name. Only /metrics is meant for other programs. */
#ifndef AGENT_WEB_ROUTES_H
#define AGENT_WEB_ROUTES_H

#include "common/service/http/request.h"

extern const struct route page_routes[], overview_routes[], details_routes[], logs_routes[], metrics_routes[];

#endif
