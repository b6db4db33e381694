/*
 * doctor.h - the result of a provider's `doctor`: checks, one after the other
 *
 * What a look finds may end it. doctor_tell gives what is known by then, again and again; the last result counts.
 */
#ifndef PLUGINS_COMMON_DOCTOR_H
#define PLUGINS_COMMON_DOCTOR_H

#include <json-c/json.h>

#include "plugins/common/text.h"

struct doctor {
    struct memories_call *call;
    json_object *result, *checks;
    int failed; /* memory ran out */
};

/* Call doctor_clear afterwards, also after a failure. */
int32_t doctor_begin(struct doctor *doctor, struct memories_call *call);
void doctor_clear(struct doctor *doctor);

/* The slot: parses the request, and ends with what was told. examine: returns a code when it could not go on. */
int32_t doctor_run(struct memories_call *call, const char *request,
                   int32_t (*examine)(struct doctor *doctor, void *context), void *context);

/* status: "ok", "warning" or "failed". text: NULL counts as out of memory. hint: what to do about it, or NULL. */
void doctor_add(struct doctor *doctor, const char *name, const char *status, const char *text, const char *hint);

/* A check that could not be made because of this error. */
void doctor_add_error(struct doctor *doctor, const char *name, const char *status,
                      const struct memories_error_detail *error, const char *hint);

/* What an account may do of what is needed for something. Begins as { .missing = plugin_buffer(call) }. */
struct doctor_rights {
    struct buffer missing; /* "a, b" */
    size_t count, missing_count;
};
void doctor_note_right(struct doctor_rights *rights, const char *name, bool is_there);
/* Adds the check. status, hint: when one is missing. use: what there is not without any: "deployments". */
void doctor_add_rights(struct doctor *doctor, struct doctor_rights *rights, const char *name, const char *status,
                       const char *use, const char *hint);

int32_t doctor_tell(struct doctor *doctor);

#endif
