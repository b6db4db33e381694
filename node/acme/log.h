/* log.h - a line of the gateway's log about a certificate */
#ifndef NODE_ACME_LOG_H
#define NODE_ACME_LOG_H

#include <stdio.h>

#define acme_log(name, format, ...) \
    fprintf(stderr, "memories-server: certificate %s: " format "\n", name, ##__VA_ARGS__)

#endif
