/*
 * reason.h - what the names that a cloud gives to its errors mean
 *
 * Each provider has a table of them in its failure.c.
 */
#ifndef PLUGINS_COMMON_CLOUD_REASON_H
#define PLUGINS_COMMON_CLOUD_REASON_H

#include <stddef.h>
#include <stdint.h>

/* What an error means beyond its code, for hints and for callers that expect it. */
enum reason_kind {
    REASON_NONE,
    REASON_NOT_FOUND,
    REASON_DUPLICATE,   /* the name is taken */
    REASON_TAKEN,       /* something else has the address */
    REASON_IN_USE,      /* something else still needs what was to be deleted */
    REASON_STALE,       /* a condition of the request does not hold: the object was changed after it was read */
    REASON_BUSY,        /* the object, or one that it needs, is being changed or deleted */
    REASON_SERVICE_OFF, /* the project or subscription does not use the service yet */
    REASON_CREDENTIALS,
    REASON_PERMISSION, /* the credentials lack one */
    REASON_OWN,        /* the first of those that a provider adds for its hints */
};

struct reason {
    const char *name; /* "QuotaExceeded" */
    int32_t code;     /* of plugin.h */
    unsigned kind;    /* enum reason_kind, or one of the provider's own */
    bool is_general;  /* when an error has several names, another one says more */
};

/* The entry of a name, whatever its capitals; NULL: there is none. `name` may be NULL. */
const struct reason *reason_find(const struct reason *reasons, size_t count, const char *name);

/* The code for an HTTP status of 300 or more, where no known name says more. */
int32_t reason_code_of_status(int32_t status);

#endif
