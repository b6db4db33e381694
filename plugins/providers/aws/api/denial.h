/*
 * denial.h - tells a missing permission from an object that is not there
 *
 * The published policy allows changes only to objects with a deployment's tag. An object that is deleted, or not
 * visible yet, has no tags, so EC2 may answer "not authorized" where it would otherwise answer "not found".
 */
#ifndef PLUGINS_PROVIDERS_AWS_DENIAL_H
#define PLUGINS_PROVIDERS_AWS_DENIAL_H

#include "plugins/providers/aws/objects/objects.h"

/* If `reply` is such a denial, asks for the objects that `request` names. If one of them is not listed, the reply gets
 * a code of the kind FAILURE_NOT_FOUND. Otherwise the request is sent once more, and *reply is the new reply:
 * the object may have become visible in the meantime. Returns a code only if nothing could be sent. */
int32_t denial_examine(struct objects *objects, const struct aws_request *request, struct aws_reply *reply);

#endif
