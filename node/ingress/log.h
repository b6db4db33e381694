/* log.h - a line of the gateway's log */
#ifndef NODE_INGRESS_LOG_H
#define NODE_INGRESS_LOG_H

#include <errno.h>
#include <stdio.h>

#define ingress_log(format, ...) \
    fprintf(stderr, "%s: " format "\n", program_invocation_short_name __VA_OPT__(, ) __VA_ARGS__)

#endif
