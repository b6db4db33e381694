/* show.h - memories_show for functions that are part of another call */
#ifndef OPERATIONS_API_INSPECT_SHOW_H
#define OPERATIONS_API_INSPECT_SHOW_H

#include "operations/session/session.h"

memories_deployment *show_deployment(struct session *session, memories_error **error);

#endif
