/* overview.h - the board's entries as they are shown; none of this calls the library */
#ifndef AGENT_WEB_OVERVIEW_H
#define AGENT_WEB_OVERVIEW_H

#include <json-c/json.h>

#include "common/service/http/request.h"

/* Makes "status" of an entry of board_read the one to show, and removes a "seen" and an "error" that say nothing of the
 * deployment as it is meant to be. With members it adds "member_count" and "healthy_count". Not 0: no memory. */
int overview_judge(json_object *entry);

/* As board_read, with each entry judged. NULL with a problem. */
json_object *overview_read(const char *id, struct problem *problem);

/* The entry of the deployment that the route's "*" names, for the page's token. New reference; NULL with a problem. */
json_object *overview_find(struct request *request);

#endif
