/*
 * act.h - a duty changes something: with a reason, and with growing pauses as long as that does not help
 *
 *     memories_error *error = NULL;
 *     if (!act_begin(visit, "replacing %s, which has been lost for %s", node, time))
 *         return;
 *     memories_deployment_free(memories_heal(visit->context, visit->id, &options, 0, &error));
 *     act_end(visit, error);
 *
 * An attempt is saved before it begins, so that one which ends the agent is not repeated at once. The pause after the
 * first is a minute; it doubles with each, up to an hour, until the duty calls act_forget. After an attempt on a full
 * disk it ends as soon as there is room.
 */
#ifndef AGENT_VISIT_ACT_H
#define AGENT_VISIT_ACT_H

#include "agent/visit/visit.h"

enum act_outcome {
    ACT_DONE,
    ACT_POSTPONED, /* somebody else has come first or interrupted it, or the agent ends; it does not count */
    ACT_FAILED,    /* the duty's incident has begun */
};

/* false: not now. The reason follows "the agent is …", and must not contain secrets. It is in the deployment's events
 * as soon as a call takes the lease; a duty that needs no lease uses visit_remark. */
bool act_begin(struct visit *visit, const char *format, ...) PRINTF_LIKE(2, 3);
/* error: of the call, which this frees; NULL: it has succeeded. */
enum act_outcome act_end(struct visit *visit, memories_error *error);
/* Ends an act that has succeeded, and tells its result in the log and in the deployment's events. */
void act_succeed(struct visit *visit, const char *format, ...) PRINTF_LIKE(2, 3);
/* The same for a caller that writes its own remark. */
void act_succeed_silently(struct visit *visit);
/* Ends an act that has failed outside of the library. */
void act_fail(struct visit *visit, const char *format, ...) PRINTF_LIKE(2, 3);
/* Ends one that was broken off there; see ACT_POSTPONED. */
void act_postpone(struct visit *visit, const char *why);
/* Ends an act that the library has refused for a reason that is no news to anybody: it counts, but is no incident. */
void act_refused(struct visit *visit, memories_error *error);

/* The duty has what it wants, or wants it no more: its next act needs no pause, and its incident is over. */
void act_forget(struct visit *visit);
/* The same for a duty that has got another task in place of the former one: its incident stays open. */
void act_start_over(struct visit *visit);

/* The attempts since then. */
int64_t act_attempts(const struct visit *visit);
/* Whether the pause after the last one still lasts. */
bool act_is_paused(const struct visit *visit);
/* Something has changed that may let the next one succeed. */
void act_end_pause(struct visit *visit);

#endif
