/* failure.h - a problem that ends the program, so that only its message counts */
#ifndef COMMON_SERVICE_SUPPORT_FAILURE_H
#define COMMON_SERVICE_SUPPORT_FAILURE_H

#include "common/service/support/problem.h"

#define FAIL(problem, ...) problem_set(problem, 500, "internal_error", __VA_ARGS__)

#endif
