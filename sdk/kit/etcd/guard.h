/*
 * guard.h - keeps a member that has lost its data from starting
 *
 * etcd takes an empty directory for a first start. A majority of such members would found a new cluster, and a single
 * one would vote without knowing what it has promised. So a start without data needs a permit, which a node gets once.
 */
#ifndef SDK_KIT_ETCD_GUARD_H
#define SDK_KIT_ETCD_GUARD_H

#include "sdk/kit/spec.h"

/* Adds the command that makes the permit. */
void guard_add_permit(struct spec *spec, json_object *bootstrap);

/* Adds words that run the rest of `command` if the member has data or a permit, and else end with 66 (EX_NOINPUT). */
void guard_add_check(struct spec *spec, json_object *command);

#endif
