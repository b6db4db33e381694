/* error.h - a problem as the body of an answer, in the shape of OpenAI's API */
#ifndef COMMON_SERVICE_HTTP_ERROR_H
#define COMMON_SERVICE_HTTP_ERROR_H

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

/* Adds {"error": {"type", "code", "message", "param"}}. */
void error_write(struct buffer *buffer, const struct problem *problem);

#endif
