/* failure.h - what went wrong with a request to AWS, in the words of the ABI */
#ifndef AWS_FAILURE_H
#define AWS_FAILURE_H

#include <stdint.h>

#include <memories/plugin.h>

/* The return code for one of AWS's error codes. The code counts before the status: want of capacity, for one, comes
 * with a status that elsewhere means "try again". `code` NULL: the service named none. */
int32_t failure_code(const char *code, int32_t status);

/* The code for the state reason of an instance that ended before it ran ("Server.InsufficientInstanceCapacity").
 * Temporary reasons become CAPACITY, because this launch is over and the next one needs a new token; what AWS
 * blames on the client never does. */
int32_t failure_of_reason(const char *reason);

/* Whether asking again may go better: THROTTLED or TRANSIENT. */
bool failure_may_pass(int32_t result);

/* What to do about it; NULL where AWS's own words say enough. */
const char *failure_hint(int32_t result, const char *code);

/* What callers ask about an error code of AWS, which may be of several kinds. */
enum failure_kind {
    FAILURE_NOT_FOUND = 1,
    FAILURE_DUPLICATE = 2,
    FAILURE_IN_USE = 4,         /* something else still needs what was to be deleted */
    FAILURE_TAKEN = 8,          /* something else has the address, or had it a moment ago */
    FAILURE_OTHER_REQUEST = 16, /* the token was used before, with other parameters: its object will be listed */
    FAILURE_CLOCK = 32,         /* maybe: the clocks differ */
    FAILURE_CREDENTIALS = 64,   /* the credentials have expired, or are not known yet */
    FAILURE_UNKNOWN_KEY = 128,  /* of the access key; AWS says so in a region that is not enabled, too */
};
/* Whether it is of one of these kinds. Here and below `code` may be NULL. */
bool failure_is(const char *code, unsigned kinds);
bool failure_is_no_image(const char *code, const char *text); /* of a launch: its image is no longer available */
/* Of a start: not all of AWS knows yet that the instance has another type. */
bool failure_is_former_type(const char *text);
/* The account is on the free plan, which does not have this instance type. */
bool failure_is_plan(const char *code, const char *text);
#define FREE_PLAN_HINT                                                                                              \
    "choose an instance_type of the free plan (t3.small, c7i-flex.large, m7i-flex.large; t4g.small for arm64), or " \
    "upgrade the account to the paid plan"
/* AWS lets many new accounts create no load balancers. */
bool failure_is_no_balancers(const char *text);
#define NO_BALANCERS_HINT "ask AWS Support to allow load balancers for the account, or remove network.load_balancer"

#endif
