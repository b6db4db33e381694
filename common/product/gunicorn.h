/* gunicorn.h - by default it serves one request at a time, so a slow visitor keeps all others waiting */
#ifndef COMMON_PRODUCT_GUNICORN_H
#define COMMON_PRODUCT_GUNICORN_H

#include <string.h>

/* Each may open a connection to PostgreSQL, which takes 100, and two versions run at once in an update. */
#define GUNICORN_THREADS "--threads 40"

/* Whether the command starts gunicorn, and chooses neither threads, nor a kind of worker, nor a file of settings. */
static inline bool gunicorn_is_synchronous(const char *command)
{
    const char *at = command ? strstr(command, "gunicorn ") : NULL;
    return at && !strstr(at, "--threads") && !strstr(at, "--worker-class") && !strstr(at, " -k") &&
           !strstr(at, "--config") && !strstr(at, " -c");
}

#endif
