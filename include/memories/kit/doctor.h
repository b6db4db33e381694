/* memories/kit/doctor.h - the result of a provider's `doctor`: checks, one after the other */
#ifndef MEMORIES_KIT_DOCTOR_H
#define MEMORIES_KIT_DOCTOR_H

#include <stdint.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* The checks so far. */
struct memories_kit_doctor;

/* The whole slot. examine: adds checks, and returns the code of memories_kit_doctor_tell, or of a failure that it has
 * reported. */
int32_t memories_kit_doctor_run(struct memories_call *call, const char *request,
                                int32_t (*examine)(struct memories_kit_doctor *doctor, void *context), void *context);
/* The call that memories_kit_doctor_run was given. */
struct memories_call *memories_kit_doctor_call(const struct memories_kit_doctor *doctor);

/* status: "ok", "warning" or "failed". text: NULL counts as out of memory. hint: what to do about it, or NULL. */
void memories_kit_doctor_add(struct memories_kit_doctor *doctor, const char *name, const char *status, const char *text,
                             const char *hint);

/* Makes the checks so far the slot's result. They count even if the slot then fails. It may be called again. */
int32_t memories_kit_doctor_tell(struct memories_kit_doctor *doctor);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(doctor_run);
MEMORIES_KIT_SHORT_NAME(doctor_call);
MEMORIES_KIT_SHORT_NAME(doctor_add);
MEMORIES_KIT_SHORT_NAME(doctor_tell);
#endif

MEMORIES_END_DECLS

#endif
