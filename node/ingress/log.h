/* log.h - a line of the gateway's log */
#ifndef NODE_INGRESS_LOG_H
#define NODE_INGRESS_LOG_H

#include <stdio.h>

#define ingress_log(format, ...) fprintf(stderr, "memories-server: " format "\n", ##__VA_ARGS__)

#endif
