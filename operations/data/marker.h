/*
 * marker.h - the lineage of data that are plain files, and of which their topology tells nothing
 *
 * It is a random text in a file among them, which is lost when they all are. Backups leave it out.
 */
#ifndef OPERATIONS_DATA_MARKER_H
#define OPERATIONS_DATA_MARKER_H

#include "operations/session/session.h"

/* The name of such data as a set. */
#define MARKER_SET "files"

/* {MARKER_SET: {"copies": […]}}, as a topology would tell it; {} if the data are not files in one place. may_create: a
 * directory that has files and no marker gets one. may_log_in: also if it is on another machine. New reference; NULL
 * without memory. */
json_object *marker_tell(struct session *session, json_object *resources, bool may_create, bool may_log_in);

#endif
