/* inspect.h - the status of a deployment, for functions that are part of another call */
#ifndef OPERATIONS_STATUS_INSPECT_H
#define OPERATIONS_STATUS_INSPECT_H

#include "operations/node/units.h"
#include "operations/session/session.h"

enum inspect_flags {
    INSPECT_UNITS = 1 << 0,      /* the nodes' own systemd is asked too, by a login */
    INSPECT_VERIFY = 1 << 1,     /* the copies of the data are compared */
    INSPECT_FOR_BACKUP = 1 << 2, /* a login is about to be made anyway, and may tell which data a node has */
    INSPECT_AFTER_WORK = 1 << 3, /* the session has just brought the deployment to work */
    INSPECT_CAUSES = 1 << 4,     /* the topology may log in, as it may for a person with INSPECT_UNITS */
    INSPECT_PARTS = 1 << 5,      /* the topology also checks parts that need a login, such as a database */
    INSPECT_OVERVIEW = 1 << 6,   /* the status also lists the programs that work */
};
/* The same document as of memories_status, without the certificates. New reference. */
json_object *inspect_status(struct session *session, json_object *resources, unsigned flags, memories_error **error);
/* The same with a script for the logins of INSPECT_UNITS. */
json_object *inspect_status_with(struct session *session, json_object *resources, unsigned flags,
                                 const struct units_extra *extra, memories_error **error);

#endif
