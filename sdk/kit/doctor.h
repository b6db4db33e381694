/* doctor.h - a provider's checks: what the installed header leaves out */
#ifndef SDK_KIT_DOCTOR_H
#define SDK_KIT_DOCTOR_H

#include <json-c/json.h>

#include <memories/kit/doctor.h>

#include "sdk/kit/plugin.h"

struct doctor {
    struct memories_call *call;
    json_object *result, *checks;
    int failed; /* memory ran out */
};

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

#endif
