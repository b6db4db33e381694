/* options.h - the command line of memories-worker */
#ifndef SERVER_WORKER_MAIN_OPTIONS_H
#define SERVER_WORKER_MAIN_OPTIONS_H

#include <stdbool.h>

/* Texts that were not given are NULL. */
struct options {
    const char *settings, *token, *cache;
    const char *address;
    long port;
    bool plain;
    long memory_mib; /* 0: no limit */
    bool gateway;
    const char *certificate, *key;
    bool check, probe;
};

/* Ends the program after --help and --version, and with status 2 for options that are wrong or don't fit together. */
void options_parse(int count, char **arguments, struct options *options);

#endif
