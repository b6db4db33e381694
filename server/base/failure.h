/* failure.h - a problem that ends the program, so that only its message counts */
#ifndef SERVER_BASE_FAILURE_H
#define SERVER_BASE_FAILURE_H

#include "server/base/problem.h"

#define FAIL(problem, ...) problem_set(problem, 500, "internal_error", __VA_ARGS__)

#endif
